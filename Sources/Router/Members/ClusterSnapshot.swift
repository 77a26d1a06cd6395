import RouterProtocol

/// A snapshot of the state of all database members. Each event loop has its own copy.
struct ClusterSnapshot: Sendable, Equatable {
    struct Member: Sendable, Equatable {
        var name: String
        var address: String
        var port: Int
        var condition = MemberCondition.unknown
        /// The number of times that the router has seen the cluster evict this member.
        var departures = 0
        /// Whether this member blocks the cluster's writes through flow control while it commits nothing itself.
        var holdsUp = false
        /// Whether `wsrep_sync_wait` is slow on this member, because it is behind or busy with a schema change.
        var isLagging = false
        /// The member's place in Galera, or nil if it is a standalone server or has not been checked yet.
        var cluster: Cluster?

        /// Whether the member was lost, or has left the primary component, since an earlier snapshot.
        func hasLeft(since earlier: Member) -> Bool {
            if case .lost = condition, condition != earlier.condition { return true }
            return departures > earlier.departures || cluster?.size == 0 && earlier.cluster?.size ?? 0 > 0
        }

        func isAt(_ place: RouterSettings.Member) -> Bool {
            name == place.name && address == place.address && port == place.port
        }
    }

    struct Cluster: Sendable, Equatable {
        /// The number of members in the primary component, or 0 if this member is outside it.
        var size: Int
        var isExemptFromMajority = false
    }

    /// All members since the router started, including removed ones. Connections and counters refer to them by index.
    private(set) var members: [Member] = []
    /// The indices of the current members, in the order in which they become the writer if none is assigned.
    private(set) var order: [Int] = []
    /// The index of the member that receives writes.
    var writer: Int?
    /// The latest writer assignment that the router has received.
    var assignment: WriterAssignment?
    /// The index of the member that runs on this host.
    private(set) var local: Int?

    /// The databases whose reads must go to the writer, because they have tables that Galera does not replicate.
    var unreplicated = UnreplicatedDatabases.named([])

    /// The server version that the router reports to clients.
    var version = "5.5.5-10.11.0-MariaDB"

    init(_ members: [RouterSettings.Member] = [], host: String = "") { adopt(members, host: host) }

    /// Replaces the list of current members. A member whose address has changed counts as a new member.
    mutating func adopt(_ wanted: [RouterSettings.Member], host: String) {
        let before = order
        order = wanted.map { member in
            if let known = before.first(where: { members[$0].isAt(member) }) { return known }
            members.append(Member(name: member.name, address: member.address, port: member.port))
            return members.count - 1
        }
        for index in before where !order.contains(index) { members[index].condition = .removed }
        local = index(of: host)
    }

    func index(of name: String) -> Int? { order.first { members[$0].name == name } }

    mutating func set(_ condition: MemberCondition, of index: Int) {
        if order.contains(index) { members[index].condition = condition }
    }

    mutating func set(holdsUp: Bool, of index: Int) { members[index].holdsUp = holdsUp }

    mutating func set(isLagging: Bool, of index: Int) { members[index].isLagging = isLagging }

    mutating func set(_ cluster: Cluster?, of index: Int) { members[index].cluster = cluster }

    /// The number of other members that must have a commit of this member before its client hears of it.
    func confirmations(for index: Int) -> Int {
        guard let cluster = members[index].cluster else { return 0 }
        guard cluster.isExemptFromMajority else { return order.count / 2 }
        // A member that still receives its first data counts towards the cluster's size, but can confirm nothing.
        return min(cluster.size, 1 + order.count { $0 != index && isReadable($0) }) / 2
    }

    /// Whether enough members are available to confirm a commit of this member.
    func hasMajority(with index: Int) -> Bool {
        let needed = confirmations(for: index)
        return needed == 0
            || members[index].cluster?.size ?? 0 > needed && order.count { $0 != index && isReadable($0) } >= needed
    }

    mutating func depart(_ index: Int) { members[index].departures += 1 }

    func isWritable(_ index: Int) -> Bool { members.indices.contains(index) && members[index].condition.takesWrites }
    func isReadable(_ index: Int) -> Bool { members.indices.contains(index) && members[index].condition.takesReads }

    /// Returns the member that serves a session's reads, or nil if they go to the writer.
    func reader(_ policy: RouterSettings.Policy, seed: Int) -> Int? {
        if policy == .any {
            let others = order.filter { $0 != writer && isReadable($0) }
            return others.isEmpty ? nil : others[seed % others.count]
        }
        guard let local, local != writer, isReadable(local) else { return nil }
        return local
    }

    /// Returns the member for a session's main connection, which carries its writes and transactions.
    func main(_ policy: RouterSettings.Policy) -> Int? {
        guard policy == .local else { return writer }
        if let local, isWritable(local) { return local }
        return writer
    }

    /// The condition of every member, for the error message when no member is available.
    var states: String {
        order.map { "\(members[$0].name) \(members[$0].condition.words)" }.joined(separator: ", ")
    }
}

/// The health of a database member, which determines whether it receives reads and writes.
enum MemberCondition: Sendable, Equatable {
    case unknown
    case usable
    /// The member is read-only, desynced or a state transfer donor. It serves only reads, once it has caught up.
    case readable(String)
    case unusable(String)
    /// The member is unresponsive and has been evicted or has timed out. Pending requests will get no response.
    case lost(String)
    /// The member was removed from the router's settings.
    case removed

    var takesWrites: Bool { self == .usable }

    var takesReads: Bool {
        switch self {
        case .usable, .readable: true
        default: false
        }
    }

    var words: String {
        switch self {
        case .unknown: "has not been checked yet"
        case .usable: "is usable"
        case .removed: "is no longer a member"
        case .readable(let why), .unusable(let why), .lost(let why): why
        }
    }
}
