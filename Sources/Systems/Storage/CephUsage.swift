import FoundationEssentials
import Planning

/// The usage of OSDs as the Ceph manager reports it. It is queried only when OSDs are being removed.
package struct CephUsage: Sendable, Equatable {
    package struct Load: Sendable, Equatable {
        package var bytes: Int
        /// The number of placement groups with a replica on the OSD.
        package var groups: Int
    }

    package var loads: [Int: Load]
    /// The OSDs that Ceph reports as safe to destroy.
    package var spare: Set<Int>

    package static func questions(of osds: [Int]) -> [CephRequest] {
        [CephRequest("osd df", ["format": .text("json")])]
            + osds.map { CephRequest("osd safe-to-destroy", ["ids": .list(["\($0)"]), "format": .text("json")]) }
    }

    /// Decodes the responses to ``questions(of:)``. Returns nil if no Ceph manager responded.
    package init?(_ answers: [CephResponse], of osds: [Int]) {
        guard let first = answers.first, first.succeeded, answers.count == osds.count + 1,
            let table = try? JSONDecoder().decode(Table.self, from: Data(first.output.utf8))
        else { return nil }
        loads = table.nodes.reduce(into: [:]) { $0[$1.id] = Load(bytes: $1.kb_used * 1024, groups: $1.pgs) }
        spare = Set(zip(osds, answers.dropFirst()).filter { Self.safeOSDs(in: $1).contains($0) }.map(\.0))
    }

    /// Reads a response to `osd safe-to-destroy`. In JSON format, Ceph returns status 0 even if the OSD still has data.
    private static func safeOSDs(in response: CephResponse) -> [Int] {
        (try? JSONDecoder().decode(Safety.self, from: Data(response.output.utf8)))?.safe_to_destroy ?? []
    }

    private struct Safety: Decodable {
        var safe_to_destroy: [Int]
    }

    private struct Table: Decodable {
        struct Node: Decodable {
            var id: Int
            var kb_used: Int
            var pgs: Int
        }
        var nodes: [Node]
    }
}
