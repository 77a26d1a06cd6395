import Estate
import Systems

/// Renders tables, and the columns that several of them share.
enum Table {
    static func render(_ columns: [String], _ rows: [HTML]) -> HTML {
        let heads: [HTML] = columns.map { "<th scope=\"col\">\($0)</th>" }
        return "<table><thead><tr>\(heads)</tr></thead><tbody>\(rows)</tbody></table>"
    }

    static let usageHeads: HTML = "<th scope=\"col\" class=\"num\">CPU</th><th scope=\"col\" class=\"num\">Memory</th>"

    /// Renders the total CPU and memory usage of containers. A cell is empty if nothing was measured.
    static func usage(of containers: [ContainerStatus], _ snapshot: Snapshot) -> HTML {
        let shares: [Double] = containers.compactMap { snapshot.shares[$0.id] }
        let sizes: [Int] = containers.compactMap(\.memory)
        let share: Double = shares.reduce(0, +)
        let bytes: Int = sizes.reduce(0, +)
        return usage(processor: shares.isEmpty ? nil : share, memory: sizes.isEmpty ? nil : bytes)
    }

    static func usage(processor: Double?, memory: Int?) -> HTML {
        let text: String = processor.map { Plot.percent($0) } ?? ""
        let rank = Int((processor ?? 0) * 1000)
        return "<td class=\"num\" data-n=\"\(rank)\">\(text)</td>\(size(memory))"
    }

    static func size(_ bytes: Int?) -> HTML {
        let text: String = bytes.map { ByteCount.text($0) } ?? ""
        return "<td class=\"num\" data-n=\"\(bytes ?? 0)\">\(text)</td>"
    }

    /// Renders how much of a host's memory or disk is in use.
    static func share(_ amount: Amount?) -> HTML {
        let text: String = amount.map { "\(ByteCount.text($0.used)) of \(ByteCount.text($0.total))" } ?? ""
        return "<td class=\"num\" data-n=\"\(amount?.used ?? 0)\">\(text)</td>"
    }
}
