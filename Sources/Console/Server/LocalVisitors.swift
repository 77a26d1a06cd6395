/// Who may see the console on the operator's machine, where other users reach its port too: people who can read the terminal that
/// it was started in. Pure.
struct LocalVisitors {
    /// What a link that was printed lets in, once.
    private var code: String?
    /// When that link ends, in seconds since 1970.
    private var until = 0.0
    private var visitors: Set<String> = []
    /// When the last link was printed.
    private var printed = 0.0

    /// A link's code; nil when there was one a moment ago, so that nobody floods the terminal.
    mutating func open(_ fresh: String, now: Double) -> String? {
        guard now - printed >= 5 else { return nil }
        code = fresh
        until = now + 120
        printed = now
        return fresh
    }

    /// - Returns: whether the visitor may stay, by the name that its cookie will have.
    mutating func enter(_ word: String, as visitor: String, now: Double) -> Bool {
        guard let code, word == code, now < until else { return false }
        self.code = nil
        visitors.insert(visitor)
        return true
    }

    func knows(_ visitor: String?) -> Bool { visitor.map(visitors.contains) ?? false }

    /// Other names for this machine would let another site's script ask here (DNS rebinding).
    static func isOwn(_ host: String?, port: Int) -> Bool {
        host.map { ["localhost:\(port)", "127.0.0.1:\(port)"].contains($0) } ?? false
    }

    /// Whose connection from this machine it is: cookies know no ports, and a link may be read by somebody else's server. Of one
    /// that its client has closed the kernel says root, whoever that was.
    ///
    /// - Parameters:
    ///   - port: the visitor's end.
    ///   - table: the kernel's, `/proc/net/tcp`.
    static func owner(of port: Int, to own: Int, in table: String) -> Int? {
        func end(_ port: Int) -> String {
            let digits = String(port, radix: 16, uppercase: true)
            return "0100007F:" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        }
        for line in table.split(separator: "\n") {
            let words = line.split(separator: " ")
            if words.count > 7, words[1] == end(port), words[2] == end(own), words[3] == "01" { return Int(words[7]) }
        }
        return nil
    }

    /// The value of a cookie.
    static func cookie(_ name: String, in header: String?) -> String? {
        header?.split(separator: ";").map { $0.drop { $0 == " " } }.first { $0.hasPrefix("\(name)=") }
            .map { String($0.dropFirst(name.count + 1)) }
    }

    /// 128 bits from the system.
    static func word() -> String {
        var random = SystemRandomNumberGenerator()
        return (0..<2).map { _ in
            let text = String(random.next(), radix: 16)
            return String(repeating: "0", count: 16 - text.count) + text
        }.joined()
    }
}
