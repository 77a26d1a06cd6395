/// A time zone. A *wall time* is what its clocks show, counted in seconds since 1970 as if it were UTC.
package struct ZoneRules: Sendable {
    /// Returns the offset from UTC at a Unix time, in seconds and positive to the east.
    package let offset: @Sendable (Int) -> Int

    package init(offset: @escaping @Sendable (Int) -> Int) { self.offset = offset }

    package static func fixed(_ offset: Int) -> ZoneRules { ZoneRules { _ in offset } }

    /// Returns the Unix time at which the clocks first show a wall time, or jump over it.
    package func firstTime(reaching wall: Int) -> Int { change(near: wall).firstTime(reaching: wall) }

    /// The offsets before and after the clocks change. They are equal on most days.
    struct Change {
        var before: Int
        var after: Int
        var time: Int

        /// Returns no time for a wall time that the clocks skip, and two for one that they repeat.
        func times(showing wall: Int) -> [Int] {
            var times: [Int] = []
            if wall - before < time { times.append(wall - before) }
            if wall - after >= time { times.append(wall - after) }
            return times
        }

        func firstTime(reaching wall: Int) -> Int { times(showing: wall).first ?? time }
    }

    /// Finds the change of the clocks that affects the 24 hours from this wall time, by bisection.
    func change(near wall: Int) -> Change {
        var early = wall - Periods.day
        var late = wall + 2 * Periods.day
        let before = offset(early)
        let after = offset(late)
        while before != after, late - early > 1 {
            let middle = (early + late) / 2
            if offset(middle) == before { early = middle } else { late = middle }
        }
        return Change(before: before, after: after, time: late)
    }
}
