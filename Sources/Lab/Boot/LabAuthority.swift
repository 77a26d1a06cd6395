import FoundationEssentials
import Hosts
import Planning

extension Lab {
    /// The addresses to which the lab's DNS server resolves every name.
    package var visitedAddresses: [String] { members.map(\.outsideAddress) }
}

/// Replaces the public certificate authority in a lab. The ACME test server `pebble` issues the certificates, and
/// `dnsmasq` resolves every name to the lab's hosts for it. Both run on this machine until the lab is removed.
struct LabAuthority {
    let lab: Lab
    let paths: LabPaths

    /// The file in the lab's estate directory with the certificate that hosts trust when they connect to Pebble.
    static let rootFile = "lab-authority.pem"

    private var directory: String { paths.authority(lab.name) }
    private var resolver: String { "\(lab.network.machineOutside):8053" }

    /// Starts Pebble and dnsmasq, but only if the estate uses the lab's certificate authority.
    func start() async throws {
        let estate = "\(paths.estate(lab.name))/\(EstateSource.fileName)"
        guard let text = try? String(contentsOfFile: estate, encoding: .utf8), text.contains(lab.network.authority),
            running().isEmpty
        else { return }
        try Tools.checkAuthority()
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        if !FileManager.default.fileExists(atPath: "\(directory)/server.pem") { try await makeCertificate() }
        try FileManager.default.removeIfPresent("\(paths.estate(lab.name))/\(Self.rootFile)")
        try FileManager.default.copyItem(
            atPath: "\(directory)/server.pem",
            toPath: "\(paths.estate(lab.name))/\(Self.rootFile)"
        )
        try Data(settings.utf8).write(to: URL(filePath: "\(directory)/pebble.json"))
        var addresses = lab.visitedAddresses.map { "--address=/#/\($0)" }
        // The test of DNS-01 runs its own name server for this domain.
        addresses.append("--server=/delegated.weather.example/\(lab.network.machineOutside)")
        try await Processes.detach(
            ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--pid-file="]
                + ["--bind-interfaces", "--listen-address=\(lab.network.machineOutside)", "--port=8053"] + addresses,
            log: "\(directory)/dnsmasq.log"
        )
        try await Processes.detach(
            ["pebble", "-config", "\(directory)/pebble.json", "-dnsserver", resolver],
            log: "\(directory)/pebble.log",
            // Disable the delays and nonce errors that Pebble injects to test ACME clients.
            environment: ["PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"]
        )
    }

    func stop() throws { running().forEach(Processes.end) }

    private func running() -> [Int32] {
        Processes.running { words in
            words.contains("\(directory)/pebble.json")
                || words.first == "dnsmasq" && words.contains("--listen-address=\(lab.network.machineOutside)")
        }
    }

    private func makeCertificate() async throws {
        let request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        let content = [
            "-subj", "/CN=Authority of the lab \(lab.name)", "-days", "3650",
            "-addext", "subjectAltName=IP:\(lab.network.machineOutside)",
        ]
        let files = ["-keyout", "\(directory)/server.key", "-out", "\(directory)/server.pem"]
        try await Shell.check(Command("openssl", request + content + files))
    }

    private var settings: String {
        """
        { "pebble": {
            "listenAddress": "\(lab.network.machineOutside):14000",
            "managementListenAddress": "\(lab.network.machineOutside):15000",
            "certificate": "\(directory)/server.pem", "privateKey": "\(directory)/server.key",
            "httpPort": 80, "tlsPort": 443, "domainBlocklist": ["refused.example"] } }

        """
    }
}
