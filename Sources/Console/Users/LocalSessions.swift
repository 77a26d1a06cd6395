import Escaping

/// The login codes and sessions of the local console. It needs a login because other users of the machine can also
/// reach its port.
struct LocalSessions {
    /// The one-time code of the last printed login link.
    private var code: String?
    /// The Unix time at which the login code expires.
    private var until = 0.0
    private var visitors: Set<String> = []
    /// When the last link was printed.
    private var printed = 0.0

    /// Activates a new login code. Returns nil within five seconds of the last one, so that requests cannot flood the
    /// terminal with links.
    mutating func open(_ fresh: String, now: Double) -> String? {
        guard now - printed >= 5 else { return nil }
        code = fresh
        until = now + 120
        printed = now
        return fresh
    }

    /// Redeems a login code, and registers `visitor` as a session token. Returns false if the code is wrong or expired.
    mutating func enter(_ word: String, as visitor: String, now: Double) -> Bool {
        guard let code, word == code, now < until else { return false }
        self.code = nil
        visitors.insert(visitor)
        return true
    }

    func knows(_ visitor: String?) -> Bool { visitor.map(visitors.contains) ?? false }

    /// Whether the Host header names the local console. Accepting other names would allow DNS rebinding.
    static func isOwn(_ host: String?, port: Int) -> Bool {
        host.map { ["localhost:\(port)", "127.0.0.1:\(port)"].contains($0) } ?? false
    }

    /// Returns the UID that owns a local TCP connection. A cookie alone is not enough, because browsers also send it to
    /// other users' servers on other ports. Only established connections count, since the kernel attributes closed ones
    /// to root.
    ///
    /// - Parameters:
    ///   - port: the client's port.
    ///   - table: the contents of `/proc/net/tcp`.
    static func owner(of port: Int, to own: Int, in table: String) -> Int? {
        func end(_ port: Int) -> String { "0100007F:" + Digits.padded(port, to: 4, radix: 16).uppercased() }
        for line in table.split(separator: "\n") {
            let words = line.split(separator: " ")
            if words.count > 7, words[1] == end(port), words[2] == end(own), words[3] == "01" { return Int(words[7]) }
        }
        return nil
    }

    /// Extracts the value of one cookie from a Cookie header.
    static func cookie(_ name: String, in header: String?) -> String? {
        guard let header else { return nil }
        let prefix = "\(name)="
        let cookies = header.split(separator: ";").map { $0.drop { $0 == " " } }
        return cookies.first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

    /// Returns a random 128-bit token in hexadecimal.
    static func word() -> String { Digits.hex((0..<16).map { _ in UInt8.random(in: 0...255) }) }
}
