import Engines
import Foundation
import FoundationNetworking
import Synchronization
import Testing

/// Cloudflare as a program of its own, which refuses what the real one refuses.
final class CloudflareDouble: Sendable {
    static let account = "699d98642c564d2e855e9661899b7252"
    private static let places = Mutex(0)
    private let process = Mutex<Process?>(nil)
    private let directory: URL
    let address: String

    /// - Parameter options: of `Tests/Doubles/cloudflare/cloudflare`.
    init(_ options: [String] = []) throws {
        let number = Self.places.withLock { number in
            number += 1
            return number
        }
        let host = "127.0.\(90 + number / 200).\(number % 200 + 1)"
        directory = FileManager.default.temporaryDirectory.appending(path: "trivet-cloudflare-\(UUID().uuidString)")
        let script = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .appending(path: "Doubles/cloudflare/cloudflare")
        let process = Process()
        process.executableURL = script
        process.arguments =
            [directory.path, "--address", host, "--edge-port", "8443", "--max-per-page", "2"] + options
        process.environment = ProcessInfo.processInfo.environment.merging(["PYTHONDONTWRITEBYTECODE": "1"]) { $1 }
        let output = Pipe()
        process.standardOutput = output
        try process.run()
        address = "http://\(host):8080"
        // It says so once it listens, and ends where it cannot.
        guard !output.fileHandleForReading.availableData.isEmpty else { throw CocoaError(.executableLoad) }
        self.process.withLock { $0 = process }
    }

    func stop() {
        process.withLock { $0?.terminate() }
        try? FileManager.default.removeItem(at: directory)
    }

    func client(token: String = "test-token", waits: Bool = true) -> Cloudflare.Client {
        Cloudflare.Client(account: Self.account, token: token, address: address, deadline: .seconds(10)) { _ in waits }
    }

    struct Control: Decodable {
        struct Write: Decodable { var method: String }
        struct State: Decodable {
            struct Record: Decodable {
                var name: String
                var content: String
            }
            struct Tunnel: Decodable {
                var name: String
                var deleted_at: String?
            }
            var records: [Record]
            var tunnels: [Tunnel]
        }
        var state: State
        var writes: [Write]
    }

    /// - Parameter body: what is to be so from now on, as JSON.
    @discardableResult
    func control(_ body: String = "{}") async throws -> Control {
        var request = URLRequest(url: try #require(URL(string: "\(address)/control")))
        request.httpMethod = "POST"
        request.httpBody = Data(body.utf8)
        let (data, _) = try await URLSession.shared.data(for: request)
        return try JSONDecoder().decode(Control.self, from: data)
    }
}
