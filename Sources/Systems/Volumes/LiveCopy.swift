import Escaping
package import Planning

/// The scripts for one end of a copy into or out of a volume that is in use.
package struct LiveCopy: Sendable {
    /// The type of file at a path. In a volume, a path that leads through a link counts as a link.
    package enum Kind: String, Sendable { case file, directory, link, special, missing }

    private static let file = ShellFile(PackageResources.live_copy_sh)
    private let volume: String?

    /// Creates the scripts for one end.
    ///
    /// - Parameter volume: the volume's directory on its host, or nil for the operator's machine.
    package init(volume: String?) { self.volume = volume }

    /// Prints the ``Kind`` of each path.
    package func kinds(of paths: [String]) -> String { script("kinds", paths) }

    package func pack(_ path: String) -> String { script("pack", [path]) }

    /// Receives the output of ``pack(_:)``. It succeeds only if the sender did.
    ///
    /// - Parameters:
    ///   - scratch: the path of the private directory that receives the files, from ``scratch(in:)``.
    ///   - job: the command that finishes the received files. If `replaces` is true, it also moves them.
    package func unpack(to path: String, through scratch: String, replaces: Bool, job: Command) -> String {
        script("unpack", [path, scratch], replaces: replaces, job: job)
    }

    /// Returns a new path for a private directory. Its name has the form that ``pack(_:)`` leaves out.
    package static func scratch(in directory: String) -> String {
        let sixDigits: Range<UInt32> = 60_466_176..<2_176_782_336
        return "\(directory)/.trivet-transfer.\(String(UInt32.random(in: sixDigits), radix: 36))"
    }

    private func script(_ function: String, _ paths: [String], replaces: Bool = false, job: Command? = nil) -> String {
        let line: String = job?.description ?? ""
        let request: String = job?.input ?? ""
        let values: KeyValuePairs<String, String> = [
            "VOLUME": volume ?? "", "REPLACE": replaces ? "yes" : "", "RECORDS": TarRecords.options, "JOB": line,
            "REQUEST": request,
        ]
        let text = "set -eu\n" + Self.file.script(function, paths, values: values)
        return volume == nil ? text : "exec unshare -m sh -c \(Quote.shell(text))"
    }
}
