@testable import Estate
import Planning
import Systems
import Testing

@testable import Operations

struct PostgresMoveTests {
    private static func request(back: Bool) -> PostgresMoveRequest {
        PostgresMoveRequest(service: "wiki_db", database: nil, containerDatabase: nil, isBack: back)
    }

    private func needsCopy(back: Bool, pending: PendingSwap.MoveDirection?, service: Bool, data: Bool) -> Bool? {
        let progress = PostgresMoveRequest.Progress(pending: pending, hasService: service, estateHasData: data)
        return try? Self.request(back: back).needsCopy(of: "wiki", after: progress)
    }

    @Test func `an interrupted move copies again for as long as its source exists`() {
        #expect(needsCopy(back: false, pending: .toEstate, service: true, data: true) == true)
        #expect(needsCopy(back: false, pending: .toEstate, service: false, data: true) == false)
        #expect(needsCopy(back: true, pending: .back, service: true, data: true) == true)
        #expect(needsCopy(back: true, pending: .back, service: true, data: false) == false)
    }

    @Test func `a move that is turned around never copies from a database that the application has not used`() {
        #expect(needsCopy(back: true, pending: .toEstate, service: true, data: true) == false)
        #expect(needsCopy(back: false, pending: .back, service: true, data: true) == false)
        #expect(needsCopy(back: true, pending: .toEstate, service: false, data: true) == true)
        #expect(needsCopy(back: false, pending: .back, service: true, data: false) == true)
    }

    @Test func `a finished move is not repeated, and no stack starts on an empty database`() {
        #expect(needsCopy(back: false, pending: nil, service: false, data: true) == nil)
        #expect(needsCopy(back: true, pending: nil, service: true, data: false) == nil)
        #expect(needsCopy(back: false, pending: .toEstate, service: false, data: false) == nil)
    }

    @Test func `a stack that cannot be stopped as a whole is refused`() throws {
        let (server, web) = (
            ServiceChange.Service(name: "wiki_db", replicas: 1), ServiceChange.Service(name: "wiki_web", replicas: 2)
        )
        let request = Self.request(back: false)
        #expect(try request.clients(among: [server, web]) == ["wiki_web"])
        #expect(throws: Failure.self) { try request.clients(among: [server]) }
        #expect(throws: Failure.self) {
            try request.clients(among: [server, web, .init(name: "wiki_cron", replicas: nil)])
        }
    }

    @Test func `the way back names the same database of the container`() {
        let request = PostgresMoveRequest(service: "wiki_db", database: nil, containerDatabase: "live", isBack: false)
        #expect(request.reversed.command(for: "wiki") == "trivet db move wiki_db wiki --name live --back")
    }

    @Test func `the stack's files must already describe the state after the move`() throws {
        var estate = Estate(name: "tern", hosts: [Host(name: "kestrel", ssh: .local, address: "127.0.0.1")])
        let owner = PostgresSpec.User(name: "wiki", password: SecretReference("wiki-db"))
        estate.postgres = PostgresSpec(members: 1, databases: [.init(name: "wiki", owner: owner)])
        let server = Stack.Service(name: "db", image: "postgres", replicas: 1, configuration: "")
        let before = Stack(name: "wiki", text: "PGHOST: db", services: [server])
        let after = Stack(name: "wiki", text: "PGHOST: 10.77.255.1")
        #expect(try Self.request(back: false).database(of: after, in: estate) == "wiki")
        #expect(try Self.request(back: true).database(of: before, in: estate) == "wiki")
        let early = #expect(throws: Failures.self) { try Self.request(back: false).database(of: before, in: estate) }
        #expect(early?.all.map(\.kind) == [.invalid, .invalid])
        #expect(throws: Failures.self) { try Self.request(back: true).database(of: after, in: estate) }
    }
}
