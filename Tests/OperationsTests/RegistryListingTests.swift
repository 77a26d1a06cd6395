import Estate
import Planning
import Systems
import Testing

@Suite struct RegistryListingTests {
    @Test func `the listing reads every page of the catalog`() async throws {
        let first: [String] = (1...1000).map { "site/\($0)" }
        var asked = ""
        _ = try await RegistryListing.images(in: OwnRegistry()) { command in
            asked = command.input ?? ""
            let page: [String] = asked.contains("last=site/1000") ? ["zone"] : first
            return CommandResult(status: 0, output: "{\"repositories\": \(page)}\u{1e}200 \u{1e}")
        }
        for name in ["site/1", "site", "zone"] { #expect(asked.contains("/v2/\(name)/tags/list")) }
    }
}
