import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Alerts {
    private static let metricsFile = "/srv/trivet/volumes/site_pages/queue.txt"

    @Test func `a rule and a watch on an application's metric reach the phone`() async throws {
        let lab = try await Labs.shared.weather()
        let phone = try await Phone.start(beside: lab)
        var failure: (any Error)?
        do {
            try await lab.restoring {
                try await Self.applyRules(lab, phone)
                try await phone.gets("🔴 <b>QueueLong: the value is 7, instance=site_web.", within: .seconds(120))
                try await phone.gets("🟠 <b>mail queue: the value is 7", within: .seconds(45))
                try await lab.trivet("alerts").expect(1).says(
                    "QueueLong: the value is 7",
                    "WatchMetric: mail queue",
                    "✓ readings"
                )
                // The failed scrape also resolves both alerts.
                try await lab.on("merlin", "seq -f 'series_%g 1' 200 > \(Self.metricsFile)").expect(0)
                var listing = ""
                try await eventually("the scrape's cause is listed", within: .seconds(120), every: .seconds(2)) {
                    listing = try await lab.trivet("alerts").words
                    return listing.contains("sample limit exceeded") && !listing.contains("the value is 7")
                } orSaying: {
                    listing
                }
                // The other Prometheus may be a scrape behind. Its alerts would outlive the rules by minutes.
                try await phone.gets(": QueueLong: the value is 7", within: .seconds(90))
            }
        } catch { failure = error }
        try? FileManager.default.removeItem(atPath: "\(lab.directory)/queue.yml")
        try await phone.stop()
        try await lab.on("merlin", "rm -f \(Self.metricsFile)").expect(0)
        if let failure { throw failure }
    }

    /// Applies a rule file and a metric watch, after two wrong versions of the rule have been refused.
    private static func applyRules(_ lab: TestLab, _ phone: Phone) async throws {
        try await lab.on("merlin", "echo 'queue_length 7' > \(metricsFile) && chmod 644 \(metricsFile)").expect(0)
        try await lab.trivet("secret", "set", "telegram", input: Phone.token).expect(0)
        try await lab.trivet("secret", "set", "dead-man", input: "http://\(phone.address):8081/ping").expect(0)
        let watch = "  - { name: mail queue, metric: queue_length > 5, for: 0s }\n"
        let pattern = "path: 'read*' }, within: 10m, severity: critical }\n"
        try lab.edit("trivet.yaml", "path: readings }, within: 10m }\n", pattern + watch)
        try lab.edit("trivet.yaml", "stacks/site.yaml\n", "stacks/site.yaml\n    metrics: { web: 80/queue.txt }\n")
        let settings = phone.settings + "monitoring: { rules: queue.yml, sample_limit: 100, keep_size: 1G }\n"
        try lab.write("trivet.yaml", try lab.read("trivet.yaml") + settings)
        let rule = "groups:\n- name: site\n  rules:\n  - alert: QueueLong\n    labels: { severity: page }\n    expr: "
        try lab.write("queue.yml", rule + "sum(queue_length > 5\n")
        try await lab.trivet("check").expect(2).says("queue.yml:6:", "is missing a `)`")
        try lab.write("queue.yml", rule + "queue_length{job=~'('} > 5\n")
        try await lab.trivet("apply", "--yes").expect(2).says("queue.yml:6:", "error parsing regexp")
        try await lab.on("kestrel", "test ! -e /etc/trivet/monitoring/custom-rules.yml").expect(0)
        try lab.write("queue.yml", rule + "queue_length > 5\n")
        try await lab.trivet("apply", "--yes").expect(0)
    }
}
