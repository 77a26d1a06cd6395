import Planning
import Platform
import Systems
import Testing

@Suite struct InodeTests {
    private func status(bytes: Int, inodes: Int?) -> SpaceStatus {
        let inodes = inodes.map { Amount(used: $0, total: 100) }
        return SpaceStatus(disks: [DiskStatus(path: "/", space: Amount(used: bytes, total: 100), inodes: inodes)])
    }

    @Test func `a disk without free inodes is full`() {
        let status = status(bytes: 10, inodes: 100)
        #expect(status.health(of: "a")?.problems == ["the disk of a is 100 % full (inodes): deployments are blocked"])
        #expect(status.refusal(of: "a")?.next?.contains("--inodes") == true)
    }

    @Test(arguments: [10, nil] as [Int?])
    func `bytes count where inodes are plenty or unknown`(inodes: Int?) {
        #expect(status(bytes: 95, inodes: inodes).fullest?.fullnessText == "95 % full")
    }
}
