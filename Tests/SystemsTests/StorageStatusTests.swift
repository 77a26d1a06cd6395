import FoundationEssentials
import Systems
import Testing

@Suite struct StorageStatusTests {
    static func well() -> StorageStatus {
        var status = StorageStatus(engine: "ceph")
        status.monitors = .init(all: 3, working: 3)
        status.quorum = ["h1", "h2", "h3"]
        status.disks = .init(all: 3, working: 3)
        status.usedDisks = 3
        status.server = "h3"
        status.serverIsReady = true
        status.standbys = 2
        status.copies.objects = 1000
        status.copies.parts = 100
        status.space = .init(used: 10, total: 100)
        return status
    }

    static func changed(_ edit: (inout StorageStatus) -> Void) -> StorageStatus {
        var status = well()
        edit(&status)
        return status
    }

    struct Case: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var status: StorageStatus
        var problems: [String] = []
        var refusal: String?
        var doing: [String] = []
    }

    static let cases = [
        Case(testDescription: "all is well", status: well()),
        Case(
            testDescription: "Ceph does not answer",
            status: changed { $0.silence = "too few of its monitors can be reached" },
            problems: [
                "Ceph does not respond, so shared storage is unavailable: too few of its monitors can be reached"
            ],
            refusal: "Ceph does not respond"
        ),
        Case(
            testDescription: "one of three monitors is away",
            status: changed { $0.monitors.working = 2 },
            problems: ["2 of 3 Ceph monitors are up"],
            refusal: "2 of 3 Ceph monitors are up"
        ),
        Case(
            testDescription: "one of five monitors is away",
            status: changed { $0.monitors = .init(all: 5, working: 4) },
            problems: ["4 of 5 Ceph monitors are up"]
        ),
        Case(
            testDescription: "a disk is down and its copies are missing",
            status: changed {
                $0.disks.working = 2
                $0.copies.missing = 333
                $0.copies.missingShare = 0.333
                $0.copies.thin = 100
            },
            problems: ["2 of 3 Ceph disks are up", "100 % of the data in Ceph has too few replicas"],
            refusal: "some data in Ceph has too few replicas",
            doing: ["333 replicas are missing (33 %); they will be rebuilt when the disks are back"]
        ),
        Case(
            testDescription: "the missing copies are being made",
            status: changed {
                $0.copies.missing = 600
                $0.copies.missingShare = 0.02
                $0.copies.thin = 4
                $0.copies.recovering = 1
                $0.pace = .init(objects: 5, bytes: 20 << 20)
            },
            problems: ["4 % of the data in Ceph has too few replicas"],
            refusal: "some data in Ceph has too few replicas",
            doing: ["600 replicas are missing (2 %) and are being rebuilt, 20 MiB per second, about 2 min left"]
        ),
        Case(
            testDescription: "copies are being moved to a new disk",
            status: changed {
                $0.copies.misplaced = 7200
                $0.copies.recovering = 2
                $0.pace = .init(objects: 1, bytes: 4 << 20)
            },
            doing: ["7200 replicas are being rebalanced, 4 MiB per second, about 2 h left"]
        ),
        Case(
            testDescription: "data cannot be read",
            status: changed {
                $0.copies.blocked = 1
                $0.copies.thin = 1
                $0.copies.lost = 2
            },
            problems: [
                "2 Ceph objects have no available replica", "1 % of the data in Ceph cannot be read or written now",
            ],
            refusal: "some data in Ceph is unavailable"
        ),
        Case(
            testDescription: "a metadata server takes over",
            status: changed {
                $0.serverIsReady = false
                $0.standbys = 1
            },
            problems: ["another metadata server is taking over: shared storage will respond again shortly"]
        ),
        Case(
            testDescription: "no metadata server stands by",
            status: changed { $0.standbys = 0 },
            refusal: "Ceph has no standby metadata server"
        ),
        Case(
            testDescription: "there is no metadata server at all",
            status: changed {
                $0.server = nil
                $0.standbys = 0
            },
            problems: ["Ceph has no metadata server: shared storage is unavailable"],
            refusal: "Ceph has no standby metadata server"
        ),
        Case(
            testDescription: "the disks fill up",
            status: changed { $0.space = .init(used: 80, total: 100) },
            problems: ["the Ceph disks are 80 % full"]
        ),
        Case(
            testDescription: "Ceph warns of something else",
            status: changed { $0.warnings = ["Ceph warns: 1 pools have too few placement groups"] },
            problems: ["Ceph warns: 1 pools have too few placement groups"]
        ),
        Case(testDescription: "a plain directory on each host", status: StorageStatus(engine: "directory")),
    ]

    @Test(arguments: cases) func `the storage status describes its problems, refusal and current activity`(
        _ example: Case
    ) {
        #expect(example.status.problems == example.problems)
        #expect(example.status.refusal == example.refusal)
        #expect(example.status.doing == example.doing)
    }

    /// Seconds for which the mounts of hosts hang; nil of one that works.
    @Test(
        arguments: [
            ([nil, nil, nil], false, 1), ([60, nil, nil], false, 1), ([60, 60, nil], false, 2), ([5, 5, 5], false, 1),
            ([60], true, 2), ([60], false, 1), ([nil], true, 1),
        ] as [([Double?], Bool, Int)]
    )
    func `while Ceph does not answer, mounts that hang on two hosts prove an outage, or on the only one`(
        hanging: [Double?],
        isAlone: Bool,
        severity: Int
    ) {
        let now = Date(timeIntervalSince1970: 1000)
        let files = hanging.map { seconds in
            seconds.map { CephMountStatus(.hung, since: now - $0) } ?? CephMountStatus(.working)
        }
        for isLate in [true, false] {
            let status = StorageStatus.unanswered("x", isLate: isLate, files: files, isAlone: isAlone, now: now)
            #expect(status.severity == severity)
            #expect(status.refusal != nil)
        }
    }

    @Test func `the remaining time is estimated only while objects are being recovered`() {
        var status = Self.changed { $0.copies.missing = 5 }
        #expect(status.remaining == nil)
        status.pace = .init(objects: 0, bytes: 100)
        #expect(status.remaining == nil)
        status.pace = .init(objects: 10, bytes: 100)
        #expect(status.remaining == 1)
    }

    @Test func `the report says whether a host can fail`() {
        #expect(StorageReport(status: Self.well()).mayLoseAHost)
        #expect(!StorageReport(status: Self.changed { $0.monitors.working = 2 }).mayLoseAHost)
        #expect(!StorageReport(status: StorageStatus(engine: "directory")).mayLoseAHost)
    }

    @Test func `a monitor's slow operations come with the command that ends them`() {
        let told = "Ceph warns: 1 slow ops, oldest one blocked for 469 sec, mon.kestrel has slow ops"
        #expect(StorageStatus.addingRemedy(told).hasSuffix("-- systemctl restart ceph-mon@kestrel`"))
        #expect(
            StorageStatus.addingRemedy("Ceph warns: 1 slow ops, osd.2 has slow ops")
                == "Ceph warns: 1 slow ops, osd.2 has slow ops"
        )
    }
}
