/// The places of the tables in a MariaDB dump that only replaces whole tables.
package struct DumpLayout: Sendable, Codable {
    /// The part of a dump from one `DROP TABLE` to the next. The part before the first has the session's settings.
    struct Table: Sendable, Codable {
        var name: String
        /// The numbers of bytes and lines before it.
        var offset: Int
        var line: Int
        /// The tables that its foreign keys refer to.
        var parents: [String] = []
    }

    /// The statements that one connection runs.
    package struct Share: Sendable {
        private var bytes: [Range<Int>] = []
        private var lines: [Range<Int>] = []

        /// Returns the share's part of a piece of the dump.
        package func pick(from piece: [UInt8], at offset: Int) -> [UInt8] {
            let span: Range<Int> = offset..<(offset + piece.count)
            var picked: [UInt8] = []
            for range in bytes where range.overlaps(span) {
                let part: Range<Int> = range.clamped(to: span)
                picked += piece[(part.lowerBound - offset)..<(part.upperBound - offset)]
            }
            return picked
        }

        /// Converts the number of a line of the share to its number in the dump. Both start at 1.
        package func dumpLine(of number: Int) -> Int {
            var rest = number
            for range in lines {
                guard rest > range.count else { return range.lowerBound + rest }
                rest -= range.count
            }
            return number
        }

        fileprivate mutating func add(from start: Table, to end: Table) {
            let continues: Bool = bytes.last?.upperBound == start.offset
            let offset: Int = continues ? bytes.removeLast().lowerBound : start.offset
            let line: Int = continues ? lines.removeLast().lowerBound : start.line
            bytes.append(offset..<end.offset)
            lines.append(line..<end.line)
        }
    }

    let tables: [Table]
    /// The place after the last table.
    let end: Table

    package var names: [String] { tables.map(\.name) }

    /// Divides the tables among connections, so that each gets about the same number of bytes.
    package func shares(atMost count: Int) -> [Share] {
        guard let first = tables.first else { return [] }
        let ends: [Table] = Array(tables.dropFirst()) + [end]
        let families: [Int] = self.families()
        var sizes: [Int: Int] = [:]
        for index in tables.indices { sizes[families[index], default: 0] += ends[index].offset - tables[index].offset }
        var loads = [Int](repeating: 0, count: max(1, min(count, sizes.count)))
        var shareOfFamily: [Int: Int] = [:]
        for (family, size) in sizes.sorted(by: { ($0.value, $1.key) > ($1.value, $0.key) }) {
            let lightest: Int = loads.firstIndex(of: loads.min() ?? 0) ?? 0
            loads[lightest] += size
            shareOfFamily[family] = lightest
        }
        var opening = Share()
        opening.add(from: Table(name: "", offset: 0, line: 0), to: first)
        var shares = [Share](repeating: opening, count: loads.count)
        for index in tables.indices {
            shares[shareOfFamily[families[index]] ?? 0].add(from: tables[index], to: ends[index])
        }
        return shares
    }

    /// Returns a number for each table, which is the same for those that foreign keys connect. They must share a
    /// connection, because Galera aborts the writes to a parent when a child's schema changes.
    private func families() -> [Int] {
        var places: [String: Int] = [:]
        for index in tables.indices { places[tables[index].name] = index }
        var links: [Int] = Array(tables.indices)
        for index in tables.indices {
            for parent in tables[index].parents {
                let own: Int = Self.root(of: index, in: links)
                let other: Int = Self.root(of: places[parent] ?? index, in: links)
                links[max(own, other)] = min(own, other)
            }
        }
        return tables.indices.map { Self.root(of: $0, in: links) }
    }

    private static func root(of index: Int, in links: [Int]) -> Int {
        var root = index
        while links[root] != root { root = links[root] }
        return root
    }
}
