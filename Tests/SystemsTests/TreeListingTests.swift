import Testing

@testable import Platform

@Suite struct `Two listings of a tree` {
    /// Each entry is `KIND INODE PATH`, and may go on with the change time, the number of names and the size.
    private func listing(_ entries: String...) -> TreeListing {
        let records = entries.map { entry in
            let given = entry.split(separator: " ")
            let words = given + ["5.0", "1", "10"].dropFirst(given.count - 3)
            return "\(words[0]) 644 0 0 \(words[5]) 1.0 \(words[4]) \(words[1]) \(words[3])/\(words[2])\0"
        }
        return TreeListing(Array(records.joined().utf8))
    }

    private func names(_ paths: [TreeListing.Path]) -> [String] {
        paths.map { String(decoding: $0, as: UTF8.self) }.sorted()
    }

    @Test func `differ in a file that has kept its size and its time of modification`() {
        let before = listing("d 1 v", "f 2 v/a", "f 3 v/b")
        #expect(before.changes(since: TreeListing(before.bytes)).isEmpty)
        #expect(names(listing("d 1 v", "f 2 v/a 6.0", "f 3 v/b").changes(since: before).replaced) == ["v/a"])
    }

    @Test func `differ in the unchanged files of two directories that have swapped their names`() {
        let before = listing("d 1 blue", "f 2 blue/page", "d 3 green", "f 4 green/page")
        let after = listing("d 3 blue", "f 4 blue/page", "d 1 green", "f 2 green/page")
        #expect(names(after.changes(since: before).replaced) == ["blue", "blue/page", "green", "green/page"])
    }

    @Test func `remove only the top of a deleted tree, and nothing through a new link`() {
        let before = listing("d 1 gone", "f 2 gone/a", "d 3 link", "f 4 link/passwd", "d 5 v", "f 6 v/b")
        let changes = listing("l 7 link", "d 5 v").changes(since: before)
        #expect(names(changes.removed) == ["gone", "v/b"])
        #expect(names(changes.replaced) == ["link"])
    }

    @Test func `write into a large file only if it is the same one and has one name`() {
        let before = listing("f 1 same 5.0 1 9000000", "f 2 new 5.0 1 9000000", "f 3 linked 5.0 2 9000000")
        let after = listing("f 1 same 6.0 1 9000000", "f 4 new 6.0 1 9000000", "f 3 linked 6.0 1 9000000")
        #expect(names(after.changes(since: before).rewritten) == ["same"])
        #expect(names(after.changes(since: before).replaced) == ["linked", "new"])
    }

    @Test func `copy or remove again what is in doubt`() {
        let now = listing("f 1 old", "f 2 recent 9.5")
        var stored = now
        stored.doubt(now.paths(changedSince: 9) + [ArraySlice("undeleted".utf8)])
        let changes = now.changes(since: TreeListing(stored.bytes))
        #expect(names(changes.replaced) == ["recent"])
        #expect(names(changes.removed) == ["undeleted"])
    }

    @Test func `show a copy that is missing or has another size, but not its other inode`() {
        let source = listing("f 1 a", "f 2 b", "f 3 c")
        let copy = listing("f 7 a 8.0", "f 8 b 5.0 1 3")
        #expect(names(source.differences(from: copy, among: source.paths)) == ["b", "c"])
    }
}
