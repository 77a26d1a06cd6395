package import Planning

/// The commands that build a base system, the root file system from which lab hosts start.
package enum BaseCommands {
    package static func bootstrap(_ release: Release, tree: String, sources: [String]) -> Command {
        Command(
            "mmdebstrap",
            [
                "--mode=root", "--variant=minbase", "--skip=cleanup/apt/lists", "--aptopt=Acquire::Languages \"none\"",
                "--include=\(BaseSystem.included.joined(separator: ","))", release.rawValue, tree,
            ] + sources,
            timeout: slow
        )
    }

    /// Runs a script in a chroot of `tree`, with a private `/proc` mount that disappears when the script exits.
    package static func inside(_ tree: String, script: String, packages: [String]) -> Command {
        Command(
            "unshare",
            ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc=\(tree)/proc", "chroot", tree]
                + ["/bin/sh", "-s", "--"] + packages,
            input: script,
            environment: ["PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8"],
            timeout: slow
        )
    }

    package static func copy(_ tree: String, to copy: String) -> Command {
        Command("cp", ["-a", "--reflink=auto", tree, copy], timeout: slow)
    }

    /// Copies a directory tree into a new sparse ext4 disk image.
    package static func pack(_ tree: String, into disk: String) -> Command {
        Command("mke2fs", ["-q", "-t", "ext4", "-L", "system", "-d", tree, disk, "20G"], timeout: slow)
    }

    /// Deletes a directory tree without descending into any leftover mounts.
    package static func remove(_ tree: String) -> Command {
        Command("rm", ["-rf", "--one-file-system", tree], timeout: slow)
    }

    /// The timeout for build commands, in seconds. It is long because package mirrors can be slow.
    private static let slow = 1800.0
}
