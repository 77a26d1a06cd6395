import Planning
import Systems
import Testing

extension EndToEnd.Operating {
    @Test func `a browser runs a job, downloads a replica's log and confirms a risky update`() async throws {
        let lab = try await Labs.shared.weather()
        let image = "\(TestLab.images)/diary:1"
        let base = "\(TestLab.images)/weather/site:1"
        try await lab.restoring {
            try await lab.push(image, from: base, "ENV PG_MAJOR=15\nSTOPSIGNAL SIGKILL")
            try await Self.addDiary(image, to: lab)
            try await lab.update(of: "diary_web", "is current") { $0.state == .current }
            try await lab.push(image, from: base, "ENV PG_MAJOR=16\nSTOPSIGNAL SIGKILL")
            try await lab.trivet("update", "diary_web", "--check").expect(0)
            let waiting = try await lab.update(of: "diary_web", "has a warning") { $0.new?.caution != nil }
            try await lab.trivet("update", "diary_web", "--now", "--approval", "0").expect(4).says("has changed")
            try await lab.trivet("status").says("Nothing is backed up", "Nobody would be alerted")
            try await browse(lab, "operate")
            try await lab.update(of: "diary_web", "has the new image", within: 10) { $0.image == waiting.new?.image }
        }
    }

    /// Adds a stack with a job, and with a secret in a variable whose name looks harmless.
    private static func addDiary(_ image: String, to lab: TestLab) async throws {
        let compose = """
            services:
              web:
                image: \(image)
                command: [sh, -c, 'echo entry of replica $$SLOT; exec sleep 9999']
                environment: { SLOT: '{{.Task.Slot}}', GREETING: good morning, MOTTO: '${MOTTO}' }
                volumes: ['pages:/srv/diary']
                deploy: { replicas: 2 }
                healthcheck: { test: [CMD, 'true'], interval: 1s }
                stop_grace_period: 1s
            volumes: { pages: {} }
            """
        let stack = """
              diary:
                compose: stacks/diary.yaml
                env: { MOTTO: !secret diary-motto }
                volumes: { pages: { exclusive: false } }
                update: { when: notify, trial: 5s }
            jobs: { tidy: { run: diary/web, command: [echo, tidied up], at: every 52w } }

            """
        try await lab.trivet("secret", "set", "diary-motto", input: "red sky at night").expect(0)
        try lab.write("stacks/diary.yaml", compose)
        try lab.write("trivet.yaml", try lab.read("trivet.yaml") + stack)
        let applied = try await lab.trivet("apply", "--yes")
        try #require(applied.succeeded, "\(applied.words.suffix(2000))")
    }
}
