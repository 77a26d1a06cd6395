import Testing

@testable import Hosts

struct TrivetVersionTests {
    @Test func `a stamped build knows its version and commit`() {
        let version = TrivetVersion(stamp: "0.2.0+git202701021530.1a2b3c4d 1a2b3c4d5e")
        #expect(version.number == "0.2.0+git202701021530.1a2b3c4d")
        #expect(version.commit == "1a2b3c4d5e")
    }

    @Test func `a build without a stamp does not call itself the release`() {
        let version = TrivetVersion(stamp: "")
        #expect(version.number == "\(TrivetVersion.release)+dev")
        #expect(version.commit == nil)
    }
}
