import AsyncHTTPClient
import Escaping
import Estate
import FoundationEssentials
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import NIOHTTP1
import NIOHTTPCompression
import NIOSSL
import Systems

/// The proxy through which a browser visits a copy. It runs without privileges, in a container of the copy's network.
package struct CopyGateway: Sendable {
    /// The largest page whose links are rewritten. A larger one is refused, because it could lead to the live site.
    private static let largestPage = 64 << 20
    private static let textTypes = ["html", "xml", "json", "javascript", "css", "ecmascript"]
    private static let connectionHeaders: Set<String> = [
        "connection", "keep-alive", "transfer-encoding", "upgrade", "te", "content-length", "host", "accept-encoding",
    ]

    let links: CopyLinks
    let client: HTTPClient
    /// Returns the address of a site's service.
    var address: @Sendable (StackCopy.Site) -> String = { "\($0.service):\($0.port)" }

    /// - Parameter settings: ``CopyLinks`` as JSON.
    package static func serve(_ settings: String) async throws {
        let links = try JSONDecoder().decode(CopyLinks.self, from: Data(settings.utf8))
        var logger = Logger(label: "copy")
        logger.logLevel = .critical
        let application = Application(
            responder: CopyGateway(links: links, client: makeClient()).responder,
            configuration: .init(address: .hostname("127.0.0.1", port: StackCopy.gatewayPort)),
            logger: logger
        )
        try await application.runService()
    }

    static func makeClient() -> HTTPClient {
        var tls = TLSConfiguration.makeClientConfiguration()
        tls.certificateVerification = .none
        var configuration = HTTPClient.Configuration(tlsConfiguration: tls, redirectConfiguration: .disallow)
        configuration.decompression = .enabled(limit: .none)
        configuration.connectionPool.retryConnectionEstablishment = false
        return HTTPClient(configuration: configuration)
    }

    var responder: CallbackResponder<BasicRequestContext> {
        CallbackResponder { request, _ in await respond(to: request) }
    }

    private func respond(to request: Request) async -> Response {
        let host: String = request.head.authority ?? ""
        guard let name = links.liveName(ofHost: host), let site = links.site(at: name, path: request.uri.path) else {
            return Self.plain(404, "This address is not a part of the copy.")
        }
        let port: Int = host.bytes(after: ":").flatMap { Int($0) } ?? 80
        do {
            let response = try await client.execute(outgoing(request, to: site, as: name), timeout: .minutes(10))
            return try await rewritten(response, port: port, hasBody: request.method != .head)
        } catch is NIOTooManyBytesError {
            return Self.plain(502, "This page is too large to be shown from a copy.")
        } catch {
            return Self.plain(CopyLinks.silentStatus, "The application in this copy does not respond.")
        }
    }

    /// Builds the request that the edge would send.
    private func outgoing(_ request: Request, to site: StackCopy.Site, as name: String) -> HTTPClientRequest {
        let prefix: String = site.stripsPath ? RouteKey(site.route).path : ""
        let target: String = "/" + (request.head.path ?? "").trimmingBytePrefix(prefix).trimmingBytePrefix("/")
        var result = HTTPClientRequest(url: "\(site.usesTLS ? "https" : "http")://\(address(site))\(target)")
        result.method = HTTPMethod(rawValue: request.method.rawValue)
        for field in request.headers where !Self.connectionHeaders.contains(field.name.canonicalName) {
            let isAddress: Bool = ["origin", "referer"].contains(field.name.canonicalName)
            result.headers.add(name: field.name.rawName, value: isAddress ? links.inward(field.value) : field.value)
        }
        var forwarded = [
            "Host": name, "X-Forwarded-Host": name, "X-Forwarded-Proto": links.isSecure ? "https" : "http",
            "X-Forwarded-For": "127.0.0.1", "X-Real-IP": "127.0.0.1",
        ]
        if !prefix.isEmpty { forwarded["X-Forwarded-Prefix"] = prefix }
        for (header, value) in forwarded { result.headers.replaceOrAdd(name: header, value: value) }
        if let length = request.headers[.contentLength].flatMap({ Int64($0) }) {
            result.body = .stream(request.body, length: .known(length))
        } else if request.headers[.transferEncoding] != nil {
            result.body = .stream(request.body, length: .unknown)
        }
        return result
    }

    private func rewritten(_ response: HTTPClientResponse, port: Int, hasBody: Bool) async throws -> Response {
        var headers = HTTPFields()
        let dropped = Self.connectionHeaders.union(["content-encoding", "strict-transport-security", "alt-svc"])
        for (name, value) in response.headers where !dropped.contains(name.lowercased()) {
            guard let field = HTTPField.Name(name) else { continue }
            let text: String = field == .setCookie ? CopyLinks.withoutDomain(value) : links.outward(value, port: port)
            headers.append(HTTPField(name: field, value: text))
        }
        headers.append(HTTPField(name: .contentSecurityPolicy, value: links.contentPolicy(port: port)))
        let status = HTTPResponse.Status(code: min(999, Int(response.status.code)))
        guard hasBody, ![204, 304].contains(status.code) else { return Response(status: status, headers: headers) }
        // A browser guesses the type of a response that names none.
        let type: String = headers[.contentType]?.lowercased() ?? "html"
        let isFile: Bool = headers[.contentDisposition]?.lowercased().hasBytePrefix("attachment") == true
        guard !isFile, status.code != 206, !type.containsBytes("vnd.openxml"),
            Self.textTypes.contains(where: type.containsBytes)
        else { return Response(status: status, headers: headers, body: ResponseBody(asyncSequence: response.body)) }
        let page = Array(buffer: try await response.body.collect(upTo: Self.largestPage))
        let body = ResponseBody(byteBuffer: ByteBuffer(bytes: links.outward(page, port: port)))
        return Response(status: status, headers: headers, body: body)
    }

    private static func plain(_ status: Int, _ text: String) -> Response {
        Response(
            status: HTTPResponse.Status(code: status),
            headers: [.contentType: "text/plain; charset=utf-8"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: "\(text)\n"))
        )
    }
}
