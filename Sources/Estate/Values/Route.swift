/// Maps an HTTP host name, or a path below it, to a port of a stack's service.
package struct Route: Sendable, Hashable {
    package var hostName: String
    /// The path prefix in lower case, such as `/api`. It is empty if the route matches the whole name.
    package var path: String
    package var service: String
    package var port: Int
    /// The options as written. ``Estate/edgeRules`` adds inherited guards and the contents of files.
    package var options: RouteOptions
    var directives = RouteDirectives()

    package init(
        hostName: String,
        path: String = "",
        service: String,
        port: Int,
        options: RouteOptions = RouteOptions()
    ) {
        self.hostName = hostName
        self.path = path
        self.service = service
        self.port = port
        self.options = options
    }

    package var key: RouteKey { RouteKey(name: hostName, path: path) }
}

/// Leaves out an empty path and empty options, so that a plain route has the same JSON in every version.
extension Route: Codable {
    private enum CodingKeys: String, CodingKey { case hostName, path, service, port, options }

    package init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        hostName = try values.decode(String.self, forKey: .hostName)
        path = try values.decodeIfPresent(String.self, forKey: .path) ?? ""
        service = try values.decode(String.self, forKey: .service)
        port = try values.decode(Int.self, forKey: .port)
        options = try values.decodeIfPresent(RouteOptions.self, forKey: .options) ?? RouteOptions()
    }

    package func encode(to encoder: any Encoder) throws {
        var values = encoder.container(keyedBy: CodingKeys.self)
        try values.encode(hostName, forKey: .hostName)
        if !path.isEmpty { try values.encode(path, forKey: .path) }
        try values.encode(service, forKey: .service)
        try values.encode(port, forKey: .port)
        if options != RouteOptions() { try values.encode(options, forKey: .options) }
    }
}

/// The settings of a route that are resolved before its options reach the hosts.
struct RouteDirectives: Sendable, Hashable {
    /// Whether `login: off` stops the route from inheriting a login.
    var waivesLogin = false
    /// Whether `allow: any` stops the route from inheriting an allow-list.
    var waivesAllow = false
    var rootFile: EdgeFile?

    var waivesGuard: Bool { waivesLogin || waivesAllow }
}

/// A file whose contents become part of the ``EdgeRules``.
struct EdgeFile: Sendable, Hashable {
    var path: String
    /// The key of the estate file that names the file.
    var keyPath: String
}

/// A route of a stack or of the edge, without the service that it leads to.
struct WrittenRoute: Sendable, Equatable {
    var key: RouteKey
    var options = RouteOptions()
    var directives = RouteDirectives()
}
