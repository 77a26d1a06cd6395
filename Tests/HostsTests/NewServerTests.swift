import Planning
import Synchronization
import TestSupport
import Testing

@testable import Hosts

@Suite(.testClock) struct `On a new server` {
    @Test func `the package lists are updated once its own first update has ended`() async throws {
        let locked = "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)"
        let answers = Mutex([locked, ""])
        let errors = try await Packages.updateLists { _ in
            CommandResult(status: 0, errors: answers.withLock { $0.removeFirst() })
        } report: { _ in
        }
        #expect(errors.isEmpty && answers.withLock { $0.isEmpty })
    }

    @Test func `the addresses whose SSH connections are counted are no drift of the firewall`() {
        let fixed = "\tset admin {\n\t\tflags interval\n\t\telements = { 198.51.100.7 }\n\t}\n"
        func listing(_ elements: String) -> String {
            "\tset attempts {\n\t\tflags dynamic,timeout\n\t\ttimeout 5m\(elements)\n\t}\n\(fixed)"
        }
        let counted = listing("\n\t\telements = { 192.0.2.1 limit rate over 60/minute,\n\t\t\t     192.0.2.2 }")
        #expect(Firewall.withoutCountedAddresses(counted) == listing(""))
        #expect(Firewall.withoutCountedAddresses(listing("")) == listing(""))
    }
}
