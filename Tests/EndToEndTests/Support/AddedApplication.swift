import FoundationEssentials
import Hosts
import Planning
import Testing

/// An application from `Tests/Applications` that a drill adds to the lab, and uses through its HTTPS route.
struct AddedApplication {
    let lab: TestLab
    /// The name of its directory and of its main service.
    let name: String
    /// Each run has its own stack, so that the data and update history of a failed run cannot affect it.
    let stack: String
    /// The host through which the client connects.
    var edge: String
    /// The client's variables that hold passwords.
    var passwords: [String: String] = [:]
    private let began = ContinuousClock.now

    init(_ name: String, in lab: TestLab) {
        self.lab = lab
        self.name = name
        stack = "\(name)\(Int.random(in: 1000...9999))"
        edge = lab.names[0]
    }

    var service: String { "\(stack)_\(name)" }
    var route: String { "\(stack).weather.example" }
    private var files: String { "\(UnderTest.project)/Tests/Applications/\(name)" }

    func note(_ text: String) {
        let elapsed: Duration = ContinuousClock.now - began
        RealKernel.note("\(stack) after \(elapsed.components.seconds) s: \(text)")
    }

    /// Runs a drill beside a backup server. Afterwards it removes the stack and its data, even if the drill has failed.
    func drill(_ body: (Vault) async throws -> Void) async throws {
        do {
            try await Vault.beside(lab) { vault in
                try await lab.restoring {
                    do { try await body(vault) } catch {
                        let logs = try? await lab.trivet("logs", stack, timeout: 30)
                        let words: String = logs?.words ?? ""
                        note("failed: \(error)\n\(words.suffix(6000))")
                        throw error
                    }
                }
            }
        } catch {
            try? await removeData()
            throw error
        }
        try await removeData()
        note("removed")
    }

    @discardableResult
    func add(_ options: String...) async throws -> CommandResult {
        let source = "/var/lib/trivet/lab/\(lab.name)/\(stack)"
        let template = try String(contentsOfFile: "\(files)/compose.yaml", encoding: .utf8)
        let compose: String = template.replacing("STACK", with: stack)
        try HostFile.write("\(source)/compose.yaml", Array(compose.utf8))
        defer { try? FileManager.default.removeItem(atPath: source) }
        let result = try await lab.run(["add", source, "--route", route, "--yes"] + options)
        try #require(result.succeeded, "\(result.words)")
        try lab.publish()
        note("added\n\(result.words)")
        return result
    }

    func variable(_ name: String) async throws -> String {
        try await lab.succeed("exec", service, "--", "printenv", name).lines.first ?? ""
    }

    func setUpBackups(to vault: Vault) async throws {
        let estate = try lab.read("trivet.yaml")
        try lab.write("trivet.yaml", estate + "\nbackup: { to: '\(vault.place)', drill: off }\n")
        try await lab.succeed("backup", "init", "--yes")
    }

    /// Runs steps of the application's client once, and returns their output.
    @discardableResult
    func perform(_ steps: String...) async throws -> String { try await runClient(steps) }

    /// Repeats steps that change nothing until they pass, because the application may still be starting.
    func check(_ steps: String...) async throws {
        try await eventually("\(route) passes \(steps)", within: .seconds(180), every: .seconds(2)) {
            _ = try await runClient(steps)
            return true
        }
    }

    private func runClient(_ steps: [String]) async throws -> String {
        var environment = passwords
        environment["SITE"] = "https://\(route)"
        environment["ADDRESS"] = try lab.host(edge).outside
        environment["CURL_CA_BUNDLE"] = try await lab.publicRoot()
        let result = try await Shell.run(Command("\(files)/client", steps, environment: environment, timeout: 400))
        guard result.succeeded else { throw NotInTime(description: "\(steps): \(result.errors)") }
        return result.output
    }

    private func removeData() async throws {
        let databases = try await lab.ask("SHOW DATABASES LIKE '\(stack)%'", on: edge).split(separator: "\n")
        for database in databases { try await lab.say("DROP DATABASE `\(database)`", on: edge) }
        if !databases.isEmpty { try await lab.trivet("db", "drop", "--user", stack, "--confirm", stack) }
        let volumes: [String] = try await lab.on(edge, "ls /srv/trivet/volumes").lines
        for volume in volumes where volume.hasPrefix(stack) {
            let result = try await lab.trivet("volume", "remove", volume, "--yes")
            if !result.succeeded { note("\(volume) stays: \(result.words)") }
        }
        try FileManager.default.removeItem(atPath: "\(lab.directory)/stacks/\(stack)")
    }
}
