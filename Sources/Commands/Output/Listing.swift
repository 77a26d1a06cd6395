import FoundationEssentials

/// A value that can be printed as a table row or as JSON.
protocol Listable: Encodable {
    static var columns: [String] { get }
    /// The columns to drop, in this order, if the terminal is too narrow.
    static var droppableColumns: [String] { get }
    var cells: [String] { get }
}

extension Listable {
    static var droppableColumns: [String] { [] }
}

/// Prints lists as a table or as JSON.
enum Listing {
    static func print<Row: Listable>(_ rows: [Row], as format: OutputFormat) throws {
        switch format {
        case .text: if !rows.isEmpty { Commands.print(table(rows)) }
        case .json: try json(rows)
        }
    }

    /// Prints a report as JSON or as its text.
    static func print(_ report: some Encodable, as format: OutputFormat, text: @autoclosure () throws -> String) throws
    {
        if format == .json { try json(report) } else { Commands.print(try text()) }
    }

    static var encoder: JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        encoder.dateEncodingStrategy = .iso8601
        return encoder
    }

    static func json(_ value: some Encodable) throws {
        Commands.print(String(decoding: try encoder.encode(value), as: UTF8.self))
    }

    /// - Parameter width: the maximum width of the table, or nil for no limit.
    static func table<Row: Listable>(
        _ rows: [Row],
        width: Int? = StandardOutput.isTerminal ? StandardOutput.size.columns : nil
    ) -> String {
        var cells = [Row.columns] + rows.map(\.cells)
        guard let width else { return table(cells) }
        for name in Row.droppableColumns where total(widths(cells)) > width {
            guard let column = cells[0].firstIndex(of: name) else { continue }
            for row in cells.indices { cells[row].remove(at: column) }
        }
        let widths = fitted(widths(cells), to: width)
        return table(cells.map { row in zip(row, widths).map(shortened) })
    }

    /// Formats rows as aligned columns, without truncating any cell.
    static func table(_ rows: [[String]]) -> String {
        let widths = widths(rows)
        return rows.map { row in
            let cells = zip(row, widths).map { $0 + String(repeating: " ", count: max(0, $1 - $0.count)) }
            return trimmed(cells.joined(separator: "  "))
        }.joined(separator: "\n")
    }

    private static func widths(_ rows: [[String]]) -> [Int] {
        (rows.first ?? []).indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
    }

    private static func total(_ widths: [Int]) -> Int { widths.reduce(0, +) + 2 * (widths.count - 1) }

    /// Shrinks the widest columns until the table fits, but not below eight characters.
    private static func fitted(_ widths: [Int], to width: Int) -> [Int] {
        var widths = widths
        while total(widths) > width, let widest = widths.indices.max(by: { widths[$0] < widths[$1] }),
            widths[widest] > 8
        {
            widths[widest] -= 1
        }
        return widths
    }

    private static func shortened(_ cell: String, to width: Int) -> String {
        cell.count > width ? cell.prefix(width - 1) + "…" : cell
    }

    private static func trimmed(_ line: String) -> String {
        String(line.reversed().drop { $0 == " " }.reversed())
    }
}
