import Planning
import Systems
import Testing

/// Each test tells one way a volume changes hands, from the side of the host `b`, whose mount's client is `b1`.
@Suite struct HandoverTests {
    typealias Lock = Handover.Lock

    static func lock(_ host: String, _ client: String? = nil, locker: String = "client.1") -> Lock {
        Lock(locker: locker, cookie: host, host: host, client: client ?? "\(host)1")
    }

    static func looking(at lock: Lock?, doubtful: String? = nil) -> Handover {
        var handover = Handover(host: "b", client: "b1", doubtful: doubtful)
        handover.saw(lock)
        return handover
    }

    /// `a` has it, does not answer, and is known to be gone.
    static func gone(_ lock: Lock = lock("a")) -> Handover {
        var handover = looking(at: lock)
        handover.heard(.silent)
        handover.judged(.gone)
        return handover
    }

    @Test func `a handover begins by reading the lock`() {
        #expect(Handover(host: "b", client: "b1").next() == .look)
    }

    @Test func `a free volume is taken`() {
        var handover = Self.looking(at: nil)
        #expect(handover.next() == .take("b1"))
        handover.took(true)
        #expect(handover.next() == .done)
    }

    @Test func `a host that loses the race for the lock asks the winner to release it`() {
        var handover = Self.looking(at: nil)
        handover.took(false)
        #expect(handover.next() == .look)
        handover.saw(Self.lock("c"))
        #expect(handover.next() == .ask("c"))
    }

    @Test func `a lock that this host already holds needs no action`() {
        #expect(Self.looking(at: Self.lock("b")).next() == .done)
    }

    @Test func `a lock whose release had an unknown outcome is broken and acquired again`() {
        var handover = Self.looking(at: Self.lock("b"), doubtful: "client.1")
        #expect(handover.next() == .breakLock(Self.lock("b")))
        handover.broke()
        #expect(handover.next() == .take("b1"))
    }

    @Test func `doubt about an earlier lock does not affect a later one`() {
        #expect(Self.looking(at: Self.lock("b", locker: "client.2"), doubtful: "client.1").next() == .done)
    }

    @Test func `after a reboot the client of this host's earlier mount is blocklisted before the lock is renewed`() {
        var handover = Self.looking(at: Self.lock("b", "b0"))
        #expect(handover.next() == .confirm(host: "b"))
        handover.confirmed(blocked: [], mounted: ["b1", "b0"])
        #expect(handover.next() == .blocklist(host: "b", client: "b0"))
        handover.blocklist()
        #expect(handover.next() == .confirm(host: "b"))
        // Its present client has the files mounted too, and must not be blocklisted.
        handover.confirmed(blocked: ["b0"], mounted: ["b1"])
        #expect(handover.next() == .breakLock(Self.lock("b", "b0")))
    }

    @Test func `another host that holds the lock is asked to release it`() {
        #expect(Self.looking(at: Self.lock("a")).next() == .ask("a"))
    }

    @Test func `a volume in use on another host is refused`() {
        var handover = Self.looking(at: Self.lock("a"))
        handover.heard(.held)
        #expect(handover.next() == .refuse(.held("a")))
    }

    @Test func `a volume is refused while its holder is unsure whether it is in use`() {
        var handover = Self.looking(at: Self.lock("a"))
        handover.heard(.unsure)
        #expect(handover.next() == .refuse(.unsure("a")))
    }

    @Test func `the lock is read again after the holder reports its release`() {
        var handover = Self.looking(at: Self.lock("a"))
        handover.heard(.letGo)
        #expect(handover.next() == .look)
        handover.saw(nil)
        #expect(handover.next() == .take("b1"))
    }

    @Test func `a holder that reports a release but keeps the lock is asked three times`() {
        var handover = Self.looking(at: Self.lock("a"))
        for _ in 1...3 {
            #expect(handover.next() == .ask("a"))
            handover.heard(.letGo)
            handover.saw(Self.lock("a"))
        }
        #expect(handover.next() == .refuse(.held("a")))
    }

    @Test func `other hosts are consulted before an unresponsive holder is fenced`() {
        var handover = Self.looking(at: Self.lock("a"))
        handover.heard(.silent)
        #expect(handover.next() == .judge("a"))
    }

    @Test(arguments: [
        (Absence.present, Handover.Refusal.silentButReady("a")), (.unclear, .unclear("a")),
    ]) func `an unresponsive host that may be alive keeps its volume`(absence: Absence, refusal: Handover.Refusal) {
        var handover = Self.looking(at: Self.lock("a"))
        handover.heard(.silent)
        handover.judged(absence)
        #expect(handover.next() == .refuse(refusal))
    }

