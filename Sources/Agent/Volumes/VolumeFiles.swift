import DataStores
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// The directories of the volumes, changed through ``VolumeRunner`` alone.
struct VolumeFiles: LocalVolumes {
    struct Measure: Sendable, Equatable {
        var size: Int?
        var quota: Int?
    }

    let runner: VolumeRunner
    /// Where the config lies.
    var configPath = VolumeConfig.path
    var mounts: @Sendable () -> MountTable = { MountTable.own() }

    let reader = FileSystemReader(mostStuck: 8)
    private let memo = FileMemo<VolumeConfig>()

    /// Never an old one: an apply may have written it just now.
    func config() throws -> VolumeConfig { try memo.value(of: configPath) { try readConfig() } }

    private func readConfig() throws -> VolumeConfig {
        guard let data = FileManager.default.contents(atPath: configPath) else {
            throw Planning.Failure(.failed, "this host does not know of volumes yet", next: "trivet apply")
        }
        do {
            return try JSONDecoder().decode(VolumeConfig.self, from: data)
        } catch {
            throw Planning.Failure(
                .failed,
                "\(configPath) is not valid",
                words: "\(error)",
                next: "`trivet apply` rewrites it"
            )
        }
    }

    /// Whether the volume is there, on the file system that the estate wants.
    func exists(_ name: String, within seconds: Double) async throws -> Bool {
        let status = try await perform { $0.command("has_volume", [name], within: seconds) }.status
        if status == VolumeScripts.Refusal.missing.rawValue { return false }
        try Self.expect(status == 0, "looking for the volume \(name)", status: status)
        return true
    }

    func make(_ name: String, quota: Int?, within seconds: Double) async throws {
        try await succeed("making the volume \(name)") { scripts in
            guard let quota else { return scripts.command("make_volume", [name, ""], within: seconds) }
            return scripts.keeping("make_volume", [name, String(quota)], within: seconds)
        }
    }

    func setQuota(_ name: String, bytes: Int) async throws {
        try await succeed("setting the quota of \(name)") {
            $0.keeping("set_quota", ["volumes/\(name)", String(bytes)], within: 30)
        }
    }

    func setRegistryQuota(bytes: Int) async throws {
        try await succeed("setting the quota of the registry") {
            $0.keeping("set_quota", ["registry", String(bytes)], within: 30)
        }
    }

    /// Nil when there was no such volume.
    func remove(_ name: String, now: Int) async throws -> TrashName? {
        let result = try await succeed("removing the volume \(name)") {
            $0.command("remove_volume", [name, String(now)], within: 60)
        }
        return result.lines.first.flatMap { Int($0) }.map { TrashName(name: name, seconds: $0) }
    }

    /// With the quota of the one that was there.
    func replace(_ name: String, by other: String, keeping aside: String) async throws {
        let quota = try config().engine == .ceph ? try await measure(within: 30)[name]?.quota : nil
        if let quota { try await setQuota(other, bytes: quota) }
        try await succeed("putting \(other) in the place of \(name)") {
            $0.command("replace_volume", [name, other, aside], within: 60)
        }
    }

    func restore(_ trash: TrashName) async throws {
        try await succeed("restoring the volume \(trash.name)") {
            $0.command("restore_removed", [trash.name, String(trash.seconds)], within: 60)
        }
    }

    /// What is large takes long; whoever else asks is not held up by it.
    func purge(_ trash: TrashName) async throws {
        try await succeed("purging \(trash.text)") { $0.keeping("purge", [trash.text], within: 3600).whileProgressing }
    }

    private func perform(_ command: (VolumeScripts) -> Command) async throws -> CommandResult {
        let config = try config()
        try checkMount(config)
        let result = try await runner.run(command(VolumeScripts(config: config)))
        if let refusal = VolumeScripts.Refusal(rawValue: result.status) { try check(refusal, config) }
        return result
    }

    @discardableResult
    func succeed(_ what: String, _ command: (VolumeScripts) -> Command) async throws -> CommandResult {
        let result = try await perform(command)
        try Self.expect(result.succeeded, what, status: result.status, words: result.errors)
        return result
    }

    private static func expect(_ good: Bool, _ what: String, status: Int32, words: String = "") throws {
        guard !good else { return }
        switch VolumeScripts.Refusal(rawValue: status) {
        case .missing: throw Planning.Failure(.invalid, "\(what) failed: it does not exist")
        case .present: throw Planning.Failure(.invalid, "\(what) failed: it exists already")
        case .setAside:
            let names = words.split(separator: "\n").joined(separator: " and ")
            throw Planning.Failure(
                .refused,
                "\(what) failed: its replacement was interrupted, and the files are in \(names)",
                next: "repeat the interrupted command, or put the files in place with `trivet volume replace`"
            )
        case .tool:
            throw Planning.Failure(
                .failed,
                "\(what) failed",
                words: words,
                next: "is the package `attr` installed on the host? `trivet apply` installs it"
            )
        default: throw Planning.Failure(.failed, "\(what) failed", words: Planning.Failure.tail(words, lines: 3))
        }
    }
}

extension VolumeFiles {
    /// The kernel's own list of mounts says what is there without touching it.
    func checkMount(_ config: VolumeConfig) throws {
        let type = mounts().type(at: config.root)
        let isCeph = type == "ceph" || (type?.hasPrefix("fuse.ceph") ?? false)
        switch config.engine {
        case .ceph where !isCeph:
            let seen = type.map { "it is \($0)" } ?? "nothing is mounted there"
            throw Self.wrongPlace("\(config.root) is not CephFS: \(seen)")
        case .directory where isCeph:
            throw Self.wrongPlace("\(config.root) is CephFS, but the estate wants a plain directory there")
        default: break
        }
    }

    /// What the script saw when it stood there.
    func check(_ refusal: VolumeScripts.Refusal, _ config: VolumeConfig) throws {
        switch refusal {
        case .noRoot: throw Self.wrongPlace("\(config.root) is not there")
        case .otherFileSystem: throw Self.wrongPlace("\(config.root) is not on the file system that the estate wants")
        case .noVolumes: throw Self.wrongPlace("\(config.root)/volumes is not there; is its disk mounted?")
        case .missing, .present, .tool, .setAside: break
        }
    }

    private static func wrongPlace(_ what: String) -> Planning.Failure {
        Planning.Failure(.refused, what, next: "`trivet plan` tells what is amiss, `trivet apply` mounts it")
    }
}
