import Escaping

extension MonitoringSystem {
    package static let alertmanagerSettings = "\(directory)/alertmanager.yml"

    /// Whether Alertmanager's configuration has a channel, such as `telegram_configs` or `email_configs`.
    package static func hasReceiver(in settings: String) -> Bool { settings.containsBytes("_configs:") }
}
