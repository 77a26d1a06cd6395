import Escaping
import Estate
package import FoundationEssentials
package import Planning

/// The state of a stack's copy, which its job keeps in a file on its host.
package struct CopyStatus: Sendable, Equatable, Codable {
    package enum State: String, Sendable, Codable {
        case starting, running
        /// The copy exists, but its application does not work.
        case failing
        case ended
    }

    package var name: String
    package var stack: String
    package var purpose: StackCopy.Purpose
    package var host: String
    package var who: String
    package var began: Date
    package var ends: Date
    /// The time of its data.
    package var moment: Date
    /// The images that differ from the stack's.
    package var images: [String]
    package var databases: [BackupItem]
    package var routes: [String]
    /// Follows a route's name in the copy's addresses.
    package var suffix: String
    package var state = State.starting
    /// The current step of the start.
    package var activity: String?
    /// The seconds that the application took from its start to its first good responses, or to its failure. It is nil if
    /// the application was never started.
    package var seconds: Int?
    /// The responses of the front pages, once the application has started.
    package var pages: [CopyStartup.Page] = []
    package var problem: String?
    /// The last log lines of the service that has failed.
    package var lines: [String] = []
    /// The ways in which the copy differs from the stack.
    package var remarks: [String] = []

    package init(_ copy: StackCopy) {
        name = copy.name
        stack = copy.stack
        purpose = copy.purpose
        host = copy.host
        who = copy.who
        began = copy.began
        ends = copy.ends
        moment = copy.moment ?? copy.began
        images = Set(copy.images.values).sorted()
        databases = copy.databases?.items ?? []
        routes = copy.sites.map(\.route)
        suffix = copy.suffix
    }

    /// The addresses at which a browser reaches the copy through a local port.
    package func addresses(port: Int) -> [String] {
        routes.map { RouteKey($0) }.map { "http://\($0.name)\(suffix):\(port)\($0.path)/" }
    }

    /// A page that asks for a login counts as one that responds.
    private var pageResult: String {
        let odd = pages.first { !(200..<300).contains($0.status ?? 0) && ![401, 403].contains($0.status) }
        if let odd { return ", but \(odd.route) responds with \(odd.status ?? 0)" }
        return pages.isEmpty ? "" : ", and its pages respond"
    }

    /// Describes the end of an update's rehearsal.
    package var trialResult: String {
        guard let seconds else { return "it could not be rehearsed: \(problem ?? "its copy was removed")" }
        guard let problem else {
            return "it started on a copy of the data in \(Age.text(seconds))\(pageResult)"
                + (remarks.first.map { " (\($0))" } ?? "")
        }
        let line: String = lines.last.map { " (\($0.prefix(160)))" } ?? ""
        return "it failed on a copy of the data, without Internet access: \(problem)\(line)".visible
    }
}

/// The operator's request for a copy. An agent turns it into a ``StackCopy``.
package struct CopyRequest: Sendable, Equatable, Codable {
    package var stack: String
    package var who: String
    /// Each is an image, or `SERVICE=IMAGE`.
    package var images: [String] = []
    package var databases: StackDatabases?
    package var past: [BackupRestore] = []
    package var moment: Date?
    /// The only hosts that may run the copy, or nil for any.
    package var hosts: [String]?

    package init(stack: String, who: String) {
        self.stack = stack
        self.who = who
    }
}

package struct CopyReply: Sendable, Equatable, Codable {
    package var copy: StackCopy?
    package var failure: Failure?

    package init(copy: StackCopy? = nil, failure: Failure? = nil) {
        self.copy = copy
        self.failure = failure
    }
}
