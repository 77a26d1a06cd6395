import Escaping
package import Planning

/// The scripts that copy files into a volume with rsync. If the source and the volume's host are different machines,
/// the operator's machine relays the data, so that neither needs an SSH key for the other.
package enum VolumeTransfer {
    /// The exit status if rsync is not installed.
    package static let noRsync: Int32 = 87
    /// The exit status if another copy into the volume is still running.
    package static let busy: Int32 = 88
    /// The exit status if the source directory does not exist.
    package static let noSource: Int32 = 89
    /// The exit status if the agent no longer reserves the volume for the copy.
    package static let tooLate: Int32 = 90
    /// The exit status if an exact copy would empty a volume, because the source has no files.
    package static let noFiles: Int32 = 91
    /// rsync's exit status if source files disappeared during the copy.
    package static let vanished: Int32 = 24

    private static let scratch = ".trivet-copy"
    private static let partial = ".trivet-partial"
    /// The placeholder for the destination in the sender's arguments. The receiver substitutes the volume.
    private static let name = "trivet-target/"

    /// Returns the options for rsync.
    ///
    /// - Parameters:
    ///   - isCheck: compare contents, not sizes and times.
    ///   - isExact: delete files in the volume that the source does not have.
    ///   - isNew: also copy the attributes of the source directory itself, not only its contents.
    ///   - hasFiles: replace and delete nothing until all new files have arrived.
    private static func options(isCheck: Bool, isNew: Bool, isExact: Bool, hasFiles: Bool) -> [String] {
        var options: [String] = [
            isCheck ? "-aHAXc" : "-aHAX", "--numeric-ids", "--no-human-readable", "--outbuf=L", "--info=progress2",
            "--out-format=%i %n", "--partial-dir=\(partial)", "--temp-dir=\(scratch)", "--exclude=/\(scratch)",
        ]
        if isExact { options.append("--delete-delay") }
        if hasFiles { options.append("--delay-updates") }
        if !isNew { options += ["--recursive", "--files-from=-", "--from0", "--no-relative", "--ignore-missing-args"] }
        return options
    }

    /// Prints one entry of a volume, or nothing if it is empty. Leftovers of an interrupted copy do not count.
    package static func firstFile(in volume: String) -> Command {
        Command("find", [volume] + inside + ["-print", "-quit"])
    }

    private static let inside = ["-mindepth", "1", "-maxdepth", "1", "!", "-name", scratch, "!", "-name", partial]

    /// Returns the script that copies from a directory on the volume's own host. It must run as root.
    package static func within(_ target: CopyTarget, from source: String, isCheck: Bool) -> String {
        let words =
            options(isCheck: isCheck, isNew: target.isNew, isExact: target.isExact, hasFiles: target.hasFiles) + [
                directory(source), "./",
            ]
        return file.script("within", [directory(source)] + words, values: values(of: target))
    }

    /// Returns the script for the source machine. Its standard input and output connect to ``receiver(_:)``, and it
    /// prints messages to standard error.
    ///
    /// - Parameters:
    ///   - isNew: give the volume's root directory the owner and mode of the source directory.
    ///   - asRoot: use sudo if it needs no password, and otherwise run as the login user.
    package static func sender(
        _ source: String,
        isCheck: Bool,
        isNew: Bool,
        isExact: Bool = false,
        hasFiles: Bool = true,
        asRoot: Bool
    )
        -> String
    {
        // Build the script that rsync runs in place of SSH. It first sends the receiver's command line. It must exit
        // when the receiver does, because rsync waits for that before it closes its own end.
        let channel =
            #"shift; echo "$*" >&4; exec 5<&0 2>/dev/null; cat <&5 >&4 & exec 4>&- 5<&-; cat <&3; kill $!"#
        let words =
            options(isCheck: isCheck, isNew: isNew, isExact: isExact, hasFiles: hasFiles) + [
                "-e", "sh -c \(Quote.shell(channel)) trivet", directory(source), "there:\(name)",
            ]
        let inner = file.script(
            "send",
            [directory(source)] + words,
            values: [
                "NEW": isNew ? "yes" : "", "EXACT": isExact ? "yes" : "", "HAS_FILES": hasFiles ? "yes" : "",
                "NO_HOLES": SparseFiles.provesNoHoles,
            ]
        )
        guard asRoot else { return inner }
        let quoted = Quote.shell(inner)
        return """
            if [ "$(id -u)" != 0 ] && sudo -n true 2>/dev/null; then exec sudo -n sh -c \(quoted); fi
            exec sh -c \(quoted)
            """
    }

    /// Returns the script that receives the files on the volume's host. It must run as root.
    package static func receiver(_ target: CopyTarget) -> String { file.script("take", values: values(of: target)) }

    /// Returns a command for the operator's machine that pipes the sender and the receiver into each other.
    package static func between(_ sender: Command, _ receiver: Command) -> Command {
        file.call("between", ["\(sender)", "\(receiver)"], shell: ["sh"])
    }

    /// Removes temporary files after a completed copy, and preserves the volume directory's modification time.
    package static func tidy(_ volume: String) -> Command {
        file.call("tidy", [volume], shell: ["sh"], timeout: 3600).whileProgressing
    }

    /// Formats a path so that rsync copies its contents and cannot mistake it for an option or a remote path.
    private static func directory(_ path: String) -> String {
        (Paths.isAbsolute(path) ? "" : "./") + path + (path.hasByteSuffix("/") ? "" : "/")
    }

    private static let file = ShellFile(PackageResources.transfer_sh)

    private static func values(of target: CopyTarget) -> KeyValuePairs<String, String> {
        [
            "NEW": target.isNew ? "yes" : "", "PLACE": target.place, "LOCK": target.lock, "LEASE": target.lease,
            "PATIENCE": "\(target.leaseSeconds)", "TRACE": target.trace, "HELD": target.held,
            "EXACT": target.isExact ? "yes" : "", "HAS_FILES": target.hasFiles ? "yes" : "",
            "NO_HOLES": SparseFiles.provesNoHoles,
        ]
    }
}

/// The destination of one rsync pass into a volume.
package struct CopyTarget: Sendable, Equatable {
    /// The seconds without a lease renewal after which a copy is aborted. A second copy waits longer than this for the
    /// lock. rsync's own `--timeout` is unsuitable, because it would abort the checksum of a large file.
    package static let leaseSeconds = 80

    package var leaseSeconds = CopyTarget.leaseSeconds
    /// The volume's directory.
    package var place: String
    /// Whether the volume is still empty. Only then does its root directory get the source's owner and mode.
    package var isNew: Bool
    /// Whether to delete files in the volume that the source does not have.
    package var isExact = false
    /// Whether the volume had files before the copy, which a failure must leave as they are.
    package var hasFiles = true
    /// A unique ID for this pass, used in the name of its lease file.
    package var token = ""
    /// The path of the file in which the agent records the held volumes.
    package var held = HeldVolumes.path

    package init(place: String, isNew: Bool) {
        self.place = place
        self.isNew = isNew
    }

    private var name: String { Paths.name(of: place) }
    var lock: String { "/run/trivet/copy-\(name).lock" }
    var lease: String { "/run/trivet/copy-\(name)-\(token)" }
    var trace: String { HeldVolumes.trace(ofCopyInto: name) }

    /// The command with which the operator's machine renews the lease to keep the copy running.
    package var renewal: Command { Command("touch", ["-c", lease], timeout: 10) }
}
