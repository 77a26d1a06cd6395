package import EngineTypes

/// What lies between a backup and a moment in the logs of changes, which are added one after the other. Pure.
package struct ChangeSpan: Sendable, Equatable {
    package struct Place: Sendable, Equatable {
        package var log: String
        package var position: Int
    }

    /// Whose numbers are the same on all members.
    private let domain: Int
    /// The last change that the backup holds.
    private let backup: Int
    /// Seconds since 1970.
    private let moment: Int
    private var last: Int
    private var isOver = false

    /// The first change that the backup does not hold; nil where there is none.
    package private(set) var first: Place?
    /// The first change of the moment or later, or the end of the logs.
    package private(set) var end: Place?
    /// A log begins behind the end of the one before: the member got its data from another one in between.
    package private(set) var hasGap = false

    package init(domain: Int, after backup: Int, until moment: Int) {
        self.domain = domain
        self.backup = backup
        self.moment = moment
        last = backup
    }

    package mutating func add(_ log: BinaryLog, named name: String) {
        guard !isOver else { return }
        if let before = log.before[domain], before > last { hasGap = true }
        for change in log.changes {
            guard change.time < moment else {
                end = Place(log: name, position: change.position)
                isOver = true
                return
            }
            guard change.domain == domain else { continue }
            last = max(last, change.number)
            if first == nil, change.number > backup { first = Place(log: name, position: change.position) }
        }
        end = Place(log: name, position: log.end)
    }
}
