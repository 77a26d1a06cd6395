import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import Operations
import Planning
import Systems
import Workspace

/// Invites, lists and removes the users of the web console that the hosts serve.
struct ConsoleAccess {
    let agents: EstateClient

    private var workspace: Workspace { agents.workspace }

    func perform(_ command: ConsoleCommand) async throws {
        guard try workspace.estate().consoleName != nil else {
            throw Failure(
                .invalid,
                "the console is not enabled on the hosts of this estate",
                next: "add `console: { name: console.weather.example }` to \(workspace.file), then run `trivet apply`"
            )
        }
        if let person = command.add, !command.stacks.isEmpty {
            try await invite(person, to: command.stacks, isReadOnly: command.view)
        } else if let person = command.add {
            let role: ConsoleUsers.Role = command.guest ? .guest : (command.view ? .view : .operate)
            if command.guest { try await refuseConsoleUser(person) }
            let link = try await agents.send(ConsoleAPI.invite, ConsoleInvitation(person: person, role: role))
            await show(link, for: person)
        } else if let person = command.remove {
            let isKnown = try await ConsoleUsersClient(agents.context).revoke(person)
            // Invitation links are signed and not stored, so an unknown person may still have had one.
            Terminal.say(
                isKnown
                    ? "revoked all devices and unused invitation links of \(person)"
                    : "\(person) had no registered devices; any unused invitation links are revoked"
            )
        } else {
            try Listing.print(try await known(), as: .text)
        }
    }

    private func invite(_ person: String, to stacks: [String], isReadOnly: Bool) async throws {
        let result = try await ConsoleUsersClient(agents.context).invite(person, to: stacks, isReadOnly: isReadOnly)
        await show(result.link, for: person)
        guard result.unconfirmed.isEmpty else {
            throw Failure(
                .failed,
                "\(result.unconfirmed.joined(separator: ", ")) may still apply the earlier limit of \(person)",
                next: "check `trivet status`, then run the same command again"
            )
        }
        let names: String = Set(stacks).sorted().joined(separator: ", ")
        Terminal.say("\(person) can \(isReadOnly ? "view" : "operate") only \(names), on all devices")
    }

    private func show(_ link: String, for person: String) async {
        print(link)
        Terminal.say("open this link on \(person)'s device within 15 minutes; it works only once")
        let code = Command("qrencode", ["--type=UTF8", "--output=-"], input: link)
        if Terminal.isInteractive, let picture = try? await Shell.run(code), picture.succeeded {
            print(picture.output)
        }
    }

    /// Refuses to make a guest of somebody whose other devices would still open the console.
    private func refuseConsoleUser(_ person: String) async throws {
        guard try await known().contains(where: { $0.person == person && $0.role != .guest }) else { return }
        throw Failure(
            .invalid,
            "\(person) already has a device that opens the console, and can use it for routes too",
            next: "to make \(person) a guest, first run `trivet console --remove \(person)`"
        )
    }

    private func known() async throws -> [KnownDevice] {
        let people = try await ConsoleUsersClient(agents.context).users()
        var services: [ServiceStatus]?
        if people.limits != nil { services = try? await agents.get(SwarmAPI.services) }
        let devices: [ConsoleUsers.Device] = people.allDevices.filter { !$0.isRemoved }
        return devices.sorted { ($0.person, $0.added) < ($1.person, $1.added) }.map { device -> KnownDevice in
            let limit: StackLimit? = people.limit(of: device)
            return KnownDevice(
                person: device.person,
                role: limit?.role ?? device.role,
                since: Date(timeIntervalSince1970: Double(device.added)),
                stacks: limit?.summary(among: services) ?? (device.role == .guest ? "none" : "all")
            )
        }
    }
}

private struct KnownDevice: Listable {
    static let columns = ["PERSON", "ROLE", "SINCE", "STACKS"]
    var person: String
    var role: ConsoleUsers.Role
    var since: Date
    var stacks: String
    var cells: [String] { [person, role.rawValue, since.ISO8601Format(), stacks] }
}
