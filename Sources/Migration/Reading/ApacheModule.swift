import Escaping

/// A module that the old server's Apache loads.
struct ApacheModule {
    /// The name in `LoadModule`, such as `rewrite_module`.
    var name: String
    var path: String
    /// The package that provides the module. It is nil for a module that was compiled by hand.
    var packageName: String?

    static func all(of old: OldServer) -> [ApacheModule] {
        old.lines("web", "modules").map { $0.splitBytes(at: " ") }.filter { $0.count > 1 }.map {
            ApacheModule(name: $0[0], path: $0[1], packageName: $0.dropFirst(2).first)
        }
    }

    /// Returns a module that is part of Apache itself, such as `rewrite`.
    static func standard(_ name: String) -> ApacheModule {
        ApacheModule(name: "\(name)_module", path: "/usr/lib/apache2/modules/mod_\(name).so", packageName: "apache2")
    }
}
