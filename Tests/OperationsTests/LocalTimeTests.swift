import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import Operations

@Suite(.patientTimeouts) struct LocalTimeTests {
    @Test func `the time in a restore plan names its zone, as date does`() async throws {
        let printed = try await Shell.run(Command("date", ["--date=@1799067800", "+%F %T %Z"]))
        #expect(printed.lines == [LocalTime.zonedText(Date(timeIntervalSince1970: 1_799_067_800))])
    }
}
