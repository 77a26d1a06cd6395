import FoundationEssentials

/// Renders the Prometheus service discovery file for tasks that expose metrics.
package enum MetricsTargets {
    private struct Group: Encodable {
        var targets: [String]
        var labels: [String: String]
    }

    /// Renders the scrape targets. The `instance` label uses the task's slot instead of its address, so that time
    /// series continue when a task moves.
    package static func text(of view: SwarmView) -> String {
        let nodes = Dictionary(view.nodes.map { ($0.id, $0) }) { first, _ in first }
        let groups = view.services.sorted { $0.name < $1.name }.flatMap { service -> [Group] in
            guard let place = service.metrics else { return [] }
            return view.tasks.filter { $0.service == service.id && $0.isRunning && $0.isWanted }.compactMap { task in
                guard let node = nodes[task.node],
                    let port = task.ports.first(where: { $0.isHostMode && $0.target == place.port })
                else { return nil }
                return Group(
                    targets: ["\(node.address):\(port.published)"],
                    labels: [
                        "instance": "\(service.name).\(task.slot.map(String.init) ?? node.name)", "host": node.name,
                        "stack": service.stack, "service": service.name, "__metrics_path__": place.path,
                    ]
                )
            }.sorted { ($0.labels["instance"] ?? "") < ($1.labels["instance"] ?? "") }
        }
        return JSONEncoder.fileText(groups)
    }
}
