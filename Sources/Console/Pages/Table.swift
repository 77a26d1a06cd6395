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
        let processor: String = shares.isEmpty ? "" : Plot.percent(share)
        let memory: String = sizes.isEmpty ? "" : ByteCount.text(bytes)
        return """
            <td class="num" data-n="\(Int(share * 1000))">\(processor)</td><td class="num" data-n="\(bytes)">\(memory)</td>
            """
    }
}
