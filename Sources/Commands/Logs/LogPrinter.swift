import FoundationEssentials
import Operations
import Platform
import Systems

/// Prints log lines, each prefixed with the name of its container.
actor LogPrinter {
    private let format: OutputFormat
    private let hasTimes: Bool
    private let encoder = StatusCoding.encoder()
    private var width = 0
    /// The painted and padded beginning of a line, by its source.
    private var prefixes: [String: String] = [:]

    init(format: OutputFormat, hasTimes: Bool) {
        self.format = format
        self.hasTimes = hasTimes
    }

    /// Prints a batch of lines. It writes in large pieces, because a system call for each line would dominate the time.
    func show(_ lines: [LogEntry]) {
        if format == .text { notePrefixes(of: lines) }
        var output = ""
        for line in lines {
            append(line, to: &output)
            guard output.utf8.count >= 1 << 16 else { continue }
            print(output, terminator: "")
            output = ""
        }
        if !output.isEmpty { print(output, terminator: "") }
    }

    private func append(_ line: LogEntry, to output: inout String) {
        switch format {
        case .text:
            output += prefixes[line.source] ?? ""
            if hasTimes {
                output += LogTime.stamp(line.time)?.text ?? line.time
                output += " "
            }
            output += Terminal.logText(line.text)
        case .json:
            guard let json = try? encoder.encode(line) else { return }
            output += String(decoding: json, as: UTF8.self)
        }
        output += "\n"
    }

    /// Builds the prefixes again if the lines have a new source, whose name may be the widest.
    private func notePrefixes(of lines: [LogEntry]) {
        var added: Set<String> = []
        for line in lines where prefixes[line.source] == nil { added.insert(line.source) }
        guard !added.isEmpty else { return }
        for source in added { width = max(width, ContainerStatus.short(source).count) }
        for source in added.union(prefixes.keys) {
            let name: String = ContainerStatus.short(source)
            let space = String(repeating: " ", count: max(0, width - name.count))
            prefixes[source] = "\(Self.paint(name))\(space) | "
        }
    }

    /// Colours a container's name. The same name always gets the same colour.
    private static func paint(_ name: String) -> String {
        let colours = [Paint.cyan, .green, .yellow, .magenta, .blue]
        let sum = name.utf8.reduce(0) { $0 &* 31 &+ Int($1) }
        return colours[Int(sum.magnitude % UInt(colours.count))](name)
    }
}
