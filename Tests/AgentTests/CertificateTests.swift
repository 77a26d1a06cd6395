import AgentAPI
import Foundation
import Testing

@testable import Agent
@testable import Systems

struct CertificateTests {
    @Test func `the latest ACME error is reported for each name`() {
        let lines = [
            #"{"level":"error","ts":1,"logger":"tls.obtain","msg":"will retry","error":"[weather.example] Obtain: old"}"#,
            "no JSON",
            #"{"level":"error","ts":2,"logger":"tls.obtain","msg":"will retry","error":"[weather.example] Obtain: new  words"}"#,
            #"{"level":"warn","ts":3,"error":"no OCSP stapling for [weather.example]: no OCSP server"}"#,
            #"{"level":"error","ts":3,"error":"[weather.example] Obtain: context canceled"}"#,
            #"{"level":"error","ts":4,"error":"[forum.example] Obtain: other"}"#,
        ]
        #expect(
            CertificateErrorLog.read(lines, ["weather.example", "blog.example"]) == [
                "weather.example": .init(words: "Obtain: new words")
            ]
        )
    }

    @Test func `a failed challenge is reported with the authority's error instead of Caddy's`() {
        let lines = [
            #"{"level":"error","msg":"challenge failed","identifier":"weather.example","problem_type":"urn:ietf:params:acme:error:dns","error":"DNS problem: NXDOMAIN looking up A for weather.example"}"#,
            #"{"level":"error","msg":"validating authorization","identifier":"weather.example","error":"authorization failed: HTTP 400"}"#,
            #"{"level":"error","msg":"could not get certificate from issuer","identifier":"weather.example","error":"[weather.example] solving challenges: no solvers available"}"#,
            #"{"level":"error","msg":"will retry","error":"[weather.example] Obtain: [weather.example] solving challenges: no solvers available"}"#,
        ]
        let words = "DNS problem: NXDOMAIN looking up A for weather.example"
        #expect(
            CertificateErrorLog.read(lines, ["weather.example"]) == [
                "weather.example": .init(words: words, isChallengeFailure: true)
            ]
        )
        let later = #"{"level":"error","msg":"will retry","error":"[weather.example] Obtain: too many orders"}"#
        #expect(
            CertificateErrorLog.read(lines + [later], ["weather.example"]) == [
                "weather.example": .init(words: "Obtain: too many orders")
            ]
        )
    }

    @Test(arguments: ["", "..", "../weather.example", "a/b", ".hidden", "A.example", "a b"])
    func `the certificate store rejects invalid names and path traversal`(name: String) {
        let files = CertificateFiles(root: "/etc", acme: .init(email: "", directory: "https://ca.example"))
        #expect(files.entry(name) == nil)
    }

    static func entry(_ chain: String, key: String = CertificateSamples.key, name: String = "weather.example")
        -> SharedCertificate
    {
        SharedCertificate(name: name, chain: chain, key: key, origin: "{}", until: 0)
    }

    static let acme = IngressSettings.ACME(email: "", directory: "https://ca.example/dir")

    /// A home like Caddy's, which is nobody's where root runs the tests.
    static func withStore(_ body: (CertificateFiles, String) throws -> Void) throws {
        let home = "/tmp/trivet-caddy-\(UUID().uuidString.prefix(8))"
        let files = FileManager.default
        try files.createDirectory(atPath: home, withIntermediateDirectories: false)
        defer { try? files.removeItem(atPath: home) }
        if getuid() == 0 { #expect(unsafe chown(home, 65534, 65534) == 0) }
        try body(CertificateFiles(root: "\(home)/trivet", acme: acme), home)
    }

    @Test func `a certificate is stored with Caddy's layout and permissions, and can be read back`() throws {
        try Self.withStore { store, home in
            try store.write(Self.entry(CertificateSamples.signed))
            #expect(store.all().map(\.name) == ["weather.example"])
            #expect(store.entry("weather.example")?.until == 4_096_228_255)
            let owner = try FileManager.default.attributesOfItem(atPath: home)[.ownerAccountID] as? Int
            let place = "\(store.root)/weather.example"
            for (path, mode) in [("\(home)/trivet", 0o700), (place, 0o700), ("\(place)/weather.example.key", 0o600)] {
                let facts = try FileManager.default.attributesOfItem(atPath: path)
                #expect(facts[.posixPermissions] as? Int == mode)
                #expect(facts[.ownerAccountID] as? Int == owner)
            }
        }
    }

    @Test func `a stored certificate is checked again when its key or chain changes`() throws {
        try Self.withStore { store, _ in
            for damaged in [Self.entry(CertificateSamples.signed, key: "damaged"), Self.entry("damaged")] {
                try store.write(Self.entry(CertificateSamples.signed))
                #expect(store.all().count == 1)
                try store.write(damaged)
                #expect(store.all().isEmpty)
            }
        }
    }

    /// Root would reach it; Caddy's user does not, and neither does its owner by this mode.
    @Test func `a link in Caddy's directory leads to no other directory`() throws {
        try Self.withStore { store, home in
            let other = "\(home)-other"
            let files = FileManager.default
            try files.createDirectory(
                atPath: other,
                withIntermediateDirectories: false,
                attributes: [.posixPermissions: 0o500]
            )
            defer { try? files.removeItem(atPath: other) }
            try files.createDirectory(atPath: store.root, withIntermediateDirectories: true)
            try files.createSymbolicLink(atPath: "\(store.root)/weather.example", withDestinationPath: other)
            let before = try files.attributesOfItem(atPath: other)
            #expect(throws: (any Error).self) { try store.write(Self.entry(CertificateSamples.signed)) }
            let after = try files.attributesOfItem(atPath: other)
            #expect(after[.ownerAccountID] as? Int == before[.ownerAccountID] as? Int)
            #expect(after[.posixPermissions] as? Int == 0o500)
            #expect(try files.contentsOfDirectory(atPath: other).isEmpty)
        }
    }

    /// Caddy would refuse its whole configuration for the second.
    @Test func `a certificate counts only for its own name and with its own key`() async {
        let authorities = CertificateAuthorities(files: [])
        #expect(await authorities.rank(Self.entry(CertificateSamples.signed)) != nil)
        #expect(await authorities.rank(Self.entry(CertificateSamples.signed, key: CertificateSamples.otherKey)) == nil)
        #expect(await authorities.rank(Self.entry(CertificateSamples.signed, name: "forum.example")) == nil)
        #expect(await authorities.rank(Self.entry("nothing")) == nil)
    }

    @Test func `a certificate is trusted when a trusted authority signed it`() async throws {
        let file = "/tmp/trivet-authority-\(UUID().uuidString.prefix(8)).pem"
        try CertificateSamples.authority.write(toFile: file, atomically: true, encoding: .utf8)
        defer { try? FileManager.default.removeItem(atPath: file) }
        let authorities = CertificateAuthorities(files: ["/no/such/file", file])
        #expect(await authorities.rank(Self.entry(CertificateSamples.signed))?.isTrusted == true)
        #expect(await authorities.rank(Self.entry(CertificateSamples.selfSigned))?.isTrusted == false)
    }

    static let day = 86400
    static let good = CertificateRank(until: 60 * day, isTrusted: true)
    static let renewed = CertificateRank(until: 90 * day, isTrusted: true)
    static let ofTest = CertificateRank(until: 90 * day, isTrusted: false)
    static let forever = CertificateRank(until: 26000 * day, isTrusted: false)

    @Test(
        arguments: [(good, nil), (renewed, good), (good, ofTest), (good, forever)]
            as [(CertificateRank, CertificateRank?)]
    )
    func `a trusted certificate is taken over from any host`(offered: CertificateRank, own: CertificateRank?) {
        #expect(offered.replaces(own, isOrdered: false, isPublic: true, now: 0))
    }

    @Test(
        arguments: [(forever, nil), (forever, good), (ofTest, good), (good, renewed)]
            as [(CertificateRank, CertificateRank?)]
    )
    func `a self-signed or older certificate is not accepted from another host`(
        offered: CertificateRank,
        own: CertificateRank?
    ) {
        #expect(!offered.replaces(own, isOrdered: false, isPublic: true, now: 0))
        #expect(!offered.replaces(own, isOrdered: true, isPublic: true, now: 0))
    }

    @Test func `a test authority's certificate is accepted only from the ordering host`() {
        #expect(Self.ofTest.replaces(nil, isOrdered: true, isPublic: true, now: 0))
        #expect(Self.ofTest.replaces(Self.forever, isOrdered: true, isPublic: true, now: 0))
        #expect(!Self.ofTest.replaces(nil, isOrdered: false, isPublic: true, now: 0))
        // The estate's own authority may sign for years.
        #expect(Self.forever.replaces(nil, isOrdered: true, isPublic: false, now: 0))
    }
}
