import AgentAPI
import Foundation
import Testing

@testable import Agent

struct WildcardCertificateTests {
    let entry = CertificateTests.entry(Self.chain, key: Self.key, name: "*.weather.example")

    @Test func `a wildcard is stored under Caddy's spelling of its name`() throws {
        try CertificateTests.withStore { store, _ in
            try store.write(entry)
            #expect(store.all().map(\.name) == ["*.weather.example"])
            #expect(store.entry("wildcard_.weather.example")?.chain == entry.chain)
        }
    }

    @Test func `a wildcard from a trusted authority is trusted`() async throws {
        let file = "/tmp/trivet-authority-\(UUID().uuidString).pem"
        try Self.authority.write(toFile: file, atomically: true, encoding: .utf8)
        defer { try? FileManager.default.removeItem(atPath: file) }
        #expect(await CertificateAuthorities(files: [file]).rank(entry)?.isTrusted == true)
    }

    static let authority = """
        -----BEGIN CERTIFICATE-----
        MIIBIjCByqADAgECAgFhMAoGCCqGSM49BAMCMBAxDjAMBgNVBAMMBVRlc3RzMCAX
        DTIwMDEwMTAwMDAwMFoYDzIwOTkwMTAxMDAwMDAwWjAQMQ4wDAYDVQQDDAVUZXN0
        czBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFEt1Oeq2NO9o3MxuHMCuRNS/sLG
        8v3bSlgVvkHB2rsjWF9Qhg6WpMP1t78zz3SeQmz5YCNBUmdwy1uEm140LoyjEzAR
        MA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDRwAwRAIgJzU6OeyOm0PseJxG
        lRdM3KiOv+QLqELJBpS8mg4WnTICIA9FFtiEgZrJuJzpFLJR2m1v8tT4dbPxbHhl
        fzuGO7mA
        -----END CERTIFICATE-----
        """
    static let chain = """
        -----BEGIN CERTIFICATE-----
        MIIBMzCB2qADAgECAgF3MAoGCCqGSM49BAMCMBAxDjAMBgNVBAMMBVRlc3RzMCAX
        DTIwMDEwMTAwMDAwMFoYDzIwOTkwMTAxMDAwMDAwWjATMREwDwYDVQQDDAhXaWxk
        Y2FyZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGp6SLp8P469d1oc+Gm1ltjJ
        zyBjKIzFHA7kCUSbhV+AGj1op1oCQtgvzujc9YXQjALeXzvYL3/5cNaaObsn22ij
        IDAeMBwGA1UdEQQVMBOCESoud2VhdGhlci5leGFtcGxlMAoGCCqGSM49BAMCA0gA
        MEUCIQCfWDBI36ZTV5zgNKS0TfG4xASwFQSvaIlD9ae4QxAjegIgLs8rFgPk4Zvv
        rCsARj9h8g7N7H2C16gIe5rgTuay/YA=
        -----END CERTIFICATE-----
        """
    /// A sample key in the format that lego writes.
    static let key = """
        -----BEGIN EC PRIVATE KEY-----
        MHcCAQEEIEHkyxJlPqshYUgttdUkDuzCbJPDme07Acx/febdtePVoAoGCCqGSM49
        AwEHoUQDQgAEanpIunw/jr13Whz4abWW2MnPIGMojMUcDuQJRJuFX4AaPWinWgJC
        2C/O6Nz1hdCMAt5fO9gvf/lw1po5uyfbaA==
        -----END EC PRIVATE KEY-----
        """
}
