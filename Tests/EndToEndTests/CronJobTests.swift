import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Deploying {
    @Test func `a cron job runs as its user in the estate's time zone, and the hosts keep theirs`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let offset = try await lab.on("kestrel", "date +%z").output
            // Tokyo is nine hours ahead all year, so the job is not due by the hosts' own clocks.
            let hour: Int = Int(Date().timeIntervalSince1970) / 3600 + 9
            let settings = """

                timezone: Asia/Tokyo
                jobs:
                  who:
                    run: almanac/app
                    command: [cat, /proc/self/status]
                    user: "4321"
                    at: "* \(hour % 24),\((hour + 1) % 24) * * *"

                """
            try lab.write("trivet.yaml", try lab.read("trivet.yaml") + settings)
            try await lab.trivet("apply", "--yes").expect(0)
            var said = ""
            try await eventually("the job runs as its user", within: .seconds(120), every: .seconds(2)) {
                said = try await lab.trivet("jobs", "who").words
                return said.contains("succeeded") && said.contains("Uid:\t4321")
            } orSaying: {
                said
            }
            try await lab.trivet("jobs").says("Asia/Tokyo")
            #expect(try await lab.on("kestrel", "date +%z").output == offset)
            // Remove the recorded runs, so that they cannot satisfy a repetition of this test.
            try await lab.on("kestrel", "docker config rm $(docker config ls -q -f name=trivet-job-who)").expect(0)
        }
    }
}
