import Escaping
import Estate
import FoundationEssentials
import Planning

/// An estate's directory, read as far as a lab needs it; whether it is sound is for `check` to say.
package struct EstateSource: Sendable, Equatable {
    package var directory: String
    package var estate: String
    package var hosts: [String]

    package static let fileName = "trivet.yaml"

    /// - Throws: ``Failure`` when the file cannot be read or names no hosts.
    package init(file: String) throws {
        guard let text = try? String(contentsOfFile: file, encoding: .utf8) else {
            throw Failure(
                .invalid,
                "\(file) cannot be read",
                next: "name an estate with --estate, or make one: trivet init"
            )
        }
        directory = Paths.directory(of: file)
        let outline = try Self.read(text)
        estate = outline.estate
        hosts = outline.hosts
    }

    struct Outline {
        var estate: String
        var hosts: [String]
    }

    static func read(_ text: String) throws -> Outline {
        guard let root = YAMLNode.read(text) else {
            throw Failure(.invalid, "\(fileName) is not valid YAML", next: "`trivet check` says where")
        }
        guard let estate = root["estate"]?.text, let hosts = root["hosts"]?.entries, !hosts.isEmpty else {
            throw Failure(.invalid, "\(fileName) names no estate or no hosts", next: "trivet check")
        }
        return Outline(estate: estate, hosts: hosts.map(\.key))
    }

    /// The estate in a directory or the nearest one above it.
    ///
    /// - Throws: ``Failure`` when there is a file that cannot be understood.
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
