import Escaping
import Foundation
import Hosts
import Planning
import Testing

extension RealKernel {
    @Test func `a worker with the kernel's CephFS client loses no write and never has a second writer beside it`()
        async throws
    {
        let lab = try await WorkerDrill.makeEstate()
        try await Vault.beside(lab) { vault in
            try await CountingWriter.listening(to: lab) { counter in
                let drill = WorkerDrill(lab: lab, counter: counter)
                try await Self.step("deployment") { try await drill.deploy(savingTo: vault) }
                try await Self.step("stop during a backup") { try await drill.stopServiceDuringBackup() }
                try await Self.step("quota and snapshot") { try await drill.useAdminMount() }
                try await Self.step("refused data") { try await drill.refuseUnflushedData() }
                try await Self.step("lost metadata server") { try await drill.loseMetadataServer() }
                try await Self.step("cut link") { try await drill.cutLink() }
                try await Self.step("freeze") { try await drill.freeze() }
                try await Self.step("power-off") { try await drill.powerOff() }
                try await Self.step("reboot") { try await drill.rebootUnderWriter() }
                try await counter.expectNothingLostOrOverlapping(asking: "kestrel")
            }
        }
        try await Labs.down(lab.name)
    }
}

/// Three hosts in containers keep the files. The fourth, a virtual machine, mounts them with the kernel's client.
private struct WorkerDrill {
    let lab: TestLab
    let counter: CountingWriter
    private let worker = "heron"
    private let managers = ["kestrel", "merlin", "osprey"]

    static func makeEstate() async throws -> TestLab {
        try await Labs.down(Labs.three)
        let lab = try await Labs.up("test-worker", "--hosts", "4", "--vm", "heron")
        for host in lab.hosts.dropLast() {
            try lab.edit("trivet.yaml", "address: \(host.private) }", "address: \(host.private), disks: [/dev/vdb] }")
        }
        try lab.append("monitoring: off\nrebalance: off\n")
        try await lab.succeed("init")
        try await RealKernel.step("first apply") { try await lab.succeed("apply", "--yes") }
        return lab
    }

    func deploy(savingTo vault: Vault) async throws {
        #expect(try await lab.output(on: worker, "findmnt -no FSTYPE /srv/trivet") == "ceph")
        try await lab.buildGuestbook()
        try lab.write(
            "ledger.yaml",
            """
            services:
              counter:
                image: registry.internal:5000/guestbook
                command: [count, "\(lab.internet)", "\(CountingWriter.port)"]
                volumes: [lines:/data]
                deploy: { placement: { constraints: [node.labels.shunned != yes] } }
              archive:
                image: registry.internal:5000/guestbook
                command: [sleep, "86400"]
                stop_signal: SIGKILL
                volumes: [archive:/data]
                deploy: { placement: { constraints: [node.hostname == \(worker)] } }
            volumes: { lines: {}, archive: {} }
            """
        )
        try lab.append("stacks:\n  ledger: { compose: ledger.yaml }\n")
        try await lab.onAll("docker pull --quiet registry.internal:5000/guestbook")
        try await lab.succeed("apply", "--yes")
        try lab.append("backup: \(vault.place)\n")
        try await lab.succeed("backup", "init", "--yes")
        try await lab.succeed("backup", "run")
    }

    /// The backup mounts the files a second time. Releasing another volume meanwhile must not blocklist the host's own mount.
    func stopServiceDuringBackup() async throws {
        let writer = try await bringCounterToWorker()
        let client = try await mountClient()
        try await lab.output(
            on: "kestrel",
            "head -c 40M /dev/urandom > /srv/trivet/volumes/ledger_archive/large && sync -f /srv/trivet"
        )
        let job = #"{"save":{"_0":"volume/ledger_archive"}}"#
        try await eventually("the worker begins the backup", within: RealKernel.timeout, every: .seconds(2)) {
            try await agent("/v1/backups/start", body: job) == "{}"
        }
        try await eventually("the backup has mounted the files", within: RealKernel.timeout, every: .seconds(3)) {
            try await isSaving()
        }
        try await lab.succeed("service", "pause", "ledger_archive")
        try await eventually("the volume is released", within: RealKernel.timeout, every: .seconds(1)) {
            try await !lab.output(on: "kestrel", "rados -p trivet_fence lock info ledger_archive holder").contains(
                worker
            )
        }
        #expect(try await mountClient() == client)
        #expect(try await isSaving(), "the backup ended before the service stopped, so this step shows nothing")
        // The job writes its exit code a while after it has unmounted the files.
        var log = ""
        try await eventually("the backup ends", within: RealKernel.timeout, every: .seconds(10)) {
            log = try await lab.output(on: worker, "tail -n 4 /var/lib/trivet/backups/volume@ledger_archive")
            return log.contains("\nEND ")
        }
        #expect(try await !isSaving())
        try #require(log.hasSuffix(" 0"), "the backup failed: \(log)")
        try await lab.succeed("restore", "ledger_archive", "--as", "restored", "--yes")
        try await lab.output(on: "kestrel", "cd /srv/trivet/volumes && cmp restored/large ledger_archive/large")
        #expect(try await blocklist() == "")
        #expect(try await counter.awaitWrites() == writer)
    }

