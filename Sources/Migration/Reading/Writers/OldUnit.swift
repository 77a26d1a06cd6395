import Escaping
import Estate

/// A systemd service or timer of the old server.
struct OldUnit {
    private let old: OldServer
    let name: String
    /// The values of each key in the unit's files, without those that an empty assignment has reset.
    private var settings: [String: [String]] = [:]

    private init(_ name: String, on old: OldServer) {
        self.old = old
        self.name = name
        let text = (old.found["unit"]?[name] ?? "").replacingBytes("\\\n", with: " ")
        for line in text.splitBytes(at: "\n") {
            guard let value = line.bytes(after: "=").map(CronLine.withoutBlanks) else { continue }
            let key = CronLine.withoutBlanks(line.bytes(before: "="))
            settings[key] = value.isEmpty ? [] : settings[key, default: []] + [value]
        }
    }

    /// Returns the command of each timer and running service, as the crontab line that would do the same.
    static func commands(of old: OldServer) -> [CronLine] {
        let units = (old.found["unit"] ?? [:]).keys.sorted().map { OldUnit($0, on: old) }
        let timers = units.filter { $0.name.hasByteSuffix(".timer") }
        let started = Set(timers.flatMap { $0.properties("Unit") })
        let scheduled: [CronLine] = timers.compactMap { timer in
            let service = units.first { timer.properties("Unit").contains($0.name) }
            var line = service?.command(as: .timer, at: timer.name)
            if line?.isConvertible == true { line?.schedule = TimerSchedule.text(of: timer.triggers) }
            return line
        }
        let services = units.filter { $0.name.hasByteSuffix(".service") && !started.contains($0.name) }
        return scheduled + services.compactMap { $0.command(as: .service, at: $0.name) }
    }

    private func properties(_ key: String) -> [String] {
        old.lines("unit-state", name).filter { $0.bytes(before: "=") == key }.compactMap { $0.bytes(after: "=") }
    }

    /// The timer's settings as systemd has normalised them, such as `OnCalendar=*-*-* 03:00:00`.
    private var triggers: [String] {
        (properties("TimersCalendar") + properties("TimersMonotonic")).compactMap {
            $0.bytes(after: "{ ")?.bytes(before: " ;")
        }
    }

    private func command(as origin: CronLine.Origin, at place: String) -> CronLine? {
        let steps = ["ExecStartPre", "ExecStart", "ExecStartPost"].flatMap { settings[$0] ?? [] }
        guard !steps.isEmpty else { return nil }
        let directory = settings["WorkingDirectory"]?.last?.trimmingBytePrefix("-")
        let entering: [String] = directory.map { [$0 == "~" ? "cd" : "cd \(Quote.shell($0))"] } ?? []
        let command = (entering + steps.map(Self.shellCommand)).joined(separator: " && ")
        var line = CronLine(origin, command: command, user: settings["User"]?.last ?? "root", at: place)
        line.variables = variables
        line.isPackaged = properties("Package").contains { !$0.isEmpty }
        let hasSpecifier = (steps + entering).contains { $0.replacingBytes("%%", with: "").containsBytes("%") }
        let hasStrayStep = origin == .service && settings["ExecStartPost"]?.isEmpty == false
        let lacksVariables = (settings["EnvironmentFile"] ?? []).contains {
            !$0.hasBytePrefix("-") && old.found["environment"]?[$0] == nil
        }
        line.isConvertible = !hasSpecifier && !hasStrayStep && !lacksVariables && settings["Type"]?.last != "forking"
        return line
    }

    /// Converts a value of `ExecStart`, whose quotes and variables work nearly as in a shell.
    private static func shellCommand(_ step: String) -> String {
        let prefixes = step.prefix { "-:+!".contains($0) }
        let command = String(step[prefixes.endIndex...]).replacingBytes("%%", with: "%").replacingBytes("$$", with: "$")
        return prefixes.contains("-") ? "{ \(command) || true; }" : command
    }

    private var variables: [String: String] {
        let inline = (settings["Environment"] ?? []).flatMap { ShellLine($0.replacingBytes("%%", with: "%")).words }
        let files = (settings["EnvironmentFile"] ?? []).map { $0.trimmingBytePrefix("-") }
        var variables: [String: String] = [:]
        for assignment in inline + files.flatMap({ old.lines("environment", $0) }) {
            let name = assignment.bytes(before: "=")
            if Names.isVariable(name) { variables[name] = assignment.bytes(after: "=").map(CronLine.unquoted) }
        }
        return variables
    }
}
