import Escaping
import Estate
import Import

/// The output of `nginx -T` as one tree, in which each `include` is replaced by the files that it names.
struct NginxConfiguration {
    private static let header = Array("# configuration file ".utf8)
    private static let maximumDepth = 24

    private(set) var directives: [NginxDirective] = []
    /// The first reason why `directives` may be incomplete.
    private(set) var problem: String?
    private var mainFile = "/etc/nginx/nginx.conf"
    private var files: [String: [UInt8]] = [:]
    /// The number of bytes that may still be read. It limits files that include each other many times.
    private var budget = 16 << 20

    init(_ dump: [UInt8]) {
        var path = mainFile
        for line in dump.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            guard line.starts(with: Self.header), line.last == UInt8(ascii: ":") else {
                files[path, default: []] += Array(line) + [UInt8(ascii: "\n")]
                continue
            }
            path = String(decoding: line.dropFirst(Self.header.count).dropLast(), as: UTF8.self)
            if files.isEmpty { mainFile = path }
            files[path] = []
        }
        directives = read(mainFile, depth: 0)
    }

    /// The directory against which nginx resolves the relative paths of included files and password files.
    var directory: String { Paths.directory(of: mainFile) }
    var http: [NginxDirective] { directives.named("http").flatMap(\.children) }
    var servers: [NginxDirective] { (http + directives).named("server") }

    private mutating func read(_ path: String, depth: Int) -> [NginxDirective] {
        let bytes = files[path] ?? []
        budget -= bytes.count
        var scanner = NginxScanner(bytes)
        return block(&scanner, path: path, depth: depth, end: nil)
    }

    private mutating func block(_ scanner: inout NginxScanner, path: String, depth: Int, end: NginxScanner.Token?)
        -> [NginxDirective]
    {
        guard depth < Self.maximumDepth, budget > 0 else {
            problem = problem ?? "\(path) is nested too deeply or included too often"
            return []
        }
        var all: [NginxDirective] = []
        var current = NginxDirective(words: [])
        while true {
            let token = scanner.next()
            if case .word(let word) = token {
                if current.words.isEmpty { current.place = "\(path):\(scanner.line)" }
                current.words.append(word)
                continue
            }
            if token == end, current.words.isEmpty { return all }
            guard token == .semicolon || token == .open, !current.words.isEmpty else {
                problem = problem ?? "\(path):\(scanner.line) has embedded code, invalid syntax or invalid UTF-8"
                return all
            }
            if token == .open { current.block = block(&scanner, path: path, depth: depth + 1, end: .close) }
            all += current.name == "include" ? included(by: current, depth: depth + 1) : [current]
            current = NginxDirective(words: [])
        }
    }

    private mutating func included(by directive: NginxDirective, depth: Int) -> [NginxDirective] {
        let pattern = Paths.isAbsolute(directive.value) ? directive.value : "\(directory)/\(directive.value)"
        // `trivet move` adds such a line to forward a site's requests.
        guard !pattern.hasBytePrefix("/etc/trivet-moving/") else { return [] }
        let isPattern = pattern.containsByte(of: "*?")
        budget -= isPattern ? files.count : 0
        let paths = isPattern && budget > 0 ? files.keys.filter { Self.matches($0, pattern) }.sorted() : [pattern]
        if pattern.containsByte(of: "[") || paths.contains(where: { files[$0] == nil }) {
            problem = problem ?? "\(directive.summary) names files that Trivet cannot find"
        }
        return paths.flatMap { read($0, depth: depth) }
    }

    private static func matches(_ path: String, _ pattern: String) -> Bool {
        let names = Paths.components(of: path).map { Array($0.utf8) }
        return names.elementsEqual(Paths.components(of: pattern)) { matches(name: $0, Array($1.utf8)) }
    }

    /// Matches a file name against a pattern with `*` and `?`.
    private static func matches(name: [UInt8], _ pattern: [UInt8]) -> Bool {
        guard max(name.count, pattern.count) <= 255 else { return false }
        // The lengths of the name's prefixes that the pattern has matched so far, in ascending order.
        var lengths = [0]
        for byte in pattern {
            guard let shortest = lengths.first else { return false }
            if byte == UInt8(ascii: "*") {
                lengths = Array(shortest...name.count)
            } else {
                let matchesAny = byte == UInt8(ascii: "?")
                lengths = lengths.filter { $0 < name.count && (matchesAny || name[$0] == byte) }.map { $0 + 1 }
            }
        }
        return lengths.last == name.count
    }
}
