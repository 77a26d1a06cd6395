import EngineTypes
import Estate
import Systems
import TestSupport
import Testing

struct StandbyImagesTests {
    @Test(arguments: [
        ("web:1@sha256:ab", "a", 1, true), ("web:1", "a", 1, false), ("web:1@sha256:ab", "b", 1, false),
        ("web:1@sha256:ab", "a", 0, false),
    ])
    func `a host pulls the pinned images that may move to it`(image: String, host: String, running: Int, pulls: Bool) {
        let service = """
            {"ID":"web","ServiceStatus":{"RunningTasks":\(running)},"Spec":{"Name":"web",
            "Labels":{"\(Labels.estate)":"e"},"Mode":{"Replicated":{}},"TaskTemplate":{
            "ContainerSpec":{"Image":"\(image)"},"Placement":{"Constraints":["node.id==id-\(host)"]}}}}
            """
        let sample = SwarmSample(services: [service])
        let nodes: [Docker.Node] = sample.identifiedNodes
        let wanted = StandbyImages.wanted(on: nodes[0], by: sample.list("/services"))
        #expect(wanted.contains(image) == pulls)
    }
}
