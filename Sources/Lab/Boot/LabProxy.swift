import Escaping
import Estate
import FoundationEssentials
import Planning

/// A reverse proxy that lets a browser on this machine open the lab's sites, such as `http://blog.localhost:8001`. It
/// runs the Caddy binary of the base system, and fails over to the next host when one does not respond.
struct LabProxy {
    let lab: Lab
    let paths: LabPaths

    private var directory: String { paths.proxy(lab.name) }
    private var settings: String { "\(directory)/caddy.json" }
    private var log: String { "\(directory)/caddy.log" }

    /// Starts the proxy, unless Caddy is not installed in the lab's base system.
    ///
    /// - Returns: an error message if Caddy failed to start.
    func start() async throws -> String? {
        let caddy = "\(paths.base(lab.base))/usr/bin/caddy"
        let text = Self.settings(lab, port: edgePort)
        guard FileManager.default.isExecutableFile(atPath: caddy),
            running().isEmpty || text != (try? String(contentsOfFile: settings, encoding: .utf8))
        else { return nil }
        stop()
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try Data(text.utf8).write(to: URL(filePath: settings))
        try FileManager.default.removeIfPresent(log)
        try await Processes.detach(
            [caddy, "run", "--config", settings],
            log: log,
            environment: ["XDG_DATA_HOME": directory, "XDG_CONFIG_HOME": directory]
        )
        for _ in 0..<50 {
            try await Task.sleep(for: .milliseconds(100))
            let hasEnded = running().isEmpty
            let words = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
            if hasEnded { return Failure.tail(words, lines: 1) }
            if words.contains("serving initial configuration") { return nil }
        }
        return "Caddy did not start in time; see \(log)"
    }

    func stop() { running().forEach(Processes.end) }

    private func running() -> [Int32] { Processes.running { $0.contains(settings[...]) } }

    private var edgePort: String {
        let text = try? String(contentsOfFile: "\(paths.estate(lab.name))/\(EstateSource.fileName)", encoding: .utf8)
        return text.flatMap { YAMLNode.read($0) }?["edge"]?["port"]?.text ?? "80"
    }

    /// Returns the proxy's Caddy configuration. It uses the private network, where hosts serve plain HTTP. Keep-alive
    /// is off, because a request on an open connection to a powered-off host would hang.
    private static func settings(_ lab: Lab, port: String) -> String {
        let hosts = lab.members.map { #"{ "dial": "\#($0.privateAddress):\#(port)" }"# }.joined(separator: ", ")
        let pattern = Quote.json("^(.+)\(Escape.regularExpression(LabNetwork.suffix))(:|$)")
        return """
            { "admin": { "disabled": true, "config": { "persist": false } },
              "apps": { "http": { "servers": { "lab": {
                "listen": ["127.0.0.1:\(lab.network.proxyPort)"], "automatic_https": { "disable": true },
                "routes": [{ "match": [{ "header_regexp": { "Host": { "name": "site", "pattern": \(pattern) } } }],
                  "handle": [{ "handler": "headers", "request": { "set": { "Host": ["{http.regexp.site.1}"] } } }] },
                  { "handle": [{ "handler": "reverse_proxy", "upstreams": [\(hosts)],
                  "load_balancing": { "selection_policy": { "policy": "first" }, "try_duration": "15s" },
                  "health_checks": { "passive": { "fail_duration": "5s" } },
                  "transport": { "protocol": "http", "dial_timeout": "500ms", "keep_alive": { "enabled": false } } }] }] } } } } }

            """
    }
}
