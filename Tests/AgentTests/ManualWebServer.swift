import Foundation
import Hosts
import TestSupport
import Testing

/// Debian's nginx or Apache with the lines from docs/guides/routes.md. It responds with the visitor's address,
/// and `on` for HTTPS. The status is 410, because Apache can compute an error page without running a program.
final class ManualWebServer {
    private static let tools = "\(Project.root)/.build/tools/usr"
    static var isFetched: Bool { HostFile.exists("\(tools)/sbin/nginx") && HostFile.exists("\(tools)/sbin/apache2") }

    private let directory: ScratchDirectory
    private let process = Process()

    init(_ name: String, listeningAt address: String) throws {
        let lines = try Self.linesOfManual(name)
        let isNginx = name == "nginx"
        directory = try ScratchDirectory(["conf": isNginx ? Self.nginx(lines, address) : Self.apache(lines, address)])
        if isNginx {
            process.executableURL = URL(filePath: "\(Self.tools)/sbin/nginx")
            process.arguments = ["-p", directory.path, "-e", "stderr", "-c", directory["conf"]]
        } else {
            process.executableURL = URL(filePath: "\(Self.tools)/sbin/apache2")
            process.arguments = ["-X", "-d", directory.path, "-f", directory["conf"]]
        }
        let libraries = "\(Self.tools)/lib/x86_64-linux-gnu:\(Self.tools)/lib/aarch64-linux-gnu"
        process.environment = ["LD_LIBRARY_PATH": libraries]
        try process.run()
    }

    func stop() { if process.isRunning { kill(process.processIdentifier, SIGKILL) } }

    /// Returns the code block in a language, with Caddy's address in place of the private network.
    private static func linesOfManual(_ language: String) throws -> String {
        let page: String = HostFile.text("\(Project.root)/docs/guides/routes.md") ?? ""
        let found: String? = page.components(separatedBy: "```").first { $0.hasPrefix(language) }
        let block = try #require(found)
        let lines = block.components(separatedBy: "\n").dropFirst().joined(separator: "\n")
        return lines.replacingOccurrences(of: "10.78.0.0/16", with: "127.0.0.1")
    }

    private static func nginx(_ lines: String, _ address: String) -> String {
        """
        daemon off; master_process off; pid pid; events {}
        http {
            access_log off;
            client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
            map $http_x_forwarded_proto $secure { https on; }
            \(lines)
            server { listen \(address); return 410 "from $remote_addr|$secure|"; }
        }
        """
    }

    private static func apache(_ lines: String, _ address: String) -> String {
        let names = ["mpm_prefork", "authz_core", "alias", "remoteip", "setenvif"]
        let modules: [String] = names.map { "LoadModule \($0)_module \(tools)/lib/apache2/modules/mod_\($0).so\n" }
        return """
            \(modules.joined())
            ServerName localhost
            Listen \(address)
            PidFile pid
            ErrorLog errors
            DefaultRuntimeDir .
            DocumentRoot .
            User nobody
            Group nogroup
            Redirect 410 /
            ErrorDocument 410 "from %{REMOTE_ADDR}|%{reqenv:HTTPS}|"
            \(lines)
            """
    }
}
