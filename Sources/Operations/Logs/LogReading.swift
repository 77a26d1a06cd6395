import AgentAPI
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

/// The logs that one call of `trivet logs` reads.
struct LogReading: Sendable {
    let view: EstateView
    let names: [String]
    let reader: LogReader
    let printer: LogPrinter

    func past(isFollowed: Bool) async throws {
        let (hasLines, troubles) = try await ask { inventory, targets, session in
            let lines = try await reader.past(of: targets, session.log)
            await printer.show(lines)
            return (!lines.isEmpty, inventory.troubles(of: names))
        }
        // Who waits for lines is told why none come, and goes on waiting.
        try troubles.explain(isEmpty: !hasLines && !isFollowed)
        if !hasLines, !isFollowed, troubles.isEmpty { Terminal.say("\(names.joined(separator: ", ")) said nothing") }
    }

    /// Until Ctrl-C: agents restart and hosts fail meanwhile. A container's log ends with it.
    func follow() async throws {
        try await Self.follow(telling: { Terminal.say($0) }) {
            try await ask { _, targets, session in
                try await reader.follow(targets, session.log) { await printer.show([$0]) }
                return targets.allSatisfy(\.isContainer)
            }
        }
    }

    /// - Parameter read: reads until a break; true where nothing can come after it.
    static func follow(
        time: Stopwatch = Stopwatch(),
        telling report: (String) -> Void,
        _ read: () async throws -> Bool
    ) async throws {
        var (isTold, begin) = (false, time.now())
        while true {
            do {
                begin = time.now()
                if try await read() { return }
            } catch let failure as Failure where failure.kind != .invalid {
                if !isTold || time.now() - begin > .seconds(30) {
                    report("\(failure.host.map { "\($0): " } ?? "")\(failure.what); trying again until Ctrl-C")
                }
                isTold = true
            }
            try await time.sleep(.seconds(1))
        }
    }

    private func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Inventory, [LogTarget], HostSession) async throws -> Value
    ) async throws -> Value {
        try await view.ask { [names] inventory, session in
            try inventory.check(names)
            return try await body(inventory, inventory.logs(of: names), session)
        }
    }
}

/// Prints lines, each behind the name of who said it.
actor LogPrinter {
    private let format: OutputFormat
    private let hasTimes: Bool
    private let encoder = StatusCoding.encoder()
    private var width = 0

    init(format: OutputFormat, hasTimes: Bool) {
        self.format = format
        self.hasTimes = hasTimes
    }

    func show(_ lines: [LogEntry]) {
        width = max(width, lines.map { $0.shortSource.count }.max() ?? 0)
        for line in lines {
            switch format {
            case .text: print(text(of: line))
            case .json: if let json = try? encoder.encode(line) { print(String(decoding: json, as: UTF8.self)) }
            }
        }
    }

    private func text(of line: LogEntry) -> String {
        let source = line.shortSource
        let space = String(repeating: " ", count: max(0, width - source.count))
        let time = hasTimes ? (LogTime(line.time)?.text ?? line.time) + " " : ""
        return "\(Self.paint(source))\(space) | \(time)\(Terminal.visible(line.text))"
    }

    /// The same name gets the same colour each time.
    private static func paint(_ name: String) -> String {
        let colours = [Paint.cyan, .green, .yellow, .magenta, .blue]
        let sum = name.utf8.reduce(0) { $0 &* 31 &+ Int($1) }
        return colours[Int(sum.magnitude % UInt(colours.count))](name)
    }
}

extension LogEntry {
    fileprivate var shortSource: String { ContainerStatus.short(source) }
}
