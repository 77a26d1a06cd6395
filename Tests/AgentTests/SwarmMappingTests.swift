import Engines
import Foundation
import Testing

@testable import Agent
@testable import Systems

/// Docker's own values in Trivet's.
struct SwarmMappingTests {
    @Test func `a task that never ran, such as without its image, failed and did not crash`() throws {
        let text = #"""
            [{"ID":"a","ServiceID":"s","DesiredState":"shutdown","Status":{"State":"rejected","Err":"No such image"}},
             {"ID":"b","ServiceID":"s","DesiredState":"shutdown","Status":{"State":"failed"}}]
            """#
        let service = #"{"ID":"s","Spec":{"Name":"site_web"}}"#
        let reading = SwarmReader.map(
            nodes: [],
            services: [try JSONDecoder().decode(Docker.Service.self, from: Data(service.utf8))],
            tasks: try JSONDecoder().decode([Docker.Task].self, from: Data(text.utf8)),
            settings: WatcherTests.settings
        )
        #expect(reading.failures == ["site_web": ["a", "b"]])
        #expect(reading.crashes == ["b"])
    }

    @Test func `an unscheduled task is reported as waiting, with the scheduler's message`() throws {
        let text = #"""
            [{"ID":"a","ServiceID":"s","DesiredState":"running","Status":{"State":"pending","Err":"no suitable node"}},
             {"ID":"b","ServiceID":"s","DesiredState":"running","Status":{"State":"pending"}},
             {"ID":"c","ServiceID":"s","DesiredState":"shutdown","Status":{"State":"pending"}},
             {"ID":"d","ServiceID":"s","DesiredState":"running","NodeID":"n","Status":{"State":"running"}}]
            """#
        let tasks = try JSONDecoder().decode([Docker.Task].self, from: Data(text.utf8))
        #expect(
            tasks.compactMap(\.waiting) == [
                StuckTasks.Task(id: "a", service: "s", words: "no suitable node"),
                StuckTasks.Task(id: "b", service: "s", words: nil),
            ]
        )
    }

    /// A service's update, and its tasks, to what is said of why it is not as it should be.
    @Test(arguments: [
        (
            "05:00", #"{"State":"rejected","Timestamp":"2026-12-22T05:01:00Z","Err":"No such image: app:2"}"#,
            "No such image: app:2"
        ),
        ("05:00", #"{"State":"failed","Timestamp":"2026-12-22T04:00:00Z","Err":"of yesterday"}"#, nil),
        (
            "05:00", #"{"State":"pending","Timestamp":"2026-12-22T05:01:00Z","Err":"no suitable node"}"#,
            "no suitable node"
        ),
    ])
    func `a stalled update reports its cause while it is in progress`(began: String, task: String, problem: String?)
        throws
    {
        let service = #"""
            [{"ID":"s","Spec":{"Name":"site_web"},"ServiceStatus":{"RunningTasks":1,"DesiredTasks":1},
              "UpdateStatus":{"State":"updating","StartedAt":"2026-12-22T\#(began):00Z"}}]
            """#
        let tasks = #"""
            [{"ID":"a","ServiceID":"s","DesiredState":"running","Status":\#(task)},
             {"ID":"b","ServiceID":"s","NodeID":"n","DesiredState":"running","Status":{"State":"running"}}]
            """#
        let decoder = JSONDecoder()
        let reading = SwarmReader.map(
            nodes: try decoder.decode([Docker.Node].self, from: Data(#"[{"ID":"n"}]"#.utf8)),
            services: try decoder.decode([Docker.Service].self, from: Data(service.utf8)),
            tasks: try decoder.decode([Docker.Task].self, from: Data(tasks.utf8)),
            settings: AgentSettings(estate: "x", host: "kestrel", address: "10.0.0.2", peers: [], edgePort: 80)
        )
        #expect(reading.services.map(\.problem) == [problem])
    }
}
