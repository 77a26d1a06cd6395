import Escaping
package import Estate
import Planning

/// The source of the files that are copied into a volume.
package enum CopySource: Sendable, Equatable {
    /// A directory on the operator's machine.
    case local(String)
    /// A directory on one of the estate's hosts.
    case host(Host, String)
    /// A directory on any machine that the operator can reach over SSH, as a login and a path.
    case elsewhere(String, String)

    /// Parses `DIR`, `HOST:PATH` or `[USER@]MACHINE:PATH`. A colon after a slash is part of the path.
    package init(_ text: String, estate: Estate) throws {
        let login = text.bytes(before: ":")
        guard let path = text.bytes(after: ":"), !login.containsBytes("/") else {
            guard !text.isEmpty else {
                throw Failure(.invalid, "--from is empty", next: "pass a directory, such as --from ./files")
            }
            self = .local(text)
            return
        }
        guard !login.isEmpty, !login.hasBytePrefix("-"), Paths.isAbsolute(path) else {
            throw Failure(
                .invalid,
                "`\(text)` is neither a directory nor an absolute path on another machine",
                next: "use a form such as ./files, ada@old.example:/srv/files, or kestrel:/srv/files"
            )
        }
        self = estate.host(named: login).map { .host($0, path) } ?? .elsewhere(login, path)
    }

    package struct HostVolume: Sendable {
        package var host: Host
        package var name: String
    }

    /// Parses a reference to a Docker volume in the form `HOST:NAME`.
    package static func volume(_ text: String, estate: Estate) throws -> HostVolume {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, VolumeName.isValid(parts[1]) else {
            throw Failure(
                .invalid,
                "`\(text)` is not a valid HOST:VOLUME",
                next: "use a form such as --from-volume kestrel:old_data"
            )
        }
        guard let host = estate.host(named: parts[0]) else {
            let names = estate.hosts.map(\.name).joined(separator: ", ")
            throw Failure(.invalid, "the estate has no host \(parts[0])", next: "use one of: \(names)")
        }
        return HostVolume(host: host, name: parts[1])
    }

    package var text: String {
        switch self {
        case .local(let path): path
        case .host(let host, let path): "\(host.name):\(path)"
        case .elsewhere(let login, let path): "\(login):\(path)"
        }
    }
}

/// The progress of a copy, parsed from a line of rsync's `--info=progress2` output.
package struct CopyProgress: Sendable, Equatable {
    package var bytes: Int
    /// The transfer rate as rsync prints it, such as `12.34MB/s`.
    package var rate: String
    package var files: Int
    /// The number of files that rsync has yet to check, or nil in the middle of a file.
    package var left: Int?

    /// Parses a progress line. Returns nil for any other line.
    package init?(_ line: String) {
        let words = line.split(separator: " ").map(String.init)
        guard words.count >= 4, let bytes = Int(words[0]), words[1].hasSuffix("%"), words[2].hasByteSuffix("/s") else {
            return nil
        }
        self.bytes = bytes
        rate = words[2]
        let counts = words.dropFirst(4).map { $0.split { !$0.isNumber }.compactMap { Int($0) } }
        files = counts.first?.first ?? 0
        left = counts.count > 1 ? counts[1].first : nil
    }

    package struct LineParts: Sendable {
        package var progress: CopyProgress?
        package var rest: String?
    }

    /// Splits a line into progress and other text. Progress has no newline, so an error can follow it directly.
    package static func parts(of line: String) -> LineParts {
        let complaint = line.firstRange(of: "rsync: ")?.lowerBound
        guard let progress = CopyProgress(String(line[..<(complaint ?? line.endIndex)])) else {
            return LineParts(progress: nil, rest: line)
        }
        return LineParts(progress: progress, rest: complaint.map { String(line[$0...]) })
    }
}

/// One line of rsync's `--out-format=%i %n`: `<f+++++++++ pages/index.html`.
package enum CopyChange {
    /// Whether the line reports a difference from the source, or nil if it is not an itemised line. Directory
    /// attributes are ignored, because the copy itself changes their timestamps.
    package static func isChange(_ line: String) -> Bool? {
        if line.hasPrefix("*deleting ") { return true }
        let word = line.prefix { $0 != " " }
        guard word.count == 11, line.count > 12, let what = word.first, let kind = word.dropFirst().first,
            "<>ch.".contains(what), "fdLDS".contains(kind)
        else { return nil }
        return !word.hasPrefix(".d")
    }
}
