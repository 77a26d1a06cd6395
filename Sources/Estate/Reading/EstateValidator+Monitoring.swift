import Escaping

extension EstateValidator {
    /// Validates the Grafana settings, and checks that the monitoring checks under `watch:` refer to existing stacks
    /// and databases.
    func monitoring() {
        dashboards()
        let stacks = Set(estate.stacks.map(\.name))
        let databases = Set(estate.databaseNames)
        for item in root["watch"]?.items ?? [] {
            guard let source = item.mappingValue("fresh") else { continue }
            if let volume = source.mappingValue("volume"), case .scalar(let text, _) = volume.node.content,
                !stacks.contains(text.bytes(before: "/"))
            {
                volume.fault(
                    "no stack has the volume `\(text)`",
                    "use the form `stack/volume`, such as `site/pages`"
                )
            }
            if let database = source.mappingValue("database"), case .scalar(let text, _) = database.node.content,
                !databases.contains(text)
            {
                database.fault(
                    "there is no database `\(text)`",
                    "use a database from `database.databases` or `postgres.databases`"
                )
            }
        }
    }

    /// Checks that no other stack uses Grafana's stack name, and that Grafana's host name is internal or behind a
    /// Cloudflare login. Otherwise anyone could reach Grafana, since the login of Trivet's web console does not protect
    /// it.
    private func dashboards() {
        guard let name = estate.monitoring?.grafana, let cursor = root["monitoring"]?.mappingValue("grafana") else {
            return
        }
        let guarded = estate.edge.internalNames + (estate.edge.cloudflare?.protected.map(\.hostName) ?? [])
        if !guarded.contains(name) {
            cursor.fault(
                "anybody on the Internet could open `\(name)`",
                "add it to `edge.internal`, or to `edge.cloudflare.protect` with the users who may access it"
            )
        }
        if estate.stacks.count(where: { $0.name == StackSpec.grafanaName }) > 1 {
            root["stacks"]?.mappingValue(StackSpec.grafanaName)?.fault(
                "the stack name `\(StackSpec.grafanaName)` is reserved when `monitoring.grafana` is set",
                "rename your stack"
            )
        }
    }
}
