import Escaping

extension Semantics {
    /// What is watched must be in the estate.
    func monitoring() {
        dashboards()
        let stacks = Set(estate.stacks.map(\.name))
        let databases = Set(estate.database?.databases.map(\.name) ?? [])
        for item in root["watch"]?.items ?? [] {
            guard let source = item.mappingValue("fresh") else { continue }
            if let volume = source.mappingValue("volume"), case .scalar(let text, _) = volume.node.content,
                !stacks.contains(text.bytes(before: "/"))
            {
                volume.fault(
                    "no stack has the volume `\(text)`",
                    "write the stack's name and the volume's, such as `site/pages`"
                )
            }
            if let database = source.mappingValue("database"), case .scalar(let text, _) = database.node.content,
                !databases.contains(text)
            {
                database.fault("there is no database `\(text)`", "name one of `database.databases`")
            }
        }
    }

    /// Until the console brings its login, somebody else must ask visitors who they are.
    private func dashboards() {
        guard let name = estate.monitoring?.grafana, let cursor = root["monitoring"]?.mappingValue("grafana") else {
            return
        }
        let guarded = estate.edge.internalNames + (estate.edge.cloudflare?.protected.map(\.hostName) ?? [])
        if !guarded.contains(name) {
            cursor.fault(
                "anybody on the Internet could open `\(name)`",
                "name it in `edge.internal`, or in `edge.cloudflare.protect` with the people who may"
            )
        }
        if estate.stacks.count(where: { $0.name == StackSpec.grafanaName }) > 1 {
            root["stacks"]?.mappingValue(StackSpec.grafanaName)?.fault(
                "`\(StackSpec.grafanaName)` is Trivet's own stack with `monitoring.grafana`",
                "give yours another name"
            )
        }
    }
}