    /// Quotas and snapshots use the same second mount.
    func useAdminMount() async throws {
        let writer = try await counter.awaitWrites()
        _ = try await agent("/v1/volumes/snapshot", body: #"{"volume":"restored","who":"drill","snapshot":"before"}"#)
        _ = try await agent("/v1/volumes/quota", body: #"{"volume":"restored","who":"drill","quota":1073741824}"#)
        let made =
            "cd /srv/trivet/volumes/restored && ls .snap/before && getfattr --only-values -n ceph.quota.max_bytes ."
        #expect(try await lab.output(on: "kestrel", made) == "large\n1073741824")
        #expect(try await blocklist() == "")
        #expect(try await counter.awaitWrites() == writer)
    }

    /// A container writes until its client is blocklisted, and then calls `fsync`, which must not succeed. The client belongs to a second
    /// mount, so the agent does not end the container first.
    func refuseUnflushedData() async throws {
        let writer = try await counter.awaitWrites()
        let program = """
            exec 3>> /data/refused; accepted=0
            while echo line >&3; do accepted=$((accepted + 1)); done
            echo $accepted; exec busybox dd count=0 conv=fsync >&3
            """
        let script = """
            mkdir -p /run/drill && mount -t ceph :/ /run/drill -o name=trivet,ms_mode=prefer-crc,noshare || exit
            id=$(getfattr --only-values --absolute-names -n ceph.client_id /run/drill)
            client=$(sed -n 's/^instance: .* (.)//p' /sys/kernel/debug/ceph/*."$id"/status)
            docker run --rm -v /run/drill:/data registry.internal:5000/guestbook sh -c \(Quote.shell(program)) &
            timeout 120 sh -c 'until [ -s /run/drill/refused ]; do sleep 1; done' || exit
            ceph --id trivet-fence osd blocklist add "$client" >&2
            wait $!
            echo $?
            umount --force /run/drill
            ceph --id trivet-fence osd blocklist rm "$client" >&2
            grep -c line /srv/trivet/refused; rm /srv/trivet/refused
            """
        let numbers = try await lab.output(on: worker, script).split(separator: "\n").compactMap { Int($0) }
        try #require(numbers.count == 3)
        let (accepted, status, stored) = (numbers[0], numbers[1], numbers[2])
        #expect(stored < accepted, "Ceph refused nothing, so this step shows nothing")
        #expect(status != 0, "fsync succeeded, and only \(stored) of \(accepted) lines are stored")
        #expect(try await counter.awaitWrites() == writer)
    }

    /// The kernel's client must find the next monitor and metadata server before that one gives it up.
    func loseMetadataServer() async throws {
        let (writer, client) = (try await counter.awaitWrites(), try await mountClient())
        let victim = try await moveMetadataServerToWorkersMonitor()
        try await counter.awaitWrites()
        let start = Date()
        try await lab.succeed("lab", "kill", "--name", lab.name, victim)
        let survivor = try #require(managers.first { $0 != victim })
        try await eventually("another metadata server is active", within: RealKernel.timeout, every: .seconds(2)) {
            try await ![victim, nil].contains(activeMetadataServer(asking: survivor))
        }
        #expect(try await counter.awaitWrites() == writer)
        RealKernel.note("the kernel's client stalled for \(counter.longestPause(since: start))")
        #expect(try await mountClient() == client)
        try await lab.succeed("lab", "start", "--name", lab.name, victim)
        try await lab.settles()
    }

    func cutLink() async throws {
        try await failingOver("cut link") {
            try await lab.lab("cut", worker)
            let ended = try await eventually(
                "the worker ends its writer while it is cut off",
                within: RealKernel.timeout,
                every: .seconds(2)
            ) {
                try await lab.on(worker, "pgrep -x 'count|sync'").status == 1
            }
            RealKernel.note("the writer ended \(ended.components.seconds) s after the cut")
        } repair: {
            try await lab.lab("heal", worker)
        }
    }

    func freeze() async throws {
        let status = Command(UnderTest.binary, ["lab", "status", "--name", lab.name, "--format", "json"])
        let hosts = try await Shell.check(status).decoded(as: [LabHostAnswer].self)
        let machine = try #require(hosts.first { $0.host == worker }?.process)
        try await failingOver("freeze") {
            try await Shell.check(Command("kill", ["-STOP", "\(machine)"]))
        } repair: {
            try await Shell.check(Command("kill", ["-CONT", "\(machine)"]))
        }
    }

    func powerOff() async throws {
        try await failingOver("power-off") {
            try await lab.lab("kill", worker)
        } repair: {
            try await lab.succeed("lab", "start", "--name", lab.name, worker)
        }
    }

    /// A process outside of Docker and of any session writes during the shutdown, and systemd does not stop it.
    func rebootUnderWriter() async throws {
        let writer = "while :; do date >> /srv/trivet/outside; sync /srv/trivet/outside; done"
        let unit = "-p DefaultDependencies=no -p KillMode=none -p WorkingDirectory=/srv/trivet"
        try await lab.output(on: worker, "systemd-run -q \(unit) sh -c 'exec 3>> outside; \(writer)'")
        try await lab.succeed("host", "reboot", worker, "--force")
        let console = HostFile.text("/var/lib/trivet/lab/\(lab.name)/hosts/\(worker)/console") ?? ""
        #expect(console.contains("reboot: Restarting system"))
        #expect(!console.contains("kernel BUG"), "\(console.suffix(3000))")
        #expect(!console.contains("timed out, issuing SIGKILL"), "\(console.suffix(3000))")
        #expect(!console.contains("Waiting for process"), "\(console.suffix(3000))")
        #expect(try await !lab.output(on: worker, "dmesg").contains("recovery required"))
        #expect(try await lab.on(worker, "systemctl is-active trivet-fsync-guard").succeeded)
        try await bringCounterToWorker()
    }
}

/// What the steps share.
extension WorkerDrill {
    /// Another host must take the counter over during the fault. Afterwards the worker must be well, with a new client.
    private func failingOver(_ name: String, fault: () async throws -> Void, repair: () async throws -> Void)
        async throws
    {
        let writer = try await bringCounterToWorker()
        let client = try await mountClient()
        let start = Date()
        try await fault()
        try await counter.awaitWrites(fromOtherThan: writer)
        RealKernel.note("\(name): no write for \(counter.longestPause(since: start))")
        #expect(try await blocklist().contains(client))
        try await repair()
        try await eventually("the worker has a new client", within: RealKernel.timeout, every: .seconds(15)) {
            try await mountClient() != client
        }
        try await lab.settles()
        try await counter.expectNothingLostOrOverlapping(asking: "kestrel")
    }

    /// - Returns: the container that writes there.
    @discardableResult
    private func bringCounterToWorker() async throws -> String {
        try await labelManagers("--label-add shunned=yes")
        var container = ""
        try await eventually("the counter runs on the worker", within: RealKernel.timeout, every: .seconds(10)) {
            container = try await lab.on(worker, "docker ps -qf name=ledger_counter").lines.first ?? ""
            return counter.acknowledgements.last?.writer == container
        }
        try await labelManagers("--label-rm shunned")
        #expect(try await counter.awaitWrites() == container)
        return container
    }

    private func labelManagers(_ change: String) async throws {
        for host in managers {
            // A node changes by itself too, and then Docker refuses once.
            let update = "docker node update \(change) \(TestLab.node(host))"
            try await lab.output(on: "kestrel", "\(update) || { sleep 1; \(update); }")
        }
    }

    /// Makes one host both the active metadata server and the monitor of the worker's client, which is the worst one to lose.
    private func moveMetadataServerToWorkersMonitor() async throws -> String {
        let peers = try await lab.output(on: worker, "ss -Htn state established dport = :3300")
        let target = try #require(lab.hosts.first { peers.contains("\($0.private):3300") }).host
        let others = managers.filter { $0 != target }
        for host in others { try await lab.output(on: host, "systemctl stop ceph-mds@\(host)") }
        try await eventually("\(target) serves the metadata", within: RealKernel.timeout, every: .seconds(2)) {
            try await activeMetadataServer(asking: target) == target
        }
        for host in others { try await lab.output(on: host, "systemctl start ceph-mds@\(host)") }
        try await lab.settles()
        return target
    }

    private func activeMetadataServer(asking host: String) async throws -> String? {
        let state = try await lab.on(host, "timeout 20 ceph mds stat").output
        return managers.first { state.contains("=\($0)=up:active") }
    }

    /// The client that the worker's agent reports for a mount that works.
    private func mountClient() async throws -> String {
        struct Files: Decodable { var state, client: String }
        let files = try JSONDecoder().decode(Files.self, from: Data(try await agent("/v1/files").utf8))
        guard files.state == "working" else { throw NotInTime(description: "the worker's files are \(files.state)") }
        return files.client
    }

    private func agent(_ path: String, body: String? = nil) async throws -> String {
        let data = body.map { "-d \(Quote.shell($0))" } ?? ""
        return try await lab.on(worker, "curl -s --unix-socket /run/trivet/agent.sock \(data) http://agent\(path)")
            .lines.joined()
    }

    private func isSaving() async throws -> Bool {
        try await lab.on(worker, "grep -qs name=trivet-keeper /sys/kernel/debug/ceph/*/client_options").succeeded
    }

    /// The worker's clients that Ceph has blocklisted.
    private func blocklist() async throws -> String {
        let address = try lab.host(worker).private
        return try await lab.output(
            on: "kestrel",
            "ceph osd blocklist ls 2> /dev/null | { grep -F \(address): || true; }"
        )
    }
}
