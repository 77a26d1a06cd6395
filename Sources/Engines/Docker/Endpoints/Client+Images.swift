import Escaping
import FoundationEssentials

extension Docker.Client {
    /// `GET /images/json`
    package func images() async throws -> [Docker.Image] {
        let all: [Docker.Image] = try await get("/images/json")
        return all.filter { $0.tags != [Docker.Anchor.image] }
    }

    /// `DELETE /images/{name}`, never by force: what a container uses stays, and so do images it was built on.
    package func remove(image name: String) async throws {
        _ = try await call(.delete, "/images/\(name)", query: [("force", "false"), ("noprune", "true")])
    }

    /// `GET /distribution/{name}/json`: what the registry has for the image's name now. For several platforms that is the digest
    /// of their list, as Swarm pins it.
    package func publishedDigest(of image: String, login: Docker.Login? = nil) async throws -> String {
        let path = "/distribution/\(image)/json"
        let body = try await call(.get, path, headers: Self.headers(login))
        let found: Docker.Distribution = try decode(body, operation: "GET \(path)")
        return found.descriptor.digest
    }

    /// `GET /images/{name}/json`; nil for an image that this host lacks.
    package func config(image name: String) async throws -> Docker.ImageConfig? {
        struct Found: Decodable {
            enum CodingKeys: String, CodingKey { case config = "Config" }
            var config: Docker.ImageConfig?
        }
        do {
            let found: Found = try decode(
                await call(.get, "/images/\(name)/json"),
                operation: "GET /images/\(name)/json"
            )
            return found.config ?? Docker.ImageConfig()
        } catch let failure as Docker.Failure where failure.code == .notFound { return nil }
    }

    /// `POST /images/create`
    package func pull(image name: String, login: Docker.Login?) async throws {
        _ = try await transfer("/images/create", [("fromImage", name)], login)
    }

    /// Gives an image another name and pushes that.
    ///
    /// - Returns: its digest there.
    package func push(image name: String, to repository: String, tag: String) async throws -> String? {
        _ = try await call(.post, "/images/\(name)/tag", query: [("repo", repository), ("tag", tag)])
        let lines = try await transfer(
            "/images/\(repository)/push",
            [("tag", tag)],
            Docker.Login(server: "", user: "", password: "")
        )
        // `1: digest: sha256:… size: 528`
        return lines.flatMap { $0["status"].text?.split(separator: " ") ?? [] }.last { $0.hasPrefix("sha256:") }.map(
            String.init
        )
    }

    /// Replaces the login with which Swarm pulls a service's image, and sets a label in the same write.
    ///
    /// - Parameter value: nil removes the label.
    package func setLogin(_ login: Docker.Login?, service id: String, label: String, to value: String?) async throws {
        let service: JSONValue = try await get("/services/\(id)")
        var spec = service["Spec"]
        var labels = spec["Labels"].members
        labels[label] = value.map(JSONValue.string)
        spec["Labels"] = .object(labels)
        // Without the header, Swarm would keep the login that it has.
        let headers = try Self.headers(login ?? Docker.Login(server: "", user: "", password: ""))
        let query = [("version", "\(service["Version"]["Index"].integer ?? 0)")]
        let body = Array(try JSONEncoder().encode(spec))
        _ = try await call(.post, "/services/\(id)/update", query: query, headers: headers, body: body)
    }

    /// A failure stands at the end of an answer that began with 200.
    private func transfer(_ path: String, _ query: [(String, String)], _ login: Docker.Login?) async throws
        -> [JSONValue]
    {
        let body = try await call(.post, path, query: query, headers: Self.headers(login))
        let last = body.split(separator: 10).suffix(3).compactMap {
            try? JSONDecoder().decode(JSONValue.self, from: Data($0))
        }
        guard let words = last.lazy.compactMap({ $0["errorDetail"]["message"].text }).first else { return last }
        throw Docker.Failure.refused(status: 500, operation: "POST \(path)", message: words)
    }

    private static func headers(_ login: Docker.Login?) throws -> [(String, String)] {
        guard let login else { return [] }
        let text = try JSONEncoder().encode(login).base64EncodedString()
        return [("X-Registry-Auth", text.replacingBytes("+", with: "-").replacingBytes("/", with: "_"))]
    }

    /// `POST /build/prune`: what builds have not used for so long.
    ///
    /// - Returns: bytes.
    package func pruneBuildCache(unusedFor age: String) async throws -> Int {
        let query = [("all", "true")] + (try filters(["until": [age]]))
        let body = try await call(.post, "/build/prune", query: query)
        let reclaimed: Docker.Reclaimed = try decode(body, operation: "POST /build/prune")
        return reclaimed.bytes ?? 0
    }
}
