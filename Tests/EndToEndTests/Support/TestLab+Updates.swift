import FoundationEssentials
import Planning
import Systems
import Testing

extension TestLab {
    static let images = "registry.internal:5000"

    /// Builds an image on the first host, and pushes it.
    func push(_ image: String, from base: String, _ lines: String) async throws {
        let file = "FROM \(base)\n\(lines)\nLABEL org.opencontainers.image.revision=\(UUID().uuidString.prefix(8))\n"
        try await on(names[0], "docker build -q -t \(image) - && docker push -q \(image)", input: file).expect(0)
    }

    @discardableResult
    func update(of service: String, _ what: String, within seconds: Int = 120, _ isSo: @Sendable (UpdateStatus) -> Bool)
        async throws -> UpdateStatus
    {
        var unit: UpdateStatus?
        try await eventually("\(service) \(what)", within: .seconds(seconds), every: .seconds(1)) {
            let result = try await trivet("update", service, "--format", "json")
            unit = try StatusCoding.decoder().decode([UpdateStatus].self, from: Data(result.output.utf8)).first
            return unit.map(isSo) ?? false
        } orSaying: {
            (try? await trivet("update").words) ?? ""
        }
        return try #require(unit)
    }

    /// A version of a small shop: its page says the version, after the lines of PHP.
    ///
    /// - Parameters:
    ///   - migration: PHP that its job runs.
    ///   - start: what stands before its server's command.
    func pushShop(
        _ version: String,
        to image: String = "\(images)/shop:1",
        page: String = "",
        migration: String = "",
        start: String = ""
    ) async throws {
        let login =
            "function sql($q) { return (new mysqli('10.77.255.1', 'shop', getenv('PASSWORD'), 'shop'))->query($q); }"
        let files = [
            ("page", "if ($_SERVER['REQUEST_URI'] == '/healthz') exit; \(page) echo '\(version)';"),
            ("migrate", migration),
        ]
        .map { "echo \(Data("<?php \(login) \($1)".utf8).base64EncodedString()) | base64 -d > /\($0).php" }
        let lines =
            "RUN \(files.joined(separator: "; "))\nSTOPSIGNAL SIGKILL\nCMD exec \(start) php -d display_errors=0 -S 0.0.0.0:80 /page.php"
        try await push(image, from: "\(Self.images)/weather/blog:1", lines)
    }

    func shop() async throws -> String { try await ask("shop.example", edge: names[0]).body.filter { !$0.isNewline } }
}
