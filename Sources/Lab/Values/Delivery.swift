/// The state in which a provider delivers a lab host. It differs between hosts, so that Trivet cannot come to rely on
/// it. docs/reference/lab.md lists what a lab host still has that a rented server lacks.
package struct Delivery: Sendable, Equatable {
    package var hostname: String
    var timeZone: String
    /// The system's locale. The base system has only `de_DE.UTF-8` and `C.UTF-8`.
    var locale: String
    /// Whether the public address is a /32, with a gateway outside of it.
    var hasSingleAddress = false
    /// Whether the host is like Debian's cloud image: root's key only names the user to log in as, and APT has no
    /// package lists. Its hostname does not resolve either, which `sudo` complains about.
    var isCloudImage = false

    /// The user who may log in over SSH.
    package var user: String { isCloudImage ? "admin" : "root" }

    /// - Parameter place: the host's position in the lab, starting at 1.
    init(place: Int) {
        let twin = "VPS-4711.Provider.example"
        switch place {
        case 1: (hostname, timeZone, locale) = (twin, "Europe/Berlin", "de_DE.UTF-8")
        case 2: (hostname, timeZone, locale) = (twin, "America/New_York", "en_US.UTF-8")
        case 3: (hostname, timeZone, locale) = ("Debian-latest-amd64-base.Cloud", "Etc/UTC", "C.UTF-8")
        default: (hostname, timeZone, locale) = ("ip-172-31-0-\(place).Internal", "Asia/Kolkata", "C.UTF-8")
        }
        hasSingleAddress = place == 2
        isCloudImage = place == 3
    }
}
