import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import Estate
@testable import Systems

/// Alertmanager itself, with the file that hosts get, and a Telegram that refuses.
@Suite(
    .enabled(
        if: getuid() == 0 && FileManager.default.isExecutableFile(atPath: Place.alertmanager),
        "scripts/test fetches Alertmanager; root lays its files where it looks for them"
    ),
    .timeLimit(.minutes(15)),
    .patientTimeouts
)
struct NotificationsTests {
    private func start(_ program: String, _ arguments: String...) throws -> Process {
        let process = Process()
        process.executableURL = URL(filePath: program)
        process.arguments = arguments
        process.standardOutput = FileHandle.nullDevice
        process.standardError = FileHandle.nullDevice
        try process.run()
        return process
    }

    private func ask(_ port: Int, _ path: String, _ body: String? = nil) async throws -> String {
        let data = body.map { ["-H", "Content-Type: application/json", "-d", $0] } ?? []
        let retryOptions = ["-sSf", "--retry", "40", "--retry-connrefused", "--retry-delay", "1"]
        return try await Shell.check(Command("curl", retryOptions + data + ["http://127.0.0.1:\(port)\(path)"])).output
    }

    @Test
    func
        `what Telegram refuses or is slow to take comes later, others have it at once, and silence reaches the outside`()
        async throws
    {
        let directory = NSTemporaryDirectory() + "trivet-notify-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let (phone, other, outside, own) = (18_081, 18_082, 18_083, 18_093)
        let notify = NotifySpec(
            telegram: .init(
                chat: -1_001_234_567_890,
                token: SecretReference("telegram"),
                api: "http://127.0.0.1:\(phone)"
            ),
            webhook: SecretReference("other"),
            deadMan: SecretReference("outside")
        )
        let secrets = [
            "telegram": Secret("123456:abc-DEF_ghi"), "other": Secret("http://127.0.0.1:\(other)/ping"),
            "outside": Secret("http://127.0.0.1:\(outside)/ping"),
        ]
        let file = AlertmanagerFile.render(MonitoringSpec(notify: notify), secrets, template: "\(directory)/words.tmpl")
        try Data(file.reveal().utf8).write(to: URL(filePath: "\(directory)/alertmanager.yml"))
        try Data(AlertmanagerFile.messages.utf8).write(to: URL(filePath: "\(directory)/words.tmpl"))
        let telegram = "\(Place.project)/Tests/Doubles/telegram/telegram"
        var running = try [phone, other, outside].map { try start(telegram, "127.0.0.1", "\($0)") }
        defer { for process in running { kill(process.processIdentifier, SIGKILL) } }
        let script = """
            mount --bind "$0/.build/tools/usr/share" /usr/share
            exec "$0/.build/tools/usr/bin/prometheus-alertmanager" --config.file="$1/alertmanager.yml" \
              --storage.path="$1/data" --cluster.listen-address= --web.listen-address=127.0.0.1:\(own)
            """
        running.append(try start("/usr/bin/unshare", "--mount", "sh", "-c", script, Place.project, directory))

        func alert(_ name: String, _ instance: String) async throws {
            let labels = #"{"alertname":"\#(name)","severity":"critical","instance":"\#(instance)"}"#
            _ = try await ask(
                own,
                "/api/v2/alerts",
                #"[{"labels":\#(labels),"annotations":{"summary":"\#(instance)"}}]"#
            )
        }
        for (count, status) in [429, 500, 403].enumerated() {
            _ = try await ask(phone, "/control/refuse?status=\(status)&count=2")
            try await alert("Test", "refused with \(status)")
            while try await !ask(phone, "/control").contains("refused with \(status)") {}
            #expect(try await ask(other, "/control/pings").split(separator: ",").count == count + 1)
        }
        _ = try await ask(phone, "/control/slow?held=yes")
        try await alert("Test", "taken slowly")
        while try await ask(other, "/control/pings").split(separator: ",").count < 4 {}
        #expect(try await !ask(phone, "/control").contains("taken slowly"))
        _ = try await ask(phone, "/control/slow?held=no")
        while try await !ask(phone, "/control").contains("taken slowly") {}
        // Prometheus says so when refusals go on: what watches the estate from outside must miss us then.
        try await alert("NotificationsFailing", "x")
        try await alert("Watchdog", "x")
        try await alert("Test", "the last")
        while try await !ask(phone, "/control").contains("the last") {}
        #expect(try await ask(outside, "/control/pings") == "[]")
    }
}

private enum Place {
    static let project = (0..<3).reduce(URL(filePath: #filePath)) { place, _ in place.deletingLastPathComponent() }.path
    static let alertmanager = "\(project)/.build/tools/usr/bin/prometheus-alertmanager"
}
