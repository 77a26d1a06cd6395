import Engines
import Escaping
import Estate
import Planning
package import Systems

/// The Hetzner Cloud provider. Every resource that Trivet creates there has the label `trivet=ESTATE`.
package struct HetznerCloud: Cloud {
    let client: Hetzner.Client
    let estate: String
    let spec: CloudSpec

    package func provide(_ request: ProvisioningRequest) async throws -> CloudServer {
        try await withRetries("provisioning \(request.name)") {
            var found = try await ensureServer(request)
            let path = "/servers/\(found.id)"
            try await client.wait(
                for: client.call(.get, "\(path)/actions", query: [("status", "running")])["actions"].items
            )
            if let wanted = request.network, found["private_net"].items.isEmpty {
                try await act(
                    path,
                    "attach_to_network",
                    ["network": network(wanted.range, at: request.location)["id"], "ip": .string(wanted.address)]
                )
            }
            let present = try await server(found.id).volumes.count
            for (index, size) in request.volumes.enumerated().dropFirst(present) {
                let volume = try await ensure("volume", "\(request.name)-\(found.id)-\(index + 1)") {
                    ["size": .integer(Int64(size)), "server": found["id"], "labels": ["server": .string(found.id)]]
                }
                if volume["server"] == .null {
                    try await act("/volumes/\(volume.id)", "attach", ["server": found["id"]])
                }
            }
            found = try await client.call(.get, path)["server"]
            if found["labels"]["entered"] == .null {
                if request.host != nil, found["protection"]["delete"] != true { try await protect(path, true) }
                if Hetzner.Status(of: found) == .off { try await act(path, "poweron") }
            }
            return try await server(found.id)
        }
    }

    package func note(entered server: CloudServer) async throws {
        try await withRetries("labelling \(server.name)") {
            try await update(server) { $0["labels"]["entered"] = .string("\(server.volumes.count)") }
        }
    }

    /// Powers a server off and releases its addresses. The server is renamed last, so that a retry still finds it.
    package func retire(_ server: CloudServer) async throws {
        try await withRetries("switching \(server.name) off") {
            let found = try await switchOff(server)
            for network in found["private_net"].items {
                try await act("/servers/\(server.id)", "detach_from_network", ["network": network["network"]])
            }
            if found["public_net"]["ipv4"] != .null {
                try await act("/primary_ips/\(found["public_net"]["ipv4"].id)", "unassign")
            }
            try await update(server) {
                $0["name"] = .string("\(server.name)-\(server.id)")
                $0["labels"] = .object($0["labels"].members.filter { $0.key != "host" })
            }
        }
    }

    package func delete(_ server: CloudServer) async throws {
        try await withRetries("deleting \(server.name)") {
            guard try await client.list("servers", own).contains(where: { $0.id == server.id }) else { return }
            let found = try await switchOff(server)
            for volume in try await client.list("volumes", own) where volume["labels"]["server"].text == server.id {
                if volume["server"] == found["id"] { try await act("/volumes/\(volume.id)", "detach") }
                try await client.change(.delete, "/volumes/\(volume.id)")
            }
            if found["public_net"]["ipv4"] != .null {
                try await client.change(.put, "/primary_ips/\(found["public_net"]["ipv4"].id)", ["auto_delete": true])
            }
            try await protect("/servers/\(server.id)", false)
            try await client.change(.delete, "/servers/\(server.id)")
        }
    }

    package func delete(_ address: CloudAddress) async throws {
        try await withRetries("deleting \(address.address)") {
            guard try await spareAddresses().contains(address) else { return }
            try await client.change(.delete, "/primary_ips/\(address.id)")
        }
    }

    package func snapshot(_ server: CloudServer) async throws {
        try await withRetries("creating the image") {
            let path = "/servers/\(server.id)/actions"
            try await client.wait(
                for: client.call(.get, path, query: [("status", "running")])["actions"].items,
                timeoutSeconds: 3600
            )
            try await switchOff(server)
            guard try await !images().contains(where: { $0["labels"]["server"].text == server.id }) else { return }
            let labels: JSONValue = [
                "trivet": .string(estate), "base": .string(spec.image), "server": .string(server.id),
            ]
            try await client.change(
                .post,
                "\(path)/create_image",
                ["type": "snapshot", "description": .string("Trivet, \(spec.image)"), "labels": labels],
                timeoutSeconds: 3600
            )
        }
    }

    /// Finds or creates the server. Hetzner sometimes refuses a type that it lists as available, and the error then
    /// suggests alternatives.
    private func ensureServer(_ request: ProvisioningRequest) async throws -> JSONValue {
        do {
            return try await ensure("server", request.name) { try await description(of: request) }
        } catch let failure as Hetzner.Failure where ["resource_unavailable", "placement_error"].contains(failure.code)
        {
            var catalogue = try await catalogue()
            catalogue.offers = catalogue.offers.map { offer in
                var offer = offer
                if (offer.type, offer.location) == (request.type, request.location) { offer.isAvailable = false }
                return offer
            }
            guard let lack = catalogue.lack(of: request.type, at: request.location) else { throw failure }
            throw Failure(.refused, lack.what, words: "\(failure.message) (\(failure.code))", next: lack.next)
        }
    }

    /// Builds the request that creates a server. The server stays off until it has its private address.
    private func description(of request: ProvisioningRequest) async throws -> JSONValue {
        var body: JSONValue = [
            "server_type": .string(request.type), "location": .string(request.location),
            "image": .string(request.image),
            "start_after_create": false,
            "user_data": .string(request.userData.reveal()), "labels": ["nonce": .string(request.nonce)],
            "ssh_keys": .array(try await keys(request.keys)),
        ]
        guard let host = request.host else { return body }
        if let range = request.network?.range { _ = try await network(range, at: request.location) }
        body["labels"]["host"] = .string(host)
        let group = try await ensure("placement_group", estate) { ["type": "spread"] }
        if group["servers"].items.count < 10 { body["placement_group"] = group["id"] }
        // A primary IP outlives its server, but is bound to one location.
        let address = try await ensure("primary_ip", CloudAddress.name(ofServer: request.name, at: request.location)) {
            ["type": "ipv4", "location": .string(request.location), "auto_delete": false]
        }
        body["public_net"] = ["enable_ipv4": true, "enable_ipv6": true, "ipv4": address["id"]]
        return body
    }

    /// Returns the IDs of the SSH keys, and uploads missing ones. Hetzner rejects a duplicate key even under another
    /// name.
    private func keys(_ wanted: [String]) async throws -> [JSONValue] {
        let all = try await client.list("ssh_keys")
        var ids: [JSONValue] = []
        for key in wanted {
            let known = all.first { $0["public_key"].text?.hasPrefix(key) == true }
            let found =
                if let known { known } else {
                    try await ensure("ssh_key", "\(estate)-\(Digest.sha256(key).prefix(8))") {
                        ["public_key": .string(key)]
                    }
                }
            ids.append(found["id"])
        }
        return ids
    }

    private func network(_ range: AddressRange, at location: String) async throws -> JSONValue {
        let zone = try await client.list("locations", [("name", location)]).first?["network_zone"] ?? .null
        let network = try await ensure("network", estate) {
            [
                "ip_range": .string("\(range)"),
                "subnets": [["type": "cloud", "ip_range": .string("\(range)"), "network_zone": zone]],
            ]
        }
        guard network["subnets"].items.contains(where: { $0["network_zone"] == zone }) else {
            throw Failure(
                .refused,
                "the estate's private network is in another network zone than \(location)",
                next:
                    "set a `location` in the network's zone. Or, if no server uses the network \(estate), delete it in Hetzner's console"
            )
        }
        return network
    }

    /// Finds a resource by its name, which is unique in the project, or creates it.
    private func ensure(_ kind: String, _ name: String, _ description: () async throws -> JSONValue) async throws
        -> JSONValue
    {
        if let found = try await client.list("\(kind)s", [("name", name)]).first {
            guard found["labels"]["trivet"].text != estate else { return found }
            throw Failure(
                .refused,
                "the account has a \(kind.replacingBytes("_", with: " ")) \(name) that Trivet did not create",
                next: "rename it in Hetzner's console"
            )
        }
        var body = try await description()
        body["name"] = .string(name)
        body["labels"]["trivet"] = .string(estate)
        let id = try await client.change(.post, "/\(kind)s", body)[kind].id
        return try await client.call(.get, "/\(kind)s/\(id)")[kind]
    }

    @discardableResult
    private func switchOff(_ server: CloudServer) async throws -> JSONValue {
        let found = try await client.call(.get, "/servers/\(server.id)")["server"]
        if Hetzner.Status(of: found) != .off { try await act("/servers/\(server.id)", "poweroff") }
        return found
    }

    private func update(_ server: CloudServer, _ edit: (inout JSONValue) -> Void) async throws {
        var body: JSONValue = ["labels": try await client.call(.get, "/servers/\(server.id)")["server"]["labels"]]
        edit(&body)
        try await client.change(.put, "/servers/\(server.id)", body)
    }

    private func protect(_ path: String, _ isOn: Bool) async throws {
        try await act(path, "change_protection", ["delete": .bool(isOn), "rebuild": .bool(isOn)])
    }

    private func act(_ path: String, _ action: String, _ body: JSONValue = [:]) async throws {
        try await client.change(.post, "\(path)/actions/\(action)", body)
    }

    /// Runs `body`, and retries it if a response was lost or a concurrent request created the same resource first.
    func withRetries<Value>(_ what: String, attempts: Int = 6, _ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch let failure as Hetzner.Failure {
            if attempts > 1, ["lost", "uniqueness_error"].contains(failure.code) {
                try await client.pause(2, failure.code == "lost" ? failure.message : nil)
                return try await withRetries(what, attempts: attempts - 1, body)
            }
            let next =
                switch failure.code {
                case "unauthorized", "token_readonly", "forbidden":
                    "create a token with Read & Write in the project (Security, API tokens), then run `trivet secret set \(spec.token.name)`"
                case "resource_limit_exceeded":
                    "ask for a higher limit in Hetzner's console (Limits), then run the same command again"
                case "resource_unavailable", "placement_error":
                    "try again later: the resource is sold out at that location"
                default: "run the same command again: nothing is provisioned twice"
                }
            throw Failure(
                failure.code == "lost" ? .unreachable : .refused,
                "\(what) failed at Hetzner",
                words: "\(failure.message) (\(failure.code))",
                next: next
            )
        }
    }
}
