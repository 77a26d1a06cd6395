import Planning
import Systems
import Testing

extension EndToEnd.Registry {
    private static let nightly = "registry.internal:5000/nightly"

    @Test func `images that nothing needs are removed, and can be pushed again`() async throws {
        let lab = try await Labs.shared.weather()
        let (first, other, image) = (lab.names[0], lab.names[1], Self.nightly)
        let forget = "docker images -q \(image) | sort -u | xargs -r docker image rm -f > /dev/null"
        let pushes = """
            set -e; docker service rm nightly > /dev/null 2>&1 || true
            for n in 1 2 3; do
                head -c 300000 /dev/urandom > /tmp/nightly; tar -C /tmp -c nightly | docker import - \(image):$n >&2
                docker tag \(image):$n \(image); docker push \(image) | grep -o 'sha256:[0-9a-f]*'
            done
            """
        let pinned = try await lab.on(first, pushes).expect(0).lines.map { "\(image)@\($0)" }
        try #require(pinned.count == 3)
        let service = "\(image):latest\(pinned[1].dropFirst(image.count))"
        try await lab.on(first, "docker service create -d --name nightly --replicas 0 \(service) none").expect(0)

        try await lab.trivet("image", "prune", "--dry-run").expect(0).says(pinned[0], "would remove")
        let before = try await Self.storedBytes(lab)
        let pruned = try await lab.trivet("image", "prune", "--format", "json", timeout: 240).expect(0)
        let removed = try pruned.decoded(as: RemovedImages.self).images
        let after = try await Self.storedBytes(lab)
        #expect(removed.contains(pinned[0]))
        #expect(before - after > 300_000)
        try await lab.on(other, "docker pull -q \(pinned[0])").expect(1)
        try await lab.on(other, "docker pull -q \(pinned[1]) && docker pull -q \(image)").expect(0)
        try await lab.on(first, "docker push -q \(image):1").expect(0)
        try await lab.on(other, "docker pull -q \(image):1").expect(0)

        try await lab.trivet("image", "remove", "nightly", "--yes").expect(1).says("needed by the service nightly")
        try await lab.on(first, "docker service rm nightly").expect(0)
        try await lab.trivet("image", "remove", "nightly", "nightly:1", "--yes", "--format", "json").expect(0)
        let listed = try await lab.trivet("image", "list").expect(0).says("almanac").output
        #expect(!listed.contains("nightly"))
        try await lab.onAll(forget)
    }

    @Test func `a disk without free inodes shows in the status`() async throws {
        let lab = try await Labs.shared.weather()
        let fill = "mount -t tmpfs -o size=200m,nr_inodes=50 few /var/log && cd /var/log && seq 60 | xargs touch"
        try await lab.on(lab.names[1], fill).says("No space left")
        let status = try? await lab.trivet("status")
        try await lab.on(lab.names[1], "umount -l /var/log").expect(0)
        let shown = try #require(status)
        shown.says("/var/log is 100 % full (inodes)")
    }

    private static func storedBytes(_ lab: TestLab) async throws -> Int {
        let sizes = "find /srv/trivet/registry/docker/registry/v2/blobs -type f -printf '%s\\n'"
        return try await lab.on(lab.names[0], sizes).expect(0).lines.compactMap { Int($0) }.reduce(0, +)
    }
}
