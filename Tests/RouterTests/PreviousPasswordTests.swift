import NIOCore
import RouterProtocol
import Testing

@testable import Router

@Suite struct PreviousPasswordTests {
    /// The router and both members begin with the password `p`.
    private func withStage(_ body: (RouterStage, RouterStage.Client, [FakeMember]) async throws -> Void) async throws {
        let members = try await RouterStage.members(["a", "b"])
        for member in members { member.demand(password: "p") }
        let stage = try RouterStage(RouterStage.settings(members, host: "a"))
        try await stage.run { try await body(stage, stage.client(), members) }
        for member in members { await member.die() }
    }

    private func change(_ stage: RouterStage, to password: String, previous: [String]?) async throws {
        var settings = stage.config.rules.settings
        settings.users[0].password = password
        settings.users[0].previousPasswords = previous
        let rules = try LoadedRouterSettings(settings)
        for worker in stage.workers.all { try await worker.eventLoop.submit { worker.value.obey(rules) }.get() }
    }

    @Test(arguments: ["p", "new"])
    func `both passwords work before and after the members get the new one`(password: String) async throws {
        try await withStage { stage, _, members in
            try await change(stage, to: "new", previous: ["p"])
            for known in ["p", "new"] {
                members[0].demand(password: known)
                let rows = try await stage.client(as: "u", password: password).ask("SELECT 1")
                #expect(rows == [["a", "0"]])
            }
        }
    }

    @Test func `the old password is refused once it has left the settings`() async throws {
        try await withStage { stage, _, _ in
            try await change(stage, to: "new", previous: nil)
            let error = await #expect(throws: ErrorPacket.self) { try await stage.client(as: "u") }
            #expect(error?.code == 1045)
        }
    }

    @Test func `a member that knows neither password refuses the login`() async throws {
        try await withStage { stage, _, members in
            try await change(stage, to: "new", previous: ["p"])
            members[0].demand(password: "another")
            let error = await #expect(throws: ErrorPacket.self) { try await stage.client(as: "u") }
            #expect(error?.code == 1045)
        }
    }

    @Test func `a session from before the change moves to another member with the new password`() async throws {
        try await withStage { stage, client, members in
            try await change(stage, to: "new", previous: nil)
            members[1].demand(password: "new")
            await members[0].die()
            let rows = try await client.ask("SELECT 1")
            #expect(rows == [["b", "0"]])
        }
    }
}
