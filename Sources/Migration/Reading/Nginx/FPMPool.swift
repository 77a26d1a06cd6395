import Escaping
import Estate

/// A pool of PHP-FPM processes on the old server.
struct FPMPool: Hashable {
    struct Setting: Hashable {
        var key: String
        /// The value as it was written, including quotes but without a comment.
        var written: String

        var value: String {
            let isQuoted = ["\"", "'"].contains { written.hasBytePrefix($0) && written.hasByteSuffix($0) }
            return isQuoted ? String(decoding: written.utf8.dropFirst().dropLast(), as: UTF8.self) : written
        }
    }

    var name: String
    /// The PHP version, such as `8.2`.
    var version: String
    var settings: [Setting] = []

    subscript(key: String) -> String? {
        settings.last { $0.key == key }?.value.replacingBytes("$pool", with: name)
    }

    /// The path of the pool's Unix socket, or nil if it listens on a TCP port.
    var socket: String? { self["listen"].flatMap { Paths.isAbsolute($0) ? $0 : nil } }

    static func all(of old: OldServer) -> [FPMPool] {
        var pools: [FPMPool] = []
        for path in old.files.keys.sorted() where path.hasBytePrefix("/etc/php/") {
            let version = path.trimmingBytePrefix("/etc/php/").bytes(before: "/fpm/pool.d/")
            guard version.utf8.allSatisfy("0123456789.".utf8.contains) else { continue }
            var index: Int?
            for line in old.lines("file", path).map({ CronLine.withoutBlanks(withoutComment($0)) }) {
                if line.hasBytePrefix("[") {
                    // A later file can continue a pool.
                    let name = line.trimmingBytePrefix("[").bytes(before: "]")
                    index = pools.firstIndex { $0.name == name && $0.version == version } ?? pools.count
                    if index == pools.count { pools.append(FPMPool(name: name, version: version)) }
                } else if let index, let value = line.bytes(after: "=") {
                    let setting = Setting(
                        key: CronLine.withoutBlanks(line.bytes(before: "=")),
                        written: CronLine.withoutBlanks(value)
                    )
                    pools[index].settings.append(setting)
                }
            }
        }
        return pools
    }

    /// Whether the pool listens at an address such as `unix:/run/php/php-fpm.sock` or `127.0.0.1:9000`.
    func listens(at address: String, on old: OldServer) -> Bool {
        guard let listen = self["listen"] else { return false }
        if let port = NginxSite.localPort(address) { return port == (NginxSite.localPort(listen) ?? Int(listen)) }
        let canonical = { (path: String) -> String in
            let direct = path.hasBytePrefix("/var/run/") ? path.trimmingBytePrefix("/var") : path
            return old.lines("socket", direct).first ?? direct
        }
        return canonical(address.trimmingBytePrefix("unix:")) == canonical(listen)
    }

    private static func withoutComment(_ line: String) -> String {
        var quote: UInt8?
        var isEscaped = false
        let code = line.utf8.prefix { byte in
            if byte == quote, !isEscaped {
                quote = nil
            } else if quote == nil, "\"'".utf8.contains(byte) {
                quote = byte
            }
            isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
            return quote != nil || byte != UInt8(ascii: ";")
        }
        return String(decoding: code, as: UTF8.self)
    }
}
