import EngineTypes
import Estate
import Planning
import Systems
import TestSupport
import Testing

@testable import Operations

struct VolumeGroupCheckTests {
    @Test(arguments: [("a", nil), ("b", "app_db.1 runs on a\napp_web.1 runs on b")] as [(String, String?)])
    func `with plain directories, no running service is taken away from its files`(host: String, words: String?) throws
    {
        let compose = "services: { db: &a { image: a, volumes: ['d:/d'] }, web: *a }\nvolumes: { d: {} }"
        let result = EstateCheck.check(
            estateText: threeHosts + "stacks: { app: { compose: app.yaml } }\n",
            file: "",
            files: FileSource(["app.yaml": compose]),
            secretNames: nil
        )
        let sample = SwarmSample(
            services: [SwarmSample.service("app_db"), SwarmSample.service("app_web")],
            tasks: [
                SwarmSample.task("1", "running", name: "app_db.1"),
                SwarmSample.task("2", "running", name: "app_web.1", host: host),
            ],
            nodes: [SwarmSample.node("a"), SwarmSample.node("b")]
        )
        let swarm = SwarmListing(
            services: sample.list("/services"),
            tasks: sample.list("/tasks"),
            nodes: sample.identifiedNodes
        )
        let stack = try #require(result.stacks.first)
        #expect(VolumeGroupCheck.refusal(toGather: stack, in: swarm)?.words == words)
    }
}
