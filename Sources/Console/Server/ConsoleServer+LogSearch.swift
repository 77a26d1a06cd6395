import AgentAPI
import Escaping
import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Platform
import Systems

extension ConsoleServer {
    private struct SearchForm: Decodable {
        var grep: String?
        var name: String?
        var since: String?
    }

    func showLogSearch(to request: Request) async throws -> Response {
        // Check the login before the search runs.
        guard login.isOwn(request.head.authority) else { return Self.refusal }
        guard try await login.visitor(request) != nil else { return await login.loginResponse(request) }
        let form = try? URLEncodedFormDecoder().decode(SearchForm.self, from: request.uri.query ?? "")
        var page = LogSearchPage(pattern: form?.grep ?? "", name: form?.name ?? "")
        if let period = form?.since, LogSearchPage.periods.contains(period) { page.period = period }
        let asked: LogSearchPage = page
        return try await show(asked, to: request) { html in searchResponse(html, of: asked) }
    }

    /// Sends the page up to its matches at once, and the rest when the search has ended.
    ///
    /// A search has no time limit. The line feeds in between keep proxies from giving up, and the search is stopped
    /// when one cannot be written because the browser has left.
    private func searchResponse(_ html: HTML, of page: LogSearchPage) -> Response {
        var response: Response = Self.page(html)
        let parts: [String] = html.text.splitBytes(at: LogSearchPage.placeholder.text, maxSplits: 1, keepingEmpty: true)
        guard parts.count == 2 else { return response }
        response.body = ResponseBody { writer in
            let (pieces, output) = AsyncStream.makeStream(of: String.self)
            output.yield(parts[0])
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    var finished: LogSearchPage = page
                    finished.result = await searchLogs(page.search(now: Date()))
                    output.yield(finished.content.text + parts[1])
                    output.finish()
                }
                group.addTask {
                    while (try? await Task.sleep(for: .seconds(1))) != nil { output.yield("\n") }
                }
                defer { group.cancelAll() }
                for await piece in pieces { try await writer.write(ByteBuffer(string: piece)) }
            }
            try await writer.finish(nil)
        }
        return response
    }

    private func searchLogs(_ search: LogSearch) async -> LogSearchResult {
        if let fault = search.fault { return LogSearchResult(fault: fault) }
        do {
            let found = Shared(LogSearchResult())
            try await source.withLogs { fetch in
                let result = try await LogReader.search(search, fetch)
                found.change { $0 = result }
            }
            return found.value
        } catch {
            return LogSearchResult(
                fault: "no host ran the search. Check trivet status. After an upgrade, run trivet apply"
            )
        }
    }
}
