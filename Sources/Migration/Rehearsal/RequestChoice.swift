import Escaping
import Estate

/// Chooses the requests of a rehearsal. They also go to the live site, so they must not change anything.
package enum RequestChoice {
    package enum Risk: Sendable {
        case harmless
        /// The request runs a program. It goes to the old server only if it has changed nothing in the copy.
        case unknown
        /// The path names an action. It never goes to the old server.
        case action
    }

    /// Identifies a rehearsal's own requests in access logs.
    static let agentName = "trivet-rehearsal"
    private static let loggedFileLimit = 20
    private static let loggedPageLimit = 40
    private static let linkLimit = 8

    static let closedPaths = [
        "/.git/HEAD", "/.git/config", "/.svn/wc.db", "/.env", "/.htaccess", "/.htpasswd", "/.user.ini",
        "/server-status", "/server-info", "/composer.json", "/vendor/composer/installed.json", "/backup.sql",
        "/dump.sql", "/wp-config.php.bak", "/wp-content/debug.log", "/wp-content/uploads/", "/conf/mime.conf",
        "/data/pages/wiki/syntax.txt", "/storage/logs/laravel.log", "/admin/", "/config/", "/logs/", "/private/",
    ]

    private static let fileExtensions: Set<String> = [
        "css", "js", "mjs", "png", "jpg", "jpeg", "gif", "svg", "webp", "avif", "ico", "woff", "woff2", "ttf", "txt",
        "pdf", "mp3", "mp4",
    ]
    /// Short verbs, which count only as whole words.
    private static let actionWords: Set<String> = [
        "add", "ban", "buy", "clear", "del", "drop", "flush", "import", "job", "kill", "like", "mail", "pay", "ping",
        "rm", "run", "save", "send", "set", "stop", "sync", "tick", "vote",
    ]
    private static let actionStems = [
        "activate", "approve", "callback", "cancel", "checkout", "cleanup", "confirm", "cron", "delete", "deploy",
        "destroy", "disable", "enable", "hook", "indexer", "install", "logoff", "logout", "migrate", "notify", "purge",
        "reboot", "rebuild", "remove", "reset", "restart", "sendmail", "setup", "signout", "subscribe", "taskrunner",
        "toggle", "trigger", "update", "upgrade", "verify",
    ]

    /// Returns the requests for one site, without its front page.
    package static func requests(like front: PageRequest, configured: [String], logged: [String]) -> [PageRequest] {
        var all = configured.compactMap(encoded).map { front.with(path: $0, source: .configuration) }
        all += closedPaths.map { front.with(path: front.path + String($0.dropFirst()), source: .closedList) }
        return all + logged.map { front.with(path: $0, source: .accessLog) }
    }

    package static func risk(of request: PageRequest) -> Risk {
        if request.source == .frontPage || request.source == .closedList || isFile(request.path) { return .harmless }
        if namesAction(request.path) { return .action }
        return request.source == .configuration && !isScript(request.path) ? .harmless : .unknown
    }

    /// Returns the most requested paths that may be replayed, from a log in the common or the combined format.
    ///
    /// A request with a query is replayed only for a static file, and without the query. A path that has received
    /// another method than GET or HEAD is not replayed.
    package static func paths(inLog log: String) -> [String] {
        var counts: [String: Int] = [:]
        var written: Set<String> = []
        for line in log.splitBytes(atAnyOf: "\n") where !line.containsBytes(agentName) {
            let words: [String] = line.bytes(after: "\"")?.splitBytes(at: " ", maxSplits: 4) ?? []
            guard words.count >= 4, words[2].hasBytePrefix("HTTP/"), let status = Int(words[3]) else { continue }
            let path = words[1].bytes(before: "?")
            let exists = (200..<400).contains(status) || status == 401 || status == 403
            if words[0] != "GET", words[0] != "HEAD" {
                written.insert(path)
            } else if exists, path == words[1] || isFile(path) {
                counts[path, default: 0] += 1
            }
        }
        let ranked: [String] = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
        let usable = varied(ranked.filter { !written.contains($0) && isReplayable($0) })
        let pages = Array(usable.filter { !isFile($0) }.prefix(loggedPageLimit))
        return pages + Array(usable.filter(isFile).prefix(loggedFileLimit))
    }

    /// Returns the requests for a redirect's target, or for some of the files that a page embeds, on the same site.
    package static func links(in response: PageResponse, to request: PageRequest) -> [PageRequest] {
        var urls: [String] = response.head.location.map { [$0] } ?? []
        if request.source != .accessLog, response.head.contentType?.containsBytes("html") == true {
            let parts = String(decoding: response.body, as: UTF8.self).splitBytes(atAnyOf: "\"'")
            for (before, value) in zip(parts, parts.dropFirst())
            where before.hasByteSuffix("src=") || before.hasByteSuffix("href=") {
                let target = value.bytes(before: "?")
                if isFile(target) { urls.append(PageResponse.absolute(target, from: request)) }
            }
        }
        let site = "\(request.scheme)://\(request.host)"
        let paths = urls.filter { $0.hasBytePrefix(site + "/") }.map { $0.trimmingBytePrefix(site) }
        return varied(paths.unique.filter(isReplayable)).prefix(linkLimit).map { request.with(path: $0, source: .link) }
    }

    /// Whether the text contains something like a session ID, a UUID or the key of a one-time link.
    static func hasToken(_ text: String) -> Bool {
        Array(text.utf8).split { !$0.isAlphanumeric }.contains { (run: ArraySlice<UInt8>) -> Bool in
            let digits = run.filter { $0 <= 0x39 }.count
            let capitals = run.filter { (0x41...0x5a).contains($0) }.count
            return run.count >= 10 && digits + capitals >= 4
        }
    }

    /// Moves the first path of each directory and file type to the front, so that one gallery cannot fill the list.
    private static func varied(_ paths: [String]) -> [String] {
        var kinds: Set<[String]> = []
        let firsts = paths.filter { path in
            let top = Array(Paths.components(of: path).dropLast().prefix(2))
            return kinds.insert(top + [fileExtension(of: path)]).inserted
        }
        return (firsts + paths).unique
    }

    private static func isReplayable(_ path: String) -> Bool {
        encoded(path) == path && !hasToken(path) && (isFile(path) || !namesAction(path))
    }

    /// Percent-encodes a path from the old server. Returns nil for anything but a plain absolute path.
    private static func encoded(_ path: String) -> String? {
        guard path.hasBytePrefix("/"), path.utf8.count <= 300, !path.containsByte(of: "?#;=*\\"),
            !isAmbiguous(path)
        else { return nil }
        return path.utf8.map { (byte: UInt8) -> String in
            if byte.isAlphanumeric || "/%-._~:@+,()!".utf8.contains(byte) { return String(UnicodeScalar(byte)) }
            return "%" + Digits.hex([byte]).uppercased()
        }.joined()
    }

    /// Whether the edge may refuse a path, such as the `//index.php` that scanners leave in access logs.
    private static func isAmbiguous(_ path: String) -> Bool {
        let lower = path.lowercased()
        let hasDotSegment = Paths.components(of: path).contains { $0 == "." || $0 == ".." }
        return hasDotSegment || ["//", "/%2f", "/%5c"].contains { lower.hasBytePrefix($0) }
    }

    private static func namesAction(_ path: String) -> Bool {
        let lower = path.lowercased()
        let joined = lower.splitBytes(atAnyOf: "-_").joined()
        return lower.splitBytes(atAnyOf: "/-_.").contains { actionWords.contains($0) }
            || actionStems.contains { joined.containsBytes($0) }
    }

    private static func isScript(_ path: String) -> Bool {
        let isCGI = path.containsBytes("/cgi") && !path.hasByteSuffix("/")
        return isCGI
            || Paths.components(of: path).contains { ["php", "pl", "cgi", "py"].contains(fileExtension(of: $0)) }
    }

    private static func isFile(_ path: String) -> Bool {
        fileExtensions.contains(fileExtension(of: path)) && !isScript(path)
    }

    private static func fileExtension(of path: String) -> String {
        Paths.name(of: path).splitBytes(atAnyOf: ".").dropFirst().last?.lowercased() ?? ""
    }
}
