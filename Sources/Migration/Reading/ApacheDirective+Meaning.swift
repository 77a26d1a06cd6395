import Escaping
import Import

/// Classifies directives by what they need from the server that they run on.
extension ApacheDirective {
    private static let serverRoot = "/etc/apache2"
    private static let machineKeys: Set<String> = [
        "listen", "namevirtualhost", "pidfile", "defaultruntimedir", "mutex", "scoreboardfile",
        "coredumpdirectory", "protocols", "errorlog", "customlog", "transferlog", "globallog", "forensiclog",
        "scriptlog", "logformat",
    ]
    /// The beginnings of the directives whose arguments look like files, but are URL paths or plain text.
    private static let urlKeys = [
        "redirect", "errordocument", "fallbackresource", "directoryindex", "rewritebase", "addicon", "defaulticon",
        "proxypass", "action", "header", "requestheader", "readmename", "setenvif",
    ]

    /// Whether the directive configures listeners, logs or certificates. The container and the edge have their own.
    var concernsMachine: Bool {
        let isTLS =
            key.hasBytePrefix("ssl") && !["ssloptions", "sslrequire", "sslproxy"].contains(where: key.hasPrefix)
        return isTLS || Self.machineKeys.contains(key) || key.hasBytePrefix("md") || key.hasBytePrefix("gnutls")
    }

    var isAlias: Bool { ["alias", "aliasmatch", "scriptalias", "scriptaliasmatch"].contains(key) }

    var asksForClientCertificate: Bool {
        key == "sslverifyclient" && arguments.first?.lowercased() != "none"
            || key == "gnutlsclientverify" && arguments.first?.lowercased() != "ignore"
    }

    var restrictsAccess: Bool {
        let words = arguments.map { $0.lowercased() }
        switch key {
        case "require": return words != ["all", "granted"]
        case "allow": return words != ["from", "all"]
        case "authtype": return words != ["none"]
        case "deny": return true
        default: return asksForClientCertificate
        }
    }

    /// The file or directory that has to move with the directive.
    var neededPath: String? {
        let last = arguments.last ?? ""
        switch key {
        case "documentroot", "alias", "scriptalias", "authuserfile", "authgroupfile", "typesconfig", "mimemagicfile":
            return Self.absolute(last)
        case "aliasmatch", "scriptaliasmatch":
            return Self.absolute(last.containsBytes("$") ? Paths.directory(of: last.bytes(before: "$")) : last)
        case "rewritemap":
            return ["txt:", "rnd:"].contains(where: last.hasBytePrefix) ? Self.absolute(String(last.dropFirst(4))) : nil
        default: return nil
        }
    }

    /// The absolute paths in the arguments of any other directive. They may or may not be files.
    var mentionedPaths: [String] {
        guard children == nil, neededPath == nil, fastCGIAddress == nil, !Self.urlKeys.contains(where: key.hasPrefix),
            arguments.first != "open_basedir"
        else { return [] }
        return argumentText.splitBytes(atAnyOf: " \t\"'=:|").filter(Paths.isAbsolute).map {
            Self.absolute($0.bytes(before: "$").bytes(before: "%"))
        }
    }

    /// The directory of a `<Directory>` section, unless it is a pattern.
    var directory: String? {
        guard key == "directory", let path = arguments.first, Paths.isAbsolute(path), !path.containsByte(of: "*?[")
        else { return nil }
        return Self.absolute(path)
    }

    /// The file to which a logging directive writes.
    var logFile: String? {
        guard ["errorlog", "customlog", "transferlog", "globallog"].contains(key), let path = arguments.first,
            !["|", "syslog", "/dev/"].contains(where: path.hasBytePrefix)
        else { return nil }
        return Self.absolute(path)
    }

    /// The socket or `HOST:PORT` of the FastCGI server to which the directive sends requests.
    var fastCGIAddress: String? {
        guard children == nil, let target = arguments.first(where: { $0.containsBytes("fcgi://") }) else { return nil }
        return target.bytes(after: "unix:")?.bytes(before: "|") ?? target.bytes(after: "fcgi://")?.bytes(before: "/")
    }

    /// Whether the directive connects to another program on the same server.
    var usesLocalService: Bool {
        guard children == nil, !["rewritecond", "proxypassreverse", "header", "setenvif"].contains(key) else {
            return false
        }
        return ["://localhost", "://127.", "://[::1]", "unix:/"].contains(where: argumentText.containsBytes)
    }

    private static func absolute(_ path: String) -> String {
        Paths.isAbsolute(path) ? Paths.join("/", "." + path) : Paths.join(serverRoot, path)
    }
}
