import Estate

/// Sends each request to the throwaway copy and then, if that was harmless, to the old server.
struct SiteComparison {
    /// The number of requests that links and redirects may add. It ends a chain of redirects that never repeats.
    private static let linkLimit = 40
    /// The number of protected paths that are checked again during the outage.
    private static let deniedLimit = 3

    let plan: RehearsalPlan
    let old: (PageRequest) async throws -> PageResponse
    let copy: (PageRequest) async throws -> PageResponse
    /// Returns a value that changes whenever the copy writes a file or a row.
    let fingerprint: () async throws -> String

    /// The results so far.
    private struct Progress {
        var report = RehearsalReport()
        var heads: [String: PageHead] = [:]
        var seen: Set<String> = []
        var links = 0
    }

    func run(frontPages: [PageRequest], configured: [String], logged: [String]) async throws -> RehearsalReport {
        var progress = Progress()
        try await visit(frontPages, &progress)
        for front in frontPages where !Self.isAlias(front, among: frontPages, heads: progress.heads) {
            guard progress.heads[front.url]?.status != 0 else { continue }
            try await visit(RequestChoice.requests(like: front, configured: configured, logged: logged), &progress)
        }
        // Two sides that only return errors are equal, but that does not show that the application works.
        if let front = frontPages.first, progress.report.differences.isEmpty,
            !progress.heads.values.contains(where: \.isOpen)
        {
            let old = "\(progress.heads[front.url] ?? PageHead()), and no other page is public"
            progress.report.differences.append(PageDifference(.unproven, subject: front.url, old: old, new: "unknown"))
        }
        return progress.report
    }

    /// Whether a name such as `www.example.org` needs no further requests, because it is the same site as another.
    private static func isAlias(_ front: PageRequest, among all: [PageRequest], heads: [String: PageHead]) -> Bool {
        all.contains { other in
            guard other != front, let head = heads[other.url], head.location != front.url else { return false }
            let isTwin = front.host == "www." + other.host && front.path == other.path && heads[front.url] == head
            return isTwin || heads[front.url]?.location == other.url
        }
    }

    private func visit(_ requests: [PageRequest], _ progress: inout Progress) async throws {
        var queue = requests[...]
        while let request = queue.popFirst() {
            guard plan.route(for: request) != nil, !progress.seen.contains(request.url) else { continue }
            if request.source == .link {
                guard progress.links < Self.linkLimit else { continue }
                progress.links += 1
            }
            progress.seen.insert(request.url)
            guard let response = try await compare(request, &progress.report) else { continue }
            progress.heads[request.url] = response.head
            queue.append(contentsOf: RequestChoice.links(in: response, to: request))
        }
    }

    /// Returns the old server's response, or nil if the request was not safe to send there.
    private func compare(_ request: PageRequest, _ report: inout RehearsalReport) async throws -> PageResponse? {
        let risk = RequestChoice.risk(of: request)
        let before: String? = risk == .unknown ? try await fingerprint() : nil
        let new = try await copy(request)
        let after: String? = risk == .unknown ? try await fingerprint() : nil
        // A program that crashes in the copy has not shown what it would write on the old server.
        let hasCrashed = risk == .unknown && new.head.isBroken
        guard risk != .action, before == after, !hasCrashed else {
            skip(request, new: new.head, &report)
            return nil
        }
        let original = try await old(request)
        report.compared.append(request.url)
        if plan.isGuarded(request) {
            if original.head.isDenied { return original }
        } else {
            let denied = report.expectations.filter { $0.request.source != .frontPage }.count
            if request.source == .frontPage || original.head.isDenied && denied < Self.deniedLimit {
                report.expectations.append(PageExpectation(request, allowed: [original.head, new.head]))
            }
        }
        var difference = PageDifference.between(original, and: new, to: request)
        if difference?.kind == .content {
            difference = PageDifference.between(original, and: new, to: request, repeated: try await old(request))
        }
        if let difference { report.differences.append(difference) }
        return original
    }

    /// Without the old response, the copy must neither fail nor serve a path that may have been protected.
    private func skip(_ request: PageRequest, new: PageHead, _ report: inout RehearsalReport) {
        report.skipped.append(request.url)
        guard new.isBroken || new.isOpen && request.source == .configuration else { return }
        report.differences.append(
            PageDifference(.unproven, subject: request.url, old: "not sent", new: "\(new)", identity: "\(new.status)")
        )
    }
}
