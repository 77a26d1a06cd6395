import Escaping
import FoundationEssentials

extension Docker.Client {
    /// Lists the images stored on this host.
    package func images() async throws -> [Docker.Image] {
        let all: [Docker.Image] = try await get("/images/json")
        return all.filter { $0.tags != [Docker.Anchor.image] }
    }

    /// Removes an image unless a container uses it. Its parent images are kept.
    package func remove(image name: String) async throws {
        _ = try await call(.delete, "/images/\(name)", query: [("force", "false"), ("noprune", "true")])
    }

    /// Returns the digest that the registry currently has for an image name. For a multi-platform image, this is the
    /// digest of the manifest list, which Swarm pins.
    package func publishedDigest(of image: String, login: Docker.Login? = nil) async throws -> String {
        let path = "/distribution/\(image)/json"
        let body = try await call(.get, path, headers: Self.headers(login))
        let found: Docker.Distribution = try decode(body, operation: "GET \(path)")
        return found.descriptor.digest
    }

    /// Returns an image's configuration, or nil if the image is not on this host.
    package func config(image name: String) async throws -> Docker.ImageConfig? {
        struct Found: Decodable {
            enum CodingKeys: String, CodingKey { case config = "Config" }
            var config: Docker.ImageConfig?
        }
        do {
            let found: Found = try await get("/images/\(name)/json")
            return found.config ?? Docker.ImageConfig()
        } catch let failure as Docker.Failure where failure.code == .notFound { return nil }
    }

    package func pull(image name: String, login: Docker.Login?) async throws {
        _ = try await transfer("/images/create", [("fromImage", name)], login)
    }

    /// Tags an image as `repository:tag` and pushes it.
    ///
    /// - Returns: the image's digest in the target registry.
    package func push(image name: String, to repository: String, tag: String) async throws -> String? {
        _ = try await call(.post, "/images/\(name)/tag", query: [("repo", repository), ("tag", tag)])
        let lines = try await transfer(
            "/images/\(repository)/push",
            [("tag", tag)],
            Docker.Login(server: "", user: "", password: "")
        )
        // The status line with the digest looks like `1: digest: sha256:… size: 528`.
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

    /// Runs a pull or push and returns its last progress messages. Docker sends status 200 first, and reports a failure
    /// only at the end of the body.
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

    static func headers(_ login: Docker.Login?) throws -> [(String, String)] {
        guard let login else { return [] }
        let text = try JSONEncoder().encode(login).base64EncodedString()
        return [("X-Registry-Auth", text.replacingBytes("+", with: "-").replacingBytes("/", with: "_"))]
    }

    /// Removes the build cache entries that have not been used for `age`.
    ///
    /// - Returns: the number of bytes freed.
    package func pruneBuildCache(unusedFor age: String) async throws -> Int {
        let query = [("all", "true")] + (try filters(["until": [age]]))
        let body = try await call(.post, "/build/prune", query: query)
        let reclaimed: Docker.Reclaimed = try decode(body, operation: "POST /build/prune")
        return reclaimed.bytes ?? 0
    }
}
