import Escaping
import FoundationEssentials
import Planning

/// Searches directories of any size for strings, which may be secret. It does not follow symbolic links inside them.
package enum DirectorySearch {
    package static func files(in directories: [String], containing texts: [String]) async throws -> [String] {
        // grep matches single lines, so search for each string's longest line, then check the hits for the whole
        // string.
        let lines = texts.compactMap { text in text.splitBytes(at: "\n").max { $0.utf8.count < $1.utf8.count } }
        guard !directories.isEmpty, !lines.isEmpty else { return [] }
        let options = [
            "--recursive", "--files-with-matches", "--null", "--fixed-strings", "--devices=skip", "--file=-", "--",
        ]
        let result = try await Shell.run(
            Command(
                "grep",
                options + directories,
                input: lines.joined(separator: "\n"),
                environment: ["LC_ALL": "C"],
                timeout: 86_400
            )
        )
        guard result.status <= 1 else {
            throw Failure(
                .invalid,
                "some files cannot be read",
                words: Failure.tail(result.errors),
                next: "correct the permissions of the unreadable files"
            )
        }
        return result.output.splitBytes(at: "\0").sorted().filter { path in
            guard let bytes = try? Data(contentsOf: URL(filePath: path), options: .alwaysMapped) else { return true }
            return texts.contains { !ByteSearch(for: $0).ranges(in: bytes, limit: 1).isEmpty }
        }
    }
}
