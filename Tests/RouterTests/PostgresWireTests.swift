import FoundationEssentials
import NIOCore
import Testing

@testable import Router

@Suite struct PostgresWireTests {
    private static func message(_ kind: Unicode.Scalar, _ body: String) -> [UInt8] {
        Array(PostgresMessage(kind: UInt8(ascii: kind), body: ByteBuffer(string: body)).bytes.readableBytesView)
    }

    private static let ready = message("Z", "I")
    private static let done = message("C", "COMMIT\0") + ready

    /// The example of RFC 7677.
    @Test func `a login follows the standard's example`() throws {
        let salt = Array(try #require(Data(base64Encoded: "W22ZaJ0SNY7soEsUEjb6gQ==")))
        let first = ByteBuffer(string: "SCRAM-SHA-256\0\0\0\0 n,,n=user,r=rOprNGfwEbeRWgbNEkqO")
        let exchange = try ScramExchange(first, salt: salt, ownNonce: "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0")
        let final = ByteBuffer(
            string:
                "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="
        )
        let (right, wrong) = (ScramKeys(password: "pencil", salt: salt), ScramKeys(password: "pen", salt: salt))
        #expect(
            exchange.signature(for: final, among: [wrong, right]) == "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="
        )
        #expect(exchange.signature(for: final, among: [wrong]) == nil)
    }

    @Test func `a startup packet that names a second user is refused`() {
        let packets = [
            StartupPacket.loginBytes(["user": "forum", "user": "wiki"]),
            StartupPacket.loginBytes(["user": "forum", "": "", "user": "wiki"]),
            StartupPacket.loginBytes(["database": "forum"]),
        ]
        for var packet in packets {
            #expect(throws: PostgresRefusal.malformed) { try StartupPacket.read(from: &packet) }
        }
    }

    @Test(arguments: [1, 7, 100, 5000])
    func `the warning of a cancelled commit puts its response in doubt, however the bytes arrive`(pieceLength: Int) {
        let context = String(repeating: "PL/pgSQL function f() line 1\n", count: 40)
        let warning = Self.message("N", "SWARNING\0W\(context)\0Fsyncrep.c\0RSyncRepWaitForLSN\0\0")
        var commits = CommitGuard()
        func doubts(_ bytes: [UInt8]) -> [Bool] {
            stride(from: 0, to: bytes.count, by: pieceLength).map {
                commits.readFromServer(ByteBuffer(bytes: bytes[$0...].prefix(pieceLength)))
            }
        }
        #expect(!doubts(Self.ready + Self.message("D", "\0RSyncRepWaitForLSN\0\0") + Self.done).contains(true))
        #expect(doubts(warning).last == true)
        #expect(!doubts(Self.done).contains(false))
        #expect(!doubts(Self.done).contains(true))
    }

    @Test func `a cancel puts every request in doubt that it can have hit`() {
        var commits = CommitGuard()
        _ = commits.readFromServer(ByteBuffer(bytes: Self.message("K", "12345678") + Self.ready))
        #expect(commits.key == Array("12345678".utf8) && commits.isIdle)
        commits.readFromClient(
            ByteBuffer(bytes: Self.message("Q", "COMMIT\0") + Self.message("S", "") + Self.message("E", "\0"))
        )
        commits.beginCancel()
        commits.endCancel()
        let doubts = (1...4).map { _ in commits.readFromServer(ByteBuffer(bytes: Self.done)) }
        #expect(doubts == [true, true, true, false])
    }

    /// Each word is a side and the kinds of its messages. The exchanges are those of PostgreSQL 15.
    @Test(arguments: [
        ">PBES <12G >dd >c >S <CZ", ">PBES <12G >f >S <EZ", ">PBES <12G >d <E >S <Z", ">PBESdcS <12GEZZ",
        ">Q <G >dc <CZ", ">PBEH <12G >dc <C >S <Z",
    ])
    func `a session is busy during a copy from the client, and idle after it`(exchange: String) {
        var commits = CommitGuard()
        _ = commits.readFromServer(ByteBuffer(bytes: Self.ready))
        // A second round shows that the first has left no wrong count.
        for _ in 1...2 {
            for word in exchange.split(separator: " ") {
                let kinds = word.unicodeScalars.dropFirst()
                let bytes: [UInt8] = kinds.flatMap { Self.message($0, "I") }
                if word.first == ">" {
                    commits.readFromClient(ByteBuffer(bytes: bytes))
                } else {
                    _ = commits.readFromServer(ByteBuffer(bytes: bytes))
                }
                let isIdle = commits.isIdle
                #expect(isIdle == (word.last == "Z"), "after \(word)")
            }
        }
    }

    @Test func `a primary with a successor gets no sessions, even while the successor does not respond`() {
        var choice = PrimaryChoice()
        choice.note("kestrel", timeline: 3)
        choice.note("merlin", timeline: 4)
        #expect(choice.primary?.member == "merlin")
        choice.note("merlin", timeline: nil)
        choice.note("kestrel", timeline: 3)
        #expect(choice.primary == nil)
        choice.note("kestrel", timeline: nil)
        choice.note("kestrel", timeline: 5)
        #expect(choice.primary == PrimaryChoice.Primary(member: "kestrel", timeline: 5))
    }
}
