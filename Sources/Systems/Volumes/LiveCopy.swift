import Escaping
import Planning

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
    package func unpack(to path: String, replaces: Bool, owner: String?) -> String {
        script("unpack", [path], replaces: replaces, owner: owner)
    }

    private func script(_ function: String, _ paths: [String], replaces: Bool = false, owner: String? = nil) -> String {
        let values: KeyValuePairs<String, String> = [
            "VOLUME": volume ?? "", "REPLACE": replaces ? "yes" : "", "OWNER": owner ?? "",
        ]
        let text = "set -eu\n" + Self.file.script(function, paths, values: values)
        return volume == nil ? text : "exec unshare -m sh -c \(Quote.shell(text))"
    }
}
