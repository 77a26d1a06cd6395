package import EngineTypes
import Escaping
import Estate
package import Planning

/// Computes the specs with which a stack returns to an earlier release.
///
/// Everything that opens the stack to visitors stays as it is now, so a rollback never brings back a route or a port.
/// Pauses, holds and registry logins stay too, because they are not a part of a release.
package struct Restoration: Sendable {
    private static let pauseLabels = [Labels.paused, Labels.pausedByFile, Labels.held, Labels.swaps]
    private static let stateLabels = pauseLabels + [Labels.login, Labels.update]
    private static let routeLabels = [Labels.routes, Labels.relayedPorts]

    private let target: ReleaseSpecs
    private let current: ReleaseSpecs
    private let isUndo: Bool

    /// - Parameter isUndo: whether the current release has just failed. A route that both releases have then leads to
    ///   the service and port that worked a moment ago.
    package init(to target: ReleaseSpecs, over current: ReleaseSpecs, isUndo: Bool) {
        self.target = target
        self.current = current
        self.isUndo = isUndo
    }

    /// The full names of the services that the earlier release did not have.
    package var removed: [String] { current.specs.map(\.serviceName).filter { target[$0] == nil } }

    /// The specs of the services that must be changed or created.
    package var specs: [JSONValue] { target.specs.map(restored).filter { $0 != current[$0.serviceName] } }

    /// Returns the reason why an operator's rollback would take a route away that both releases serve.
    package func refusal(of title: String) -> Failure? {
        let served: [String] = target.specs.flatMap { Self.routes(of: $0, Labels.routes) }.map(\.host)
        for name in removed {
            let routes: [RouteLabel] = Self.routes(of: current[name], Labels.routes)
            guard let route = routes.first(where: { served.contains($0.host) }) else { continue }
            return Failure(
                .refused,
                "\(title) cannot be restored, because the route \(route.host) now leads to \(name), which it lacks",
                next: "put the earlier version into the stack's files, and run `trivet apply`"
            )
        }
        guard let moved = target.specs.lazy.compactMap(movedRoute).first else { return nil }
        return Failure(
            .refused,
            "\(title) cannot be restored, because the route \(moved.host) led to port \(moved.port) of its image",
            next: "put the earlier image and route into the files, and run `trivet apply`"
        )
    }

    /// Returns an earlier route that now leads to a port on which the earlier image is not known to listen.
    private func movedRoute(of old: JSONValue) -> RouteLabel? {
        guard let now = current[old.serviceName], now.image != old.image else { return nil }
        let earlier: [RouteLabel] = Self.routes(of: old, Labels.routes)
        let moved: [RouteLabel] = Self.routes(of: now, Labels.routes).filter { !earlier.map(\.port).contains($0.port) }
        return earlier.first { moved.map(\.host).contains($0.host) }
    }

    package func restored(_ old: JSONValue) -> JSONValue {
        var spec = old
        let now: JSONValue? = current[old.serviceName]
        var labels: [String: JSONValue] = old["Labels"].members
        for key in Self.routeLabels { labels[key] = routeLabel(key, of: old) }
        if let hidden = now?["Labels"][Labels.metrics].text { labels[Labels.metrics] = .string(hidden) }
        spec["Labels"] = .object(labels)
        let ports: [JSONValue] = ports(for: spec, over: now)
        if ports != old["EndpointSpec"]["Ports"].items { spec["EndpointSpec"]["Ports"] = .array(ports) }
        if spec != old, let configuration = labels[Labels.configuration]?.text {
            let plain: String = configuration.trimmingBytePrefix(ServiceVersion.alteredPrefix)
            spec["Labels"][Labels.configuration] = .string(ServiceVersion.alteredPrefix + plain)
        }
        keepState(of: now, in: &spec)
        return spec
    }

    private func routeLabel(_ key: String, of old: JSONValue) -> JSONValue? {
        var routes: [RouteLabel] = Self.routes(of: current[old.serviceName], key)
        if isUndo {
            let served: [String] = current.specs.flatMap { Self.routes(of: $0, key) }.map(\.host)
            let earlier: [String] = target.specs.flatMap { Self.routes(of: $0, key) }.map(\.host)
            routes.removeAll { earlier.contains($0.host) }
            routes = Self.routes(of: old, key).filter { served.contains($0.host) } + routes
        }
        guard routes != Self.routes(of: old, key) else { return old["Labels"].members[key] }
        return routes.isEmpty ? nil : .string(routes.map { "\($0.host):\($0.port)" }.joined(separator: " "))
    }

    /// Returns the earlier ports without the fixed ones that are closed now, and with those that the routes need.
    private func ports(for spec: JSONValue, over now: JSONValue?) -> [JSONValue] {
        let present: [JSONValue] = now?["EndpointSpec"]["Ports"].items ?? []
        func isChosenByDocker(_ port: JSONValue) -> Bool {
            (port["PublishedPort"].integer ?? 0) == 0 && port["PublishMode"] == "host"
        }
        var ports: [JSONValue] = spec["EndpointSpec"]["Ports"].items.filter {
            isChosenByDocker($0) || present.contains($0)
        }
        var needed: [Int] = Self.routeLabels.flatMap { Self.routes(of: spec, $0) }.map(\.port)
        if let metrics = MetricsLabel(spec["Labels"][Labels.metrics].text) { needed.append(metrics.port) }
        for port in present where needed.contains(Int(port["TargetPort"].integer ?? 0)) {
            if !ports.contains(where: { $0["TargetPort"] == port["TargetPort"] }) { ports.append(port) }
        }
        return ports
    }

    private func keepState(of now: JSONValue?, in spec: inout JSONValue) {
        var labels: [String: JSONValue] = spec["Labels"].members
        let replicated: JSONValue = spec["Mode"]["Replicated"]
        let usual: Int64? = labels[Labels.paused]?.text.flatMap { Int64($0) } ?? replicated["Replicas"].integer
        // A service that comes back into a paused stack must not start before the others.
        let isAllPaused: Bool = current.specs.allSatisfy { $0["Labels"][Labels.paused] != .null }
        let model: JSONValue? = now ?? (isAllPaused ? current.specs.first : nil)
        for key in now == nil ? Self.pauseLabels : Self.stateLabels { labels[key] = model?["Labels"].members[key] }
        if let usual {
            let isPaused: Bool = labels[Labels.paused] != nil
            if isPaused { labels[Labels.paused] = .string("\(usual)") }
            spec["Mode"]["Replicated"]["Replicas"] = .integer(isPaused ? 0 : usual)
        }
        spec["Labels"] = .object(labels)
        guard let now else { return }
        // Another count would replace the old tasks that still run.
        if now["TaskTemplate"]["ForceUpdate"] != .null {
            spec["TaskTemplate"]["ForceUpdate"] = now["TaskTemplate"]["ForceUpdate"]
        }
        let own: [JSONValue] = spec["TaskTemplate"]["Placement"]["Constraints"].items
        let pins = now["TaskTemplate"]["Placement"]["Constraints"].items.filter {
            FilesLabel.isConstraint($0.text ?? "") && !own.contains($0)
        }
        if !pins.isEmpty { spec["TaskTemplate"]["Placement"]["Constraints"] = .array(own + pins) }
    }

    private static func routes(of spec: JSONValue?, _ key: String) -> [RouteLabel] {
        RouteLabel.parse(spec?["Labels"][key].text ?? "")
    }
}
