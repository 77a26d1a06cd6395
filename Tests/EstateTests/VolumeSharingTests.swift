import Estate
import TestSupport
import Testing

@Suite struct `Services that share a volume` {
    private static let directories = threeHosts.replacing(", disks: [/dev/sdb]", with: "")
    private let data = "node.labels.trivet.volume.app_data==yes"

    /// Returns the constraints that Docker gets for each service, without the one for lost hosts.
    private func constraints(_ services: String..., estate: String = threeHosts, keys: String = "") -> [[String]] {
        let result = check(services, estate: estate, keys: keys)
        #expect(result.faults == [])
        return services.indices.map { index in
            let items = result["s\(index)"]?["deploy"]?["placement"]?["constraints"]?.items ?? []
            return items.compactMap(\.text).filter { $0 != Labels.notLost }
        }
    }

    private func check(_ services: [String], estate: String = threeHosts, keys: String = "") -> CheckResult {
        let lines = services.enumerated().map { "  s\($0): { image: a, \($1) }\n" }
        return EstateCheck.check(
            estateText: estate + "stacks: { app: { compose: app.yaml, \(keys) } }\n",
            file: "",
            files: FileSource(["app.yaml": "services:\n\(lines.joined())volumes: { data: {}, other: {} }\n"]),
            secretNames: nil
        )
    }

    private let writer = "volumes: ['data:/d']"

    private func writer(on host: String) -> String {
        "\(writer), deploy: { placement: { constraints: [node.hostname==\(host)] } }"
    }

    @Test(arguments: [threeHosts, directories])
    func `writers, readers and jobs require the volume's label, and other services do not`(estate: String) {
        let job = "\(writer), deploy: { mode: replicated-job }"
        let all = constraints(writer, "volumes: ['data:/d:ro']", job, "volumes: ['other:/d']", estate: estate)
        #expect(all == [[data], [data], [data], []])
    }

    @Test func `the replicas of one service are a group too`() {
        #expect(constraints("\(writer), deploy: { replicas: 2 }") == [[data]])
    }

    @Test func `one service's constraint applies to all that are connected to it by volumes`() {
        let all = constraints(writer(on: "h3"), "volumes: ['data:/d', 'other:/o']", "volumes: ['other:/o']")
        #expect(all[2] == ["node.hostname==h3", "node.labels.trivet.volume.app_other==yes"])
    }

    @Test func `no group is formed on one host, for a volume that is not exclusive, or for a service and its job`() {
        #expect(constraints(writer, writer, estate: "estate: tern\nhosts: { box: local }\n") == [[], []])
        #expect(constraints(writer, writer, keys: "volumes: { data: { exclusive: false } }") == [[], []])
        #expect(constraints(writer, "\(writer), deploy: { mode: replicated-job }") == [[], []])
    }

    @Test func `with plain directories, services that name different hosts keep their own files`() {
        let all = constraints(writer(on: "h2"), writer(on: "h3"), estate: Self.directories)
        #expect(all == [["node.hostname==h2"], ["node.hostname==h3"]])
    }

    @Test(arguments: [
        "deploy: { mode: global }", "ports: ['2222:22'], deploy: { replicas: 2 }",
        "deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } }",
    ])
    func `a service that needs several hosts is refused, and the remedy warns of SQLite`(keys: String) throws {
        let fault = try #require(check(["\(writer), \(keys)"]).faults.first)
        #expect(fault.problem.contains("only one host can mount it"))
        #expect(fault.remedy.contains("SQLite"))
    }
}
