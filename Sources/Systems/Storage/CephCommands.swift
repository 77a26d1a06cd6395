package import Estate
package import Planning

/// What is done on a host for Ceph: calls of the functions in `ceph.sh`. Keys are handed in by standard input.
package enum CephCommands {
    /// Prints the keys of a new cluster, which stay on the host until its bootstrap is done.
    package static let makeSeed = call("make_seed")
    package static func putSeed(_ seed: Secret) -> Command { call("put_seed", input: seed) }
    package static let removeSeed = call("remove_seed")

    /// Makes one of the first monitors of the goal's cluster, from the seed, and starts it.
    package static func create(_ host: String, _ goal: CephGoal) -> Command {
        let monitors = goal.members.filter(\.isMonitor)
        let addresses = monitors.flatMap { ["--addv", $0.host, "[v2:\($0.address):3300]"] }
        return call("create_monitor", [host, goal.fsid, CephNames.keyring(CephNames.admin)] + addresses)
    }

    /// Makes a monitor of a cluster that lives.
    ///
    /// - Parameter map: the cluster's map of its monitors, in Base64.
    package static func addMonitor(_ member: CephGoal.Member, fsid: String, map: String, key: Secret) -> Command {
        call("add_monitor", [member.host, fsid, member.address, map], input: key)
    }

    package static func removeMonitor(_ host: String) -> Command {
        call("remove_monitor", [host, CephNames.keyring(CephNames.admin)])
    }

    package static func start(unit: String) -> Command { call("start_unit", [unit]) }

    package static func putKey(of user: String, _ key: Secret) -> Command {
        call("put_key", [user, CephNames.keyring(user)], input: key)
    }

    package static func serve(_ server: CephServer, on host: String, key: Secret) -> Command {
        call("serve", [server.rawValue, host], input: key)
    }

    package static func remove(_ server: CephServer, on host: String) -> Command {
        call("remove_server", [server.rawValue, host])
    }

    /// Prints what is on a disk, one thing a line.
    package static func contents(of disk: String) -> Command {
        file.call("contents", [disk], shell: ["sh"], timeout: 30)
    }

    /// Looks at the disk once more and notes that it is being made into an OSD; prints the OSD's UUID.
    package static func beginOSD(on disk: String) -> Command { call("begin_osd", [disk]) }

    /// Makes the OSD and starts it.
    package static func makeOSD(_ id: Int, uuid: String, disk: String, key: Secret) -> Command {
        call("make_osd", ["\(id)", disk, uuid], input: key)
    }

    /// Gives an OSD that lies whole on a disk its directory back.
    package static func adoptOSD(_ id: Int, disk: String, key: Secret) -> Command {
        call("adopt_osd", ["\(id)", disk], input: key)
    }

    /// Stops a dead or an empty OSD for good.
    package static func stopOSD(_ id: Int) -> Command { call("stop_osd", ["\(id)"]) }
    /// Of one that Ceph no longer has; its disk is left as it is.
    package static func removeOSD(_ id: Int) -> Command { call("remove_osd", ["\(id)"]) }

    static let file = ShellFile(PackageResources.ceph_sh)

    private static func call(_ function: String, _ arguments: [String] = [], input: Secret? = nil) -> Command {
        file.call(function, arguments, input: input?.reveal(), timeout: 180)
    }
}
