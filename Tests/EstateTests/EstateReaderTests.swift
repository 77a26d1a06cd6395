import TestSupport
@testable import Estate
import Testing

@Suite struct `Reading an estate` {
    @Test(arguments: Golden.all(in: "estates"))
    func `the parsed estate or its errors match the golden file`(golden: Golden) throws {
        let reading = EstateReader.read(golden.input, file: "trivet.yaml")
        #expect((reading.value == nil) == !reading.faults.isEmpty)
        let notes = reading.notes.map { "\nnote \($0)" }.joined()
        let described = reading.value.map(describe) ?? reading.faults.map(\.description).joined(separator: "\n")
        try golden.check(described + notes)
    }

    @Test func `a minimal file of three lines is valid`() {
        let reading = EstateReader.read("estate: x\nhosts:\n  box: local\n", file: "trivet.yaml")
        #expect(
            reading.value
                == Estate(
                    name: "x",
                    hosts: [Host(name: "box", ssh: .local, address: "127.0.0.1")],
                    monitoring: MonitoringSpec()
                )
        )
    }

    @Test(arguments: [
        "", "\n\n", "# nothing\n", "- a\n", "text", "estate: [", "estate:\n\tx: 1\n", "\u{0}\u{1}\u{2}", "a: &a [*a]",
        "a: *b", "---\n---\n", "? [a]\n: b\n", "{{{{", "&a *a", "!secret x", "a: !!binary x", "%YAML 9.9\n---\na: b",
    ])
    func `a file that does not describe an estate gets an error with a remedy`(text: String) {
        let reading = EstateReader.read(text, file: "trivet.yaml")
        #expect(reading.value == nil)
        #expect(!reading.faults.isEmpty)
        #expect(reading.faults.allSatisfy { !$0.problem.isEmpty && !$0.remedy.isEmpty })
    }

    @Test func `a byte order mark and Windows line ends are harmless`() throws {
        let bytes = Array("\u{feff}estate: x\r\nhosts:\r\n  box: local\r\n".utf8)
        let reading = EstateReader.read(try TextFile.decode(bytes, named: "trivet.yaml"), file: "trivet.yaml")
        #expect(reading.faults == [])
    }

    @Test(arguments: ["brackets", "dashes", "aliases"])
    func `excessive nesting and alias expansion are rejected`(of: String) {
        let aliases = (1..<40).map { "a\($0): &a\($0) [*a\($0 - 1),*a\($0 - 1)]\n" }.joined()
        let text =
            switch of {
            case "brackets": String(repeating: "[", count: 50_000)
            case "dashes": String(repeating: "- ", count: 50_000)
            default: "a0: &a0 [x,x]\n" + aliases
            }
        #expect(EstateReader.read(text, file: "trivet.yaml").value == nil)
    }

    @Test func `secrets are listed with their places`() {
        let text = "estate: x\nhosts: { box: local }\nregistries:\n  r.example: { user: u, password: !secret pull }\n"
        let reading = EstateReader.read(text, file: "trivet.yaml")
        let use = SecretUse(
            name: "pull",
            file: "trivet.yaml",
            line: 4,
            column: 35,
            path: "registries.r.example.password"
        )
        #expect(reading.secretUses == [use])
        #expect(use.missing(among: ["push-key"]).remedy == "run `trivet secret set pull`")
        #expect(use.missing(among: ["pul"]).remedy == "did you mean `pul`? Otherwise, run `trivet secret set pull`")
    }

    @Test func `a randomly corrupted file never crashes the reader`() {
        var random = SeededGenerator(seed: 20_240_229)
        let valid = Array(
            Golden.all(in: "estates").map(\.input).max { $0.count < $1.count }.map(\.utf8) ?? "estate: x".utf8
        )
        for _ in 0..<300 {
            var bytes = valid
            for _ in 0..<Int.random(in: 1...12, using: &random) { mutate(&bytes, using: &random) }
            let reading = EstateReader.read(String(decoding: bytes, as: UTF8.self), file: "trivet.yaml")
            #expect((reading.value == nil) == !reading.faults.isEmpty)
        }
    }

    private func mutate(_ bytes: inout [UInt8], using random: inout SeededGenerator) {
        guard !bytes.isEmpty else { return }
        let place = Int.random(in: 0..<bytes.count, using: &random)
        switch Int.random(in: 0..<4, using: &random) {
        case 0: bytes[place] = UInt8.random(in: 0...255, using: &random)
        case 1: bytes[place] = "{}[]:,&*!|>-#'\"\n\t %@".utf8.randomElement(using: &random) ?? 0
        case 2: bytes.removeSubrange(place..<min(bytes.count, place + Int.random(in: 1...40, using: &random)))
        default: bytes.insert(contentsOf: bytes[place..<min(bytes.count, place + 60)], at: place)
        }
    }

    private func describe(_ estate: Estate) -> String {
        var lines = ["estate \(estate.name)"]
        lines += estate.hosts.map { host in
            (["host \(host.name) \(host.ssh) \(host.address)"] + host.disks).joined(separator: " ")
        }
        let network = estate.network
        let range = network.privateRange.map(\.description) ?? "none"
        lines.append("network private \(range) admin \(network.admin) service \(network.service)")
        lines += network.open.map { "  open \($0) from \($0.sources.map { "\($0)" } ?? "everywhere")" }
        lines.append("storage \(estate.storage.engine.rawValue) keep removed \(estate.storage.keepRemovedDays) days")
        lines += estate.database.map(describe) ?? []
        lines += estate.registries.map { "login \($0.server) \($0.user) !secret \($0.password.name)" }
        lines.append("registry \(estate.registry?.server ?? "off")")
        if let registry = estate.registry, registry.takesFromContainers || !registry.builders.isEmpty {
            let containers = registry.takesFromContainers ? "containers" : "no container"
            lines.append("  builders \(registry.builders.map(\.description)) and \(containers)")
        }
        if let name = estate.consoleName { lines.append("console \(name)") }
        if let quota = estate.registry?.quota { lines.append("  quota \(quota)") }
        for stack in estate.stacks {
            lines.append("stack \(stack.name) \(stack.compose) update \(stack.update.rawValue)")
            lines += stack.routes.map { "  route \($0.hostName) → \($0.service):\($0.port)" }
            lines += stack.environment.map { "  env \($0.name) = \($0.value)" }
            lines += stack.volumes.map(describe)
        }
        if let backup = estate.backup {
            lines.append(
                "backup \(backup.target) as \(backup.user ?? "nobody") !secret \(backup.password?.name ?? "none")"
            )
            lines.append(
                "  every \(backup.every) s, databases every \(backup.databaseEvery) s, without \(backup.without)"
            )
            lines.append("  keep \(backup.keep.daily), \(backup.keep.weekly), \(backup.keep.monthly)")
            lines.append("  append only \(backup.appendOnly), drill \(backup.drill.map { "each \($0) s" } ?? "off")")
        }
        lines.append("edge \(estate.edge.port)")
        lines += describe(estate.edge)
        if let window = estate.upgradeHosts {
            lines.append("upgrade hosts weekday \(window.weekday ?? -1) minute \(window.minute)")
        }
        return lines.joined(separator: "\n")
    }

    private func describe(_ edge: EdgeSpec) -> [String] {
        var lines: [String] = []
        if let spec = edge.cloudflare {
            let network = spec.network ? " and the private network" : ""
            lines.append("  cloudflare \(spec.account) \(spec.zones) !secret \(spec.token.name)\(network)")
            lines += spec.protected.map { "    \($0.hostName) for \($0.people)" }
        }
        if let spec = edge.acme {
            lines.append("  acme \(spec.email ?? "nobody") \(spec.directory) root \(spec.root ?? "public")")
        }
        if !edge.internalNames.isEmpty { lines.append("  internal \(edge.internalNames)") }
        return lines
    }

    private func describe(_ database: DatabaseSpec) -> [String] {
        let sizes = [("memory", database.memory), ("cache", database.cache)].compactMap { name, size in
            size.map { " \(name) \($0)" }
        }
        let engine = "database \(database.engine.rawValue)\(sizes.joined())"
        let rules = " failure detection \(database.detection.rawValue) causal \(database.causality.rawValue)"
        return [engine + rules] + database.databases.map { "  database \($0.name) of \($0.owner.name)" }
            + database.allUsers.map(describe)
    }

    private func describe(_ user: DatabaseUser) -> String {
        let more =
            (user.causality.map { " causal \($0.rawValue)" } ?? "") + (user.connections.map { " at most \($0)" } ?? "")
            + (user.isExactlyOnce ? " exactly once" : "")
        return "  user \(user.name) !secret \(user.password.name) writes \(user.writes) reads \(user.reads)"
            + " \(user.routing.rawValue)\(more)"
    }

    private func describe(_ volume: VolumeSpec) -> String {
        let quota = volume.quota.map { " quota \($0)" } ?? ""
        let snapshots = volume.snapshots.map { " a snapshot each \($0.every) s, \($0.keep) kept" } ?? ""
        return "  volume \(volume.name)\(quota)\(volume.exclusive ? " exclusive" : "")\(snapshots)"
    }
}
