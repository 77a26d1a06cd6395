/// The part of the estate that a command applies to, as chosen by `--only`, `--skip` and `--host`.
package struct Selection: Sendable, Equatable {
    package var only: Set<SystemName>
    package var skip: Set<SystemName>
    package var hosts: Set<String>
    /// The single stack that is deployed or removed. Other stacks are neither inspected nor removed.
    package var stack: String?
    /// Whether new hosts may have less memory than Trivet requires.
    package var allowsLowMemory = false

    package init(only: Set<SystemName> = [], skip: Set<SystemName> = [], hosts: Set<String> = []) {
        self.only = only
        self.skip = skip
        self.hosts = hosts
    }

    package func has(_ system: SystemName) -> Bool { (only.isEmpty || only.contains(system)) && !skip.contains(system) }
    package func has(host: String) -> Bool { hosts.isEmpty || hosts.contains(host) }
    /// Whether cluster-wide steps are included. They are skipped when `--host` selects individual hosts.
    package var hasEstate: Bool { hosts.isEmpty }
}
