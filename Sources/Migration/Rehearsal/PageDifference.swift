import Planning

/// One way in which the application behaves differently in the estate.
package struct PageDifference: Sendable, Equatable, Codable {
    package enum Kind: String, Sendable, Codable {
        case opened, status, redirect, type, content, start, unproven

        var explanation: String {
            switch self {
            case .opened: "is closed on the old server, but would be open to everybody"
            case .status: "responds with another status"
            case .redirect: "redirects to another address"
            case .type: "has another content type"
            case .content: "has other content"
            case .start: "did not start in the rehearsal"
            case .unproven: "could not be compared"
            }
        }
    }

    /// Two pages count as the same if they share this part of their words.
    private static let requiredSimilarity = 0.7

    /// The argument for `--accept`.
    package var name: String
    package var kind: Kind
    /// A URL, or the name of a service or stack.
    package var subject: String
    package var old: String
    package var new: String

    /// - Parameter identity: becomes part of the name, so that an accepted name does not cover a new fault of the page.
    package init(_ kind: Kind, subject: String, old: String, new: String, identity: String = "") {
        name = "\(kind.rawValue)-\(Digest.sha256(subject + " " + identity).prefix(6))"
        self.kind = kind
        self.subject = subject
        self.old = old
        self.new = new
    }

    /// Compares two responses, and returns nil if they count as the same.
    ///
    /// - Parameter repeated: a second response from the old server, which shows how much the page varies by itself.
    package static func between(
        _ old: PageResponse,
        and new: PageResponse,
        to request: PageRequest,
        repeated: PageResponse? = nil
    ) -> PageDifference? {
        // Most of these paths exist on neither side, so the kind of refusal does not matter.
        if request.source == .closedList, old.head.isClosed, new.head.isClosed { return nil }
        if request.source == .frontPage, old.head.status == 0 {
            return PageDifference(.unproven, subject: request.url, old: "\(old.head)", new: "\(new.head)")
        }
        if let kind = kind(from: old.head, to: new.head) {
            let (before, after) = (old.head.description, new.head.description)
            let target = after.prefix { $0 != "?" }
            return PageDifference(kind, subject: request.url, old: before, new: after, identity: String(target))
        }
        guard old.head.isOpen, old.body != new.body else { return nil }
        let second = repeated.flatMap { $0.head == old.head ? PageContent($0) : nil }
        return inContent(PageContent(old), PageContent(new), repeated: second, url: request.url)
    }

    private static func kind(from old: PageHead, to new: PageHead) -> Kind? {
        if old.isClosed, new.isOpen { return .opened }
        if old.status != new.status { return .status }
        if old.location != new.location { return .redirect }
        return old.contentType == new.contentType ? nil : .type
    }

    /// The result quotes nothing from the pages, because a broken page can contain passwords.
    private static func inContent(_ old: PageContent, _ new: PageContent, repeated: PageContent?, url: String)
        -> PageDifference?
    {
        let size = "\(old.size) bytes"
        if let fault = new.faults.first(where: { !old.faults.contains($0) }) {
            return PageDifference(.content, subject: url, old: size, new: "contains `\(fault)`", identity: fault)
        }
        if old.encoding != new.encoding, old.encoding != .ascii, new.encoding != .ascii {
            let encoding = new.encoding.rawValue
            return PageDifference(.content, subject: url, old: old.encoding.rawValue, new: encoding, identity: encoding)
        }
        let similarity = old.similarity(to: new)
        let stability = repeated?.similarity(to: old) ?? 1
        guard new.size == 0 || similarity < requiredSimilarity * stability else { return nil }
        let summary = "\(new.size) bytes, \(Int(similarity * 100)) % alike"
        return PageDifference(.content, subject: url, old: size, new: summary)
    }
}
