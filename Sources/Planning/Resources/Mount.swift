/// The mount of the shared storage, which a systemd unit sets up at every boot. The mount point rejects writes while it
/// is unmounted, so that data never lands on the local disk.
package struct Mount: ResourceValue {
    package static let kind = "mount"

    package struct Observed: Codable, Sendable, Equatable {
        /// The type of the mounted file system, or nil if nothing is mounted.
        package var type: String?
        /// The error from a broken mount. It is nil if the mount works or does not respond at all.
        package var problem: String?
        /// The unexpected files in the mount point while nothing is mounted.
        package var strangers: [String]
        /// The content of the installed unit file, or nil if there is none.
        package var saved: String?
        /// Whether the file system is mounted at boot.
        package var enabled: Bool

        package init(
            type: String?,
            problem: String? = nil,
            strangers: [String] = [],
            saved: String?,
            enabled: Bool = true
        ) {
            self.type = type
            self.problem = problem
            self.strangers = strangers
            self.saved = saved
            self.enabled = enabled
        }
    }

    package var path: String
    /// The kernel's name for the file system type, such as `ceph` or `fuse.ceph-fuse`.
    package var type: String
    /// The content of the systemd unit that mounts the file system.
    package var text: String

    package static let unit = "trivet-mount.service"

    package init(_ path: String, type: String, text: String) {
        self.path = path
        self.type = type
        self.text = text
    }

    package var name: String { path }
    package var isRetirable: Bool { true }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        let loss = "containers on this host lose access to the shared storage until they restart"
        guard let mounted = observed.type else {
            let found = observed.strangers.prefix(5).joined(separator: ", ")
            return Change(
                .create,
                "mount",
                caution: found.isEmpty
                    ? nil : "this will fail unless you empty the mount point, which contains: \(found)"
            )
        }
        if mounted != type {
            return Change(.change, "mount with \(type) instead of \(mounted)", caution: loss, oneAtATime: true)
        }
        if let problem = observed.problem { return Change(.restart, "mount again", details: [problem], caution: loss) }
        guard observed.saved == text else {
            let diff = Diff.lines(from: observed.saved ?? "", to: text)
            return Change(.change, "change the mount settings, effective at the next mount", diff: diff)
        }
        return observed.enabled ? nil : Change(.change, "mount at boot")
    }
}
