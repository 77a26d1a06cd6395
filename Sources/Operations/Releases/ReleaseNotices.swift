import AgentAPI
import Estate
import Planning
import Systems

/// Tells a plan's reader how the stacks' latest releases have ended, because their commands may not have seen the end.
struct ReleaseNotices: Sendable {
    var releases: [ReleaseSummary] = []

    /// A host whose agent is not running yet has no releases to report.
    static func read(for design: Design, _ hosts: any HostAccess) async -> ReleaseNotices {
        guard design.selection.hasEstate, design.selection.has(StacksSystem.name), !design.stacks.isEmpty,
            let all = try? await hosts.ask(ReleasesAPI.progress, of: Array(hosts.reachable.prefix(2)), within: 3)
        else { return ReleaseNotices() }
        let names: [String] = design.stacks.map(\.name)
        return ReleaseNotices(releases: all.map(\.release).filter { names.contains($0.stack) })
    }

    func warnings(about plan: Plan) -> [String] {
        releases.compactMap { (release: ReleaseSummary) -> String? in
            guard let notice = release.notice?.visible else { return nil }
            let isDeployed: Bool = plan.steps.contains { $0.isRelease && $0.resource.name == release.stack }
            guard isDeployed else { return release.result == nil || release.result == .failed ? notice : nil }
            let isBehindFiles: Bool = release.restores != nil || (release.result != nil && !release.isLive)
            return isBehindFiles ? "\(notice); applying deploys the stack's files again" : notice
        }
    }
}
