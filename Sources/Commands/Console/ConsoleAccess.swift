import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Who may open the console that hosts serve.
struct ConsoleAccess {
    let workspace: Workspace

    func perform(_ command: ConsoleCommand) async throws {
        guard try workspace.estate().consoleName != nil else {
            throw Failure(
                .invalid,
                "the hosts of this estate serve no console",
                next: "write `console: { name: console.weather.example }` in \(workspace.file), then `trivet apply`"
            )
        }
        if let person = command.add {
            let role: ConsolePeople.Role = command.view ? .view : .operate
            let body = try JSONEncoder().encode(["person": person, "role": role.rawValue])
            let link = try await ask("POST", "/v1/console/invitations", String(decoding: body, as: UTF8.self))
            print(link)
            Terminal.say("open it on \(person)'s device, once, within 15 minutes")
            let code = Command("qrencode", ["--type=UTF8", "--output=-"], input: link)
            if Terminal.isInteractive, let picture = try? await Shell.run(code), picture.succeeded {
                print(picture.output)
            }
        } else if let person = command.remove {
            let isKnown = try await known().contains { $0.person == person }
            _ = try await ask("POST", "/v1/console/people/\(Escape.url(person))/remove")
            // Links are known by their seal alone: there may have been one.
            Terminal.say(
                isKnown
                    ? "no device of \(person)'s gets in any more, and no link that was not used yet"
                    : "no device of \(person)'s was known; a link that was not used yet lets nobody in any more"
            )
        } else {
            try Listing.print(try await known(), as: .text)
        }
    }

    private func known() async throws -> [KnownDevice] {
        let people = try StatusCoding.decoder().decode(
            ConsolePeople.self,
            from: Data(try await ask("GET", "/v1/console/people").utf8)
        )
        return people.devices.values.filter { !$0.isRemoved }.sorted { ($0.person, $0.added) < ($1.person, $1.added) }
            .map {
                KnownDevice(person: $0.person, role: $0.role, since: Date(timeIntervalSince1970: Double($0.added)))
            }
    }

    private func ask(_ method: String, _ path: String, _ body: String? = nil) async throws -> String {
        try await Sessions.withAny(try workspace.estate().hosts, connector: workspace.connector, fallback: false) {
            try await $0.agent(AgentRequest(method, path, body: body), within: 15)
        }
    }
}

private struct KnownDevice: Listable {
    static let columns = ["PERSON", "MAY", "SINCE"]
    var person: String
    var role: ConsolePeople.Role
    var since: Date
    var cells: [String] { [person, role.rawValue, since.ISO8601Format()] }
}
