/// The state of every entry of a tree, as `find` prints it. Two listings tell what a copy has to do, without a look at
/// its target. See docs/internals/growth.md, "The copy".
package struct TreeListing: Sendable, Equatable {
    /// A path below the top of the tree. It is not text, because a file's name can have any bytes.
    package typealias Path = ArraySlice<UInt8>

    /// The format for `find -printf`, without the path that follows it.
    package static let format = "%y %m %U %G %s %T@ %n %i %C@/"

    private struct State {
        private let words: [ArraySlice<UInt8>]

        init(_ bytes: ArraySlice<UInt8>) { words = bytes.split(separator: UInt8(ascii: " ")) }

        private func word(_ index: Int) -> ArraySlice<UInt8> { index < words.count ? words[index] : [] }
        private func number(_ index: Int) -> Double { Double(String(decoding: word(index), as: UTF8.self)) ?? 0 }

        var isDirectory: Bool { word(0) == [UInt8(ascii: "d")] }
        var isFile: Bool { word(0) == [UInt8(ascii: "f")] }
        /// The attributes that a copy must have too. A directory's size and time follow from its entries.
        var kept: ArraySlice<ArraySlice<UInt8>> { words.prefix(isFile ? 6 : 4) }
        var bytes: Int { isFile ? Int(number(4)) : 0 }
        var hasOtherNames: Bool { number(6) > 1 }
        var inode: ArraySlice<UInt8> { word(7) }
        var changed: Double { number(8) }
    }

    private static let slash = UInt8(ascii: "/")
    /// Ends the state of an entry that must be copied again.
    private static let doubt = Array(" ?".utf8)

    private var states: [Path: ArraySlice<UInt8>] = [:]

    package init(_ bytes: [UInt8] = []) {
        for record in bytes.split(separator: 0) {
            guard let end = record.firstIndex(of: Self.slash) else { continue }
            states[record[(end + 1)...]] = record[..<end]
        }
    }

    package var bytes: [UInt8] { states.reduce(into: []) { $0 += $1.value + [Self.slash] + $1.key + [0] } }
    package var isEmpty: Bool { states.isEmpty }
    package var paths: [Path] { Array(states.keys) }

    /// Keeps only the entries for which `isKept` holds.
    package mutating func filter(_ isKept: (Path) -> Bool) { states = states.filter { isKept($0.key) } }

    /// Makes entries differ from any later listing.
    package mutating func doubt(_ paths: [Path]) {
        for path in paths { states[path] = (states[path] ?? []) + Self.doubt }
    }

    /// The entries that may change again without getting another time, because clocks tick in steps.
    package func paths(changedSince time: Double) -> [Path] {
        states.filter { State($0.value).changed >= time }.map(\.key)
    }

    package struct Changes: Sendable, Equatable {
        /// The entries to delete, each with all that is below it.
        package var removed: [Path] = []
        package var replaced: [Path] = []
        /// The large files of which only the changed blocks need to be written.
        package var rewritten: [Path] = []

        package var isEmpty: Bool { removed.isEmpty && replaced.isEmpty && rewritten.isEmpty }
    }

    /// Returns what makes a copy of the earlier tree equal to this one.
    package func changes(since earlier: TreeListing) -> Changes {
        var changes = Changes()
        for path in earlier.states.keys where states[path] == nil {
            let parent: Path? = path.lastIndex(of: Self.slash).map { path[..<$0] }
            if parent.map({ states[$0].map(State.init)?.isDirectory == true }) ?? true { changes.removed.append(path) }
        }
        for (path, bytes) in states where earlier.states[path] != bytes {
            let (new, old) = (State(bytes), earlier.states[path].map(State.init))
            // Writing into a file with several names would also change a name that now has another content.
            let isSameFile: Bool = old?.inode == new.inode && old?.hasOtherNames == false && !new.hasOtherNames
            if isSameFile, new.bytes >= 1 << 20 {
                changes.rewritten.append(path)
            } else {
                changes.replaced.append(path)
            }
        }
        changes.replaced.sort { $0.lexicographicallyPrecedes($1) }
        return changes
    }

    /// Returns those of the paths at which a copy has other attributes, or nothing.
    package func differences(from copy: TreeListing, among paths: [Path]) -> [Path] {
        paths.filter { states[$0].map(State.init)?.kept != copy.states[$0].map(State.init)?.kept }
    }
}
