import Planning
import Testing

@testable import Operations

struct ForwardedPortTests {
    @Test(arguments: [("80", 80), ("8080:80", 8080)])
    func `the local port defaults to the container's port`(text: String, local: Int) throws {
        let port = try ForwardedPort(text)
        #expect(port.local == local && port.remote == 80)
    }

    @Test(arguments: ["", "0", "65536", ":80", "80:", "53/udp", "0.0.0.0:80:80"])
    func `anything but one or two port numbers is refused`(text: String) {
        #expect(throws: Failure.self) { try ForwardedPort(text) }
    }
}
