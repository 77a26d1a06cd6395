import Estate
import TestSupport

extension History {
    /// Draws a history from the seed. Few seeds include an upgrade, because it takes minutes.
    init(seed: UInt64) {
        var source = FaultSource(random: SeededGenerator(seed: ~seed))
        self.seed = seed
        storage = source.number(1...6) == 1 ? .directory : .ceph
        guard seed % 16 != 8 else {
            release = source.number(0...1) == 0 ? .good : .broken
            faults = source.faults(about: .releases)
            return
        }
        guard !seed.isMultiple(of: 16) else {
            outdatedHosts = [source.number(0...2)]
            faults = source.faults(about: .maintenance)
            return
        }
        faults =
            switch source.number(1...20) {
            case 1: source.lastingStalls()
            case 2...6: source.faults(about: .volumes)
            case 7...11: source.faults(about: .database)
            default: source.faults(about: .everything)
            }
    }
}

/// The faults that a history draws from. A narrow choice makes it likelier that related faults meet.
private struct Theme {
    var first: [Fault.Kind]
    var later: [Fault.Kind]
    var moments: [Fault.Moment]
    /// The share of faults that outlast the three minutes for which the database waits for a missing member.
    var longPercent: Int

    static let everything = Theme(
        first: Fault.Kind.allCases,
        later: Fault.Kind.allCases,
        moments: Fault.Moment.allCases.filter { !(Theme.maintenance.moments + Theme.releases.moments).contains($0) },
        longPercent: 1
    )
    static let maintenance = Theme(
        first: Fault.Kind.allCases,
        later: Fault.Kind.allCases,
        moments: [.draining, .installing, .addingReplica],
        longPercent: 0
    )
    static let releases = Theme(
        first: Fault.Kind.allCases,
        later: Fault.Kind.allCases,
        moments: [.releasing, .rollingBack],
        longPercent: 0
    )
    static let volumes = Theme(
        first: [.slowCeph, .unreliable, .cutOff, .frozenHost],
        later: [
            .redeployment, .redeployment, .agentCrash, .frozenAgent, .frozenHost, .mountCrash, .cutOff, .unreliable,
        ],
        moments: [.lockingVolume, .releasingVolume, .mounting],
        longPercent: 0
    )
    static let database = Theme(
        first: [.blackout, .partition],
        later: [.powerCut, .cutOff, .cutLink, .frozenHost, .agentCrash, .databaseCrash, .unreliable],
        moments: [.restartingDatabase, .joiningDatabase],
        longPercent: 12
    )
}

private struct FaultSource {
    var random: SeededGenerator

    mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    mutating func faults(about theme: Theme) -> [Fault] {
        var start = Duration.zero
        return (0..<number(1...6)).map { index in
            let isLong = number(1...100) <= theme.longPercent
            let milliseconds = isLong ? 180_000...240_000 : number(1...5) <= 2 ? 200...6000 : 6000...40_000
            start += .milliseconds(number(0...8000))
            return Fault(
                kind: (index == 0 ? theme.first : theme.later).shuffled(using: &random)[0],
                host: number(0...2),
                otherOffset: number(1...2),
                start: start,
                duration: .milliseconds(number(milliseconds)),
                moment: index > 0 && number(0...1) == 0 ? theme.moments.randomElement(using: &random) : nil
            )
        }
    }

    /// One or two members stall until their agents restart them. They stall at different transactions and without
    /// other faults, because otherwise the agents leave them in the cluster on purpose.
    mutating func lastingStalls() -> [Fault] {
        let hosts = World.hostNames.indices.shuffled(using: &random).prefix(number(1...2))
        return hosts.enumerated().map { Fault(kind: .databaseStall, host: $1, start: World.tick * 3 * $0) }
    }
}
