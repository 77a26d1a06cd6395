import Planning
import Testing

extension EndToEnd.Storage {
    @Test func `a service stays with its host path through a drain and a removal, and moves with a copy`() async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let estate = try lab.read("trivet.yaml")
            let withDiary = estate + "  diary: { compose: stacks/diary.yaml }\n"
            let compose = """
                services:
                  web:
                    image: \(TestLab.images)/weather/almanac:1
                    volumes: ['/srv/diary/pages:/pages', '/srv/diary/new:/new', '/etc/timezone:/etc/timezone:ro']
                    tmpfs: ['/scratch:exec,uid=33,mode=750']
                """
            try await lab.on("osprey", "mkdir -p /srv/diary/pages && echo first > /srv/diary/pages/day").expect(0)
            try lab.write("stacks/diary.yaml", compose)
            try lab.write("trivet.yaml", withDiary)
            try await lab.trivet("apply", "--yes").expect(0).says("create /etc/timezone, /srv/diary/new")
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await lab.trivet("exec", "diary_web", "--", "stat", "-c", "%u %a", "/scratch").expect(0).says("33 750")
            try await lab.becomesWell(within: .seconds(60))
            try await lab.trivet("status").expect(0).says("diary_web cannot fail over")

            try await lab.trivet("host", "drain", "osprey").expect(0).says("it has stopped diary_web")
            try await lab.on("merlin", "docker ps --format '{{.Names}}'").expect(0).doesNotSay("diary_web")
            try await lab.trivet("host", "resume", "osprey").expect(0)

            try await lab.on("merlin", "mkdir -p /srv/diary/pages && echo copy > /srv/diary/pages/day").expect(0)
            try lab.write("trivet.yaml", estate)
            try await lab.trivet("apply", "--yes").expect(0)
            try lab.write("trivet.yaml", withDiary)
            try await lab.trivet("apply", "--yes").expect(0)
            try await lab.trivet("exec", "diary_web", "--", "cat", "/pages/day").expect(0).says("first")

            try await lab.trivet("service", "move", "diary_web", "merlin").expect(1).says("would stay behind")
            try await lab.trivet("service", "pause", "diary_web").expect(0)
            try await lab.trivet("service", "move", "diary_web", "merlin", "--files", "copied").expect(0)
            try await lab.trivet("service", "resume", "diary_web").expect(0)
            try await lab.trivet("exec", "diary_web", "--", "cat", "/pages/day").expect(0).says("copy")
        }
        try await lab.onAll("rm -rf /srv/diary")
    }
}
