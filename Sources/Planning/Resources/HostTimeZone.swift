/// The time zone of a host, which `/etc/localtime` names.
package struct HostTimeZone: ResourceValue {
    package static let kind = "time-zone"
    package static let path = "/etc/localtime"

    package struct Observed: Codable, Sendable, Equatable {
        /// The host's zone, or nil if the file is a copy that does not tell its name.
        package var zone: String?

        package init(zone: String?) { self.zone = zone }
    }

    /// A name of the time zone database, such as `Europe/Berlin`.
    package var name: String

    package init(_ name: String) { self.name = name }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.zone != name else { return nil }
        let reason = "\(observed.zone ?? "an unknown zone") → \(name), so that schedules and `NOW()` agree on all hosts"
        return Change(.change, "set", details: [reason])
    }
}
