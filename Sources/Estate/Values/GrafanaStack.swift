extension StackSpec {
    package static let grafanaName = "grafana"
    /// The pseudo-path of Grafana's Compose file, which is built into Trivet along with its supporting files.
    package static let grafanaFile = "trivet:grafana/compose.yaml"
    /// The secret that holds Grafana's `admin` password. Grafana also uses it to query metrics.
    package static let grafanaSecret = SecretReference("grafana")

    /// The default Grafana image. Grafana supports a minor version for nine months, and each Trivet release uses the
    /// latest patch of a supported one.
    package static let grafanaImage = "grafana/grafana:13.3.3"

    /// Returns the built-in Grafana stack, which is deployed like any user-defined stack.
    static func grafana(at hostName: String, image: String, _ network: Network, _ edge: EdgeSpec) -> StackSpec {
        let values: [(String, EnvironmentValue.Value)] = [
            ("ADDRESS", .text("\(network.service):\(edge.port)")), ("IMAGE", .text(image)), ("NAME", .text(hostName)),
            ("PASSWORD", .secret(grafanaSecret)),
        ]
        var stack = StackSpec(
            name: grafanaName,
            compose: grafanaFile,
            routes: [Route(hostName: hostName, service: "server", port: 3000)],
            environment: values.map { EnvironmentValue(name: $0, value: $1) }
        )
        // Grafana starts with the estate's password.
        stack.isPublished = true
        return stack
    }
}
