package import EngineTypes
import Estate
import FoundationEssentials

/// The releases of one stack. The history is stored in the Swarm, so it survives the loss of any host.
package struct ReleaseHistory: Sendable, Equatable, Codable {
    package static let limit = 10

    package var stack: String
    /// The releases, oldest first. Only the last one can be under way.
    package private(set) var releases: [Release] = []
    /// The number of the last release that has ended with its services in place.
    package private(set) var current: Int?
    /// The services of that release, by full name.
    private var running: [String: ServiceVersion] = [:]

    package init(stack: String) { self.stack = stack }

    package var latest: Release? { releases.last }

    /// The release that the leader's agent still has to check or watch.
    package var active: Release? { latest.flatMap { $0.phase == .over ? nil : $0 } }

    package subscript(number: Int?) -> Release? { releases.first { $0.number == number } }

    /// Returns the unfinished release whose way back a new one takes over. Going back to a release that nobody has
    /// checked would not be safe.
    package func unfinished(before new: Release) -> Release? {
        guard let latest, new.image == nil else { return nil }
        guard latest.isUnderWay else { return latest.isHalfDone ? latest : nil }
        // An update is checked again after the deployment.
        let isUpdate = latest.image != nil && latest.phase == .checking
        return isUpdate && new.restores == nil ? nil : latest
    }

    /// Gives a release its number and its predecessor, and appends it.
    ///
    /// - Parameter services: the stack's services before the release has changed any.
    package mutating func begin(_ new: Release, over services: [Docker.Service]) {
        var new = new
        let versions = ServiceVersion.all(of: services)
        let next: Int = (latest?.number ?? 0) + 1
        if services.isEmpty { self = ReleaseHistory(stack: stack) }
        new.before = versions
        new.secrets = new.secrets ?? self[new.restores ?? current]?.secrets
        if let unfinished = unfinished(before: new) {
            new.inherit(from: unfinished)
        } else if !versions.isEmpty {
            settle(on: versions, at: new.began)
            new.previous = current
        }
        edit { $0.close(as: $0.result ?? .superseded) }
        new.number = max(next, (latest?.number ?? 0) + 1)
        releases.append(new)
        trim()
    }

    /// Makes sure that ``current`` describes the services. It does not if they were changed without a release.
    private mutating func settle(on versions: [String: ServiceVersion], at time: Date) {
        let changes = ServiceVersion.changes(from: running, to: versions, in: stack)
        guard current == nil || !changes.isEmpty else { return }
        if latest?.isUnderWay != true {
            var found = Release(of: stack, by: ReleaseOrigin(.found, who: "agent"), at: time)
            found.number = (latest?.number ?? 0) + 1
            found.close(as: .live)
            edit { $0.close(as: $0.result ?? .superseded) }
            releases.append(found)
        }
        if current != nil { edit { $0.changes = changes } }
        current = latest?.number
        running = versions
    }

    /// Keeps the newest releases, and also the live one and its predecessor, however many have failed since.
    private mutating func trim() {
        let needed: [Int?] = [current, self[current]?.previous]
        let newest: [Int] = releases.suffix(Self.limit).map(\.number)
        releases.removeAll { !newest.contains($0.number) && !needed.contains($0.number) }
        for (index, release) in releases.enumerated() where self[release.previous] == nil {
            releases[index].keptImages = []
            releases[index].keptAttachments = []
        }
        for index in releases.indices.dropLast() { releases[index].shedWorkingState() }
    }

    /// Changes the latest release.
    package mutating func edit(_ change: (inout Release) -> Void) {
        if let last = releases.indices.last { change(&releases[last]) }
    }

    /// Records the result of a step of the check, unless the release has changed since.
    package mutating func record(_ verdict: ReleaseTrial.Verdict, on release: Release, services: [Docker.Service]) {
        guard latest == release else { return }
        let versions = ServiceVersion.all(of: services)
        var release = release
        if release.phase == .checking || release.phase == .deploying, !services.isEmpty {
            let changes = ServiceVersion.changes(from: running, to: versions, in: stack)
            release.changes = Array(changes.prefix(20))
        }
        release.take(verdict, canReturn: canReturn(from: release))
        edit { $0 = release }
        guard release.stays, current != release.number else { return }
        current = release.number
        running = versions
    }

    /// A predecessor that fails too is worth going back to only for a page that worked there.
    private func canReturn(from release: Release) -> Bool {
        guard release.previous != nil, release.deployment?.isFinal != true else { return false }
        if release.image?.isRollback == true { return release.baseline.failing.isEmpty }
        guard self[release.previous]?.result == .failed else { return true }
        return !release.baseline.pages.isEmpty
    }

    /// Whether a route's front page must work after a release although it failed before, because it has never worked.
    package var isUnproven: Bool { current == nil || self[current]?.result == .failed }

    package var keptAttachments: [String] { Set(releases.flatMap(\.keptAttachments)).sorted() }

    /// The images that a rollback may need, each with the number of its release.
    package var keptImages: [(image: String, release: Int)] {
        releases.flatMap { release in release.keptImages.map { (image: $0, release: release.previous ?? 0) } }
    }
}

extension Release {
    fileprivate mutating func inherit(from unfinished: Release) {
        previous = unfinished.previous
        barrier = barrier ?? unfinished.barrier
        before = before.filter { unfinished.before[$0.key] == $0.value }
        deployment?.editedVolumes += unfinished.deployment?.editedVolumes ?? []
        if unfinished.isUnderWay, !isRollback { baseline = unfinished.baseline }
    }

    fileprivate mutating func take(_ verdict: ReleaseTrial.Verdict, canReturn: Bool) {
        switch verdict {
        case .deployed(let isComplete):
            phase = .checking
            needsDeployment = false
            isIncomplete = !isComplete
        case .restored(let services, let tasks, let remarks):
            self.remarks = remarks
            restored = Set((restored ?? []) + services).sorted()
            known = tasks
        case .startAgain(let tasks):
            retries += 1
            known = tasks
            guard phase == .checking, deployment != nil else { break }
            phase = .deploying
            needsDeployment = true
        case .passed(let errors, let remarks): pass(errors: errors, remarks: remarks)
        case .failed(let fault): fail(fault, canReturn: canReturn)
        case .unproven(let fault): fail(fault, canReturn: false)
        case .overtaken: close(as: result ?? .superseded)
        }
    }

    private mutating func pass(errors: Int, remarks: [String]) {
        guard phase == .checking else { return close(as: result ?? .rolledBack) }
        self.errors = errors
        self.remarks += remarks.prefix(10)
        close(as: isIncomplete ? .interrupted : .live)
        if result == .live, image == nil, !baseline.pages.isEmpty { phase = .watching }
    }

    private mutating func fail(_ fault: Fault, canReturn: Bool) {
        switch phase {
        case .deploying, .checking:
            self.fault = fault
            guard canReturn else { return close(as: .failed) }
            phase = .returning
            needsDeployment = false
            restored = nil
            retries = 0
        case .returning:
            relapse = fault.reason
            close(as: .stranded)
        case .watching:
            lateErrors = fault.reason
            phase = .over
        case .over: break
        }
    }

    fileprivate mutating func close(as result: Result) {
        self.result = result
        phase = .over
        needsDeployment = false
    }

    /// Drops what only the latest release needs, so that the history fits into a Swarm config.
    fileprivate mutating func shedWorkingState() {
        deployment?.configurations = [:]
        deployment?.images = [:]
        baseline = Baseline()
        before = [:]
        known = []
        fault?.log = nil
    }
}
