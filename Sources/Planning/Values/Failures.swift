/// Several hosts or stacks failed, each for its own reason.
package struct Failures: Error {
    package var all: [Failure]

    package init(all: [Failure]) { self.all = all }

    /// The failures with duplicates merged into one entry that lists their hosts. An interruption by the operator names
    /// no host.
    package var joined: [Failure] {
        all.reduce(into: []) { told, failure in
            var failure = failure
            if failure.kind == .interrupted { failure.host = nil }
            guard let index = told.firstIndex(where: { $0.isLike(failure) }) else { return told.append(failure) }
            guard let host = failure.host, let before = told[index].host else { return }
            told[index].host = "\(before), \(host)"
        }
    }
}

extension Failure {
    /// Whether two failures differ only in their host.
    fileprivate func isLike(_ other: Failure) -> Bool {
        var copy = other
        copy.host = host
        return copy == self && (host == nil) == (other.host == nil)
    }
}
