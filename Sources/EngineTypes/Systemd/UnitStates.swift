/// systemd's `ActiveState`.
package enum UnitState: EngineState {
    case active, reloading, inactive, failed, activating, deactivating
    case other(String)

    package static let known: [Self] = [.active, .reloading, .inactive, .failed, .activating, .deactivating]

    package var name: String {
        switch self {
        case .active: "active"
        case .reloading: "reloading"
        case .inactive: "inactive"
        case .failed: "failed"
        case .activating: "activating"
        case .deactivating: "deactivating"
        case .other(let name): name
        }
    }
}

/// systemd's `UnitFileState`. It is empty for a unit that systemd does not know.
package enum UnitFileState: EngineState {
    case enabled, disabled, `static`, alias, masked, maskedRuntime, missing
    case other(String)

    package static let known: [Self] = [.enabled, .disabled, .static, .alias, .masked, .maskedRuntime, .missing]

    package var name: String {
        switch self {
        case .enabled: "enabled"
        case .disabled: "disabled"
        case .static: "static"
        case .alias: "alias"
        case .masked: "masked"
        case .maskedRuntime: "masked-runtime"
        case .missing: ""
        case .other(let name): name
        }
    }

    /// Whether `systemctl enable` would change anything.
    package var needsEnabling: Bool { ![.enabled, .static, .alias].contains(self) }
}
