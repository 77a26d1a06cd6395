import Escaping
package import Planning

/// The scripts of a copy into a volume. rsync sends at the source and receives on a host that has the volume; where the two
/// are different machines, the operator's stands between them, so that neither needs a key of the other.
package enum VolumeTransfer {
    /// How the scripts end when they have not begun.
    package static let noRsync: Int32 = 87
    package static let busy: Int32 = 88
    package static let noSource: Int32 = 89
    package static let tooLate: Int32 = 90
    /// How rsync ends when files of the source went while it ran.
    package static let vanished: Int32 = 24

    private static let scratch = ".trivet-copy"
    private static let partial = ".trivet-partial"
    /// Stands for the volume where the sender speaks of it.
    private static let name = "trivet-target/"

    /// - Parameters:
    ///   - isCheck: compare contents, not sizes and times.
    ///   - isExact: delete what only the volume has.
    ///   - isNew: send the source's own directory too, not only what ``contents(of:)`` lists.
    private static func options(isCheck: Bool, isNew: Bool, isExact: Bool) -> [String] {
        [
            isCheck ? "-aHAXc" : "-aHAX", "--numeric-ids", "--no-human-readable", "--outbuf=L", "--info=progress2",
            "--out-format=%i %n", "--partial-dir=\(partial)", "--temp-dir=\(scratch)", "--exclude=/\(scratch)",
        ] + (isExact ? ["--delete"] : [])
            + (isNew ? [] : ["--recursive", "--files-from=-", "--from0", "--no-relative", "--ignore-missing-args"])
    }

    /// Names one file or directory of a volume, and nothing where it is still new. What a copy that was killed has left does
    /// not count.
    package static func firstFile(in volume: String) -> Command {
        Command("find", [volume] + inside + ["-print", "-quit"])
    }

    private static let inside = ["-mindepth", "1", "-maxdepth", "1", "!", "-name", scratch, "!", "-name", partial]

    /// From a directory of the very host that has the volume; as root there.
    package static func within(_ target: CopyTarget, from source: String, isCheck: Bool) -> String {
        let words = options(isCheck: isCheck, isNew: target.isNew, isExact: target.isExact) + [directory(source), "./"]
        return file.script("within", [directory(source)] + words, values: values(of: target))
    }

    /// At the source: its input and output lead to ``receiver(_:)``, what it says goes to its error output.
    ///
    /// - Parameters:
    ///   - isNew: the volume's own directory becomes as the source is.
    ///   - asRoot: by sudo where that asks nothing, else as the login.
    package static func sender(_ source: String, isCheck: Bool, isNew: Bool, isExact: Bool = false, asRoot: Bool)
        -> String
    {
        // The first line says how rsync wants to be called at the other end. When that ends, so does the channel: rsync
        // waits for it, and closes its own end only afterwards.
        let channel =
            #"shift; echo "$*" >&4; exec 5<&0 2>/dev/null; cat <&5 >&4 & exec 4>&- 5<&-; cat <&3; kill $!"#
        let words =
            options(isCheck: isCheck, isNew: isNew, isExact: isExact) + [
                "-e", "sh -c \(Quote.shell(channel)) trivet", directory(source), "there:\(name)",
            ]
        let inner = file.script(
            "send",
            [directory(source)] + words,
            values: ["NEW": isNew ? "yes" : "", "NO_HOLES": SparseFiles.provesNoHoles]
        )
        guard asRoot else { return inner }
        let quoted = Quote.shell(inner)
        return """
            if [ "$(id -u)" != 0 ] && sudo -n true 2>/dev/null; then exec sudo -n sh -c \(quoted); fi
            exec sh -c \(quoted)
            """
    }

    /// On the host, as root.
    package static func receiver(_ target: CopyTarget) -> String { file.script("take", values: values(of: target)) }

    /// Leads each one's output to the other; on the operator's machine.
    package static func between(_ sender: Command, _ receiver: Command) -> Command {
        file.call("between", ["\(sender)", "\(receiver)"], shell: ["sh"])
    }

    /// When all is there: what copies leave behind goes, and the time of the directory stays.
    package static func tidy(_ volume: String) -> Command {
        file.call("tidy", [volume], shell: ["sh"], timeout: 3600).whileProgressing
    }

    /// What is in it; never an option, nor another machine's.
    private static func directory(_ path: String) -> String {
        (Paths.isAbsolute(path) ? "" : "./") + path + (path.hasByteSuffix("/") ? "" : "/")
    }

    private static let file = ShellFile(PackageResources.transfer_sh)

    private static func values(of target: CopyTarget) -> KeyValuePairs<String, String> {
        [
            "NEW": target.isNew ? "yes" : "", "PLACE": target.place, "LOCK": target.lock, "LEASE": target.lease,
            "PATIENCE": "\(target.patience)", "TRACE": target.trace, "HELD": target.held,
            "EXACT": target.isExact ? "yes" : "", "NO_HOLES": SparseFiles.provesNoHoles,
        ]
    }
}

/// Where one pass of a copy is received.
package struct CopyTarget: Sendable, Equatable {
    /// Seconds without a word of its operator after which a copy ends; another one waits longer than that for its turn.
    /// rsync's own `--timeout` would end the comparison of a large file, whose checksum takes longer.
    package static let patience = 80

    package var patience: Int
    /// The volume's directory.
    package var place: String
    /// Whether the volume has no files yet: its own directory then becomes as the source is, else it stays as it is.
    package var isNew: Bool
    /// Whether files that only the volume has are deleted.
    package var isExact = false
    /// Tells this pass from others.
    package var token: String
    /// Where the agent remembers what is held.
    package var held: String

    package init(
        place: String,
        isNew: Bool,
        token: String = "",
        held: String = HeldVolumes.path,
        patience: Int = patience
    ) {
        self.place = place
        self.isNew = isNew
        self.token = token
        self.held = held
        self.patience = patience
    }

    private var name: String { Paths.name(of: place) }
    var lock: String { "/run/trivet/copy-\(name).lock" }
    var lease: String { "/run/trivet/copy-\(name)-\(token)" }
    var trace: String { HeldVolumes.trace(ofCopyInto: name) }

    /// The operator's word that the copy is still wanted.
    package var renewal: Command { Command("touch", ["-c", lease], timeout: 10) }
}