    @Test func `a host that is gone is blocklisted, that is confirmed, and only then is its lock broken`() {
        var handover = Self.gone()
        #expect(handover.next() == .confirm(host: "a"))
        handover.confirmed(blocked: ["x"], mounted: nil)
        #expect(handover.next() == .blocklist(host: "a", client: "a1"))
        handover.blocklist()
        #expect(handover.next() == .confirm(host: "a"))
        handover.confirmed(blocked: ["x", "a1"], mounted: nil)
        #expect(handover.next() == .breakLock(Self.lock("a")))
        handover.broke()
        #expect(handover.next() == .take("b1"))
        handover.took(true)
        #expect(handover.next() == .done)
    }

    @Test func `a host that others have blocklisted already is not blocklisted again`() {
        var handover = Self.gone()
        handover.confirmed(blocked: ["a1"], mounted: [])
        #expect(handover.next() == .breakLock(Self.lock("a")))
    }

    @Test func `a handover is refused if Ceph does not confirm the blocklisting`() {
        var handover = Self.gone()
        handover.confirmed(blocked: [], mounted: nil)
        handover.blocklist()
        handover.confirmed(blocked: [], mounted: nil)
        #expect(handover.next() == .refuse(.unconfirmed("a")))
    }

    @Test func `a host that remounted the files after it took the lock is blocklisted in both its clients`() {
        var handover = Self.gone()
        handover.confirmed(blocked: ["a1"], mounted: ["a2"])
        #expect(handover.next() == .blocklist(host: "a", client: "a1"))
        handover.blocklist()
        handover.confirmed(blocked: ["a1", "a2"], mounted: ["a2"])
        #expect(handover.next() == .breakLock(Self.lock("a")))
    }

    @Test func `a lock that names no client is broken only when all clients of its host are known and blocklisted`() {
        let lock = Lock(locker: "client.1", cookie: "a", host: "a", client: nil)
        var blind = Self.gone(lock)
        blind.confirmed(blocked: ["a1"], mounted: nil)
        #expect(blind.next() == .blocklist(host: "a", client: nil))
        var seeing = Self.gone(lock)
        seeing.confirmed(blocked: ["a1"], mounted: ["a1"])
        #expect(seeing.next() == .breakLock(lock))
    }

    @Test func `a lock under this host's name that names no client is never broken`() {
        var handover = Self.looking(at: Lock(locker: "client.1", cookie: "b", host: "b", client: nil))
        handover.blocklist()
        handover.confirmed(blocked: [], mounted: ["b1"])
        #expect(handover.next() == .refuse(.unconfirmed("b")))
    }

    @Test func `what was found out about one holder does not count against the next`() {
        var handover = Self.gone()
        handover.confirmed(blocked: ["a1"], mounted: [])
        handover.saw(Self.lock("c", locker: "client.3"))
        handover.heard(.silent)
        #expect(handover.next() == .judge("c"))
        handover.judged(.gone)
        #expect(handover.next() == .confirm(host: "c"))
    }

    @Test func `a holder that comes back in the middle and takes the lock again is asked, not blocklisted`() {
        var handover = Self.gone()
        handover.confirmed(blocked: ["a1"], mounted: [])
        handover.broke()
        handover.took(false)
        handover.saw(Self.lock("a", "a2", locker: "client.9"))
        #expect(handover.next() == .ask("a"))
    }

    @Test func `when two hosts fence the same holder, the slower one asks the winner for the lock`() {
        var handover = Self.gone()
        handover.confirmed(blocked: ["a1"], mounted: [])
        // The other one was quicker: breaking found nothing, taking found the lock taken.
        handover.broke()
        handover.took(false)
        #expect(handover.next() == .look)
        handover.saw(Self.lock("c", locker: "client.3"))
        #expect(handover.next() == .ask("c"))
    }

    @Test func `a handover fails with Ceph's error when Ceph does not respond`() {
        var handover = Self.gone()
        handover.failed(.cephSilent("no answer"))
        #expect(handover.next() == .refuse(.cephSilent("no answer")))
    }

    @Test(arguments: [
        Handover.Refusal.held("a"), .unsure("a"), .silentButReady("a"), .unclear("a"), .unconfirmed("a"),
        .cephSilent("w"), .notMounted("w"),
    ]) func `each refusal says which volume and what to type next`(refusal: Handover.Refusal) {
        let failure = refusal.failure(volume: "site_pages")
        #expect(failure.what.contains("site_pages"))
        #expect(failure.next?.isEmpty == false)
        #expect(refusal.retryPeriod >= .seconds(2))
        #expect(refusal.retryPeriod <= .seconds(30))
    }

    @Test func `a lock's description round-trips, and foreign text names no holder`() {
        let holder = VolumeHolder(host: "a", client: "10.0.0.1:0/5", since: 7)
        #expect(holder.text == #"{"client":"10.0.0.1:0/5","host":"a","since":7}"#)
        #expect(VolumeHolder(holder.text) == holder)
        #expect(VolumeHolder("by hand") == nil)
    }
}
