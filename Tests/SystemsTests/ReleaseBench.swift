import EngineTypes
import Estate
import Foundation
import Planning
import Testing

@testable import Systems

/// A stack with the service `web` behind the route `a.example`, and the releases that a test gives it.
struct ReleaseBench {
    static let route = "a.example"
    static let error = ReleaseProbe.Problem("a.example/ responded with 500", route: route)
    static let passed = ReleaseTrial.Verdict.passed(errors: 0, remarks: [])

    var history = ReleaseHistory(stack: "site")
    var version = "1"

    static func web(_ version: String, _ edit: (inout JSONValue) -> Void = { _ in }) throws -> Docker.Service {
        try UpdateTests.service("web", image(version)) { service in
            service["Spec"]["Labels"] = .object([Labels.routes: "a.example:80", Labels.stack: "site"])
            service["Spec"]["Mode"]["Replicated"]["Replicas"] = 1
            edit(&service)
        }
    }

    static func image(_ version: String) -> String { "app:\(version)@sha256:\(version)" }

    static func task(_ version: String, _ state: String, error: String? = nil, of service: String = "web") throws
        -> Docker.Task
    {
        var task = try UpdateTests.task(service, image(version), state)
        task.status?.error = error
        return task
    }

    var latest: Release { get throws { try #require(history.latest) } }

    /// Begins a deployment whose services have been written.
    mutating func begin(_ edit: (inout Release) -> Void = { _ in }) throws {
        var release = Release(of: "site", by: ReleaseOrigin(.deployment, who: "ada"), at: UpdateTests.now)
        release.deployment = DeploymentRequest(host: "one")
        release.baseline.pages = [.frontPage(of: Self.route)]
        edit(&release)
        history.begin(release, over: [try Self.web(version)])
    }

    mutating func record(_ verdict: ReleaseTrial.Verdict) throws {
        history.record(verdict, on: try latest, services: [try Self.web(version)])
    }

    /// Makes a release that goes live.
    mutating func release(_ new: String, _ edit: (inout Release) -> Void = { _ in }) throws {
        try begin(edit)
        version = new
        try record(Self.passed)
    }

    /// Makes a release that is rolled back.
    mutating func fail(_ edit: (inout Release) -> Void = { _ in }) throws {
        try begin(edit)
        try record(.failed(Release.Fault("it is broken")))
        try record(Self.passed)
    }
}

extension ReleaseTrial {
    /// Takes one step, in which any probe has these findings.
    mutating func step(
        _ release: Release,
        _ seen: Observation,
        at seconds: Double,
        finding findings: ReleaseProbe.Findings = ReleaseProbe.Findings()
    ) -> Action {
        let action = next(release, seen, now: .seconds(seconds))
        guard case .probe = action else { return action }
        return take(findings, release, seen, now: .seconds(seconds))
    }
}

extension ReleaseTrial.Action {
    var isWaiting: Bool { if case .wait = self { true } else { false } }
    var fault: Release.Fault? { if case .record(.failed(let fault)) = self { fault } else { nil } }
}
