import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning

/// The directory, name and host names of the estate that a lab copies. Validation is left to `trivet check`.
package struct EstateSource: Sendable, Equatable {
    package var directory: String
    package var estate: String
    package var hosts: [String]
    var usesMesh: Bool

    package static let fileName = "trivet.yaml"

    /// - Throws: ``Failure`` when the file cannot be read or names no hosts.
    package init(file: String) throws {
        guard let bytes = try InputLimit.estateFile.read(file: file),
            let text = try? TextFile.decode(bytes, named: file)
        else {
            throw Failure(
                .invalid,
                "\(file) cannot be read",
                next: "select an estate with --estate, or create one with `trivet init`"
            )
        }
        directory = Paths.directory(of: file)
        let outline = try Self.read(text)
        estate = outline.estate
        hosts = outline.hosts
        usesMesh = EstateReader.draft(of: text)?.network.isMesh ?? false
    }

    struct Outline {
        var estate: String
        var hosts: [String]
    }

    static func read(_ text: String) throws -> Outline {
        guard let root = YAMLNode.read(text) else {
            throw Failure(.invalid, "\(fileName) is not valid YAML", next: "run `trivet check` to find the error")
        }
        guard let estate = root["estate"]?.text, let hosts = root["hosts"]?.entries, !hosts.isEmpty else {
            throw Failure(.invalid, "\(fileName) must set `estate` and define at least one host", next: "trivet check")
        }
        return Outline(estate: estate, hosts: hosts.map(\.key))
    }

    /// Finds the estate in a directory or in its nearest parent that has a `trivet.yaml`.
    ///
    /// - Throws: ``Failure`` if that file cannot be parsed.
    package static func nearest(to directory: String) throws -> EstateSource? {
        var directory = directory
        while Paths.isAbsolute(directory) {
            let file = directory == "/" ? "/\(fileName)" : "\(directory)/\(fileName)"
            if FileManager.default.fileExists(atPath: file) { return try EstateSource(file: file) }
            guard directory != "/" else { return nil }
            directory = Paths.directory(of: directory)
        }
        return nil
    }
}
