import FoundationEssentials
import Hosts
import Operations
import Planning

/// Talks with the operator on standard error and standard input.
struct TerminalDialogue: Dialogue {
    var assumeYes = false

    var operatorName: String {
        let environment = ProcessInfo.processInfo.environment
        let user = environment["SUDO_USER"] ?? environment["USER"] ?? environment["LOGNAME"] ?? "root"
        let machine = HostFile.text("/proc/sys/kernel/hostname")?.split(whereSeparator: \.isWhitespace).first ?? "?"
        return "\(user)@\(machine)"
    }

    var isInteractive: Bool { Terminal.isInteractive }

    func say(_ text: String) { Terminal.say(text) }
    func ask(_ question: String) -> String { Terminal.ask(question) }
    func confirm(_ question: String) -> Bool { Terminal.confirm(question) }
    func text(of plan: Plan, full: Bool) -> String { PlanText.render(plan, full: full) }
    func makeProgressLine() -> any ProgressLine { LiveLine() }
    func catchInterrupts(isWatching: Bool) -> any Interruption { Interrupts(isWatching: isWatching) }

    func output(_ line: String) {
        // Erase the notice of `whileBusy`, which may be on the same terminal.
        Terminal.write("")
        print(line)
    }

    func whileBusy<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await Terminal.whileBusy(body)
    }

    func showProgress(on hosts: [String], _ body: (@escaping ProgressSink) async -> [Failure]) async -> [Failure] {
        let view = ProgressView(hosts: hosts)
        return await withTaskGroup(of: Void.self) { group in
            group.addTask { await view.tick() }
            let failures = await body { await view.show($0) }
            group.cancelAll()
            await view.finish()
            return failures
        }
    }
}
