import Escaping
import Estate

/// The limits that the settings of label-reading proxies put on all labelled sites.
package struct LabelRules: Sendable {
    /// Whether a proxy may restrict access in ways that the labels do not show.
    var guardsAllSites: Bool
    /// Whether Traefik ignores the services that lack `traefik.enable=true`.
    var requiresEnableLabel: Bool

    package init(guardsAllSites: Bool = false, requiresEnableLabel: Bool = false) {
        self.guardsAllSites = guardsAllSites
        self.requiresEnableLabel = requiresEnableLabel
    }

    /// Closes a site of the service with these labels, unless the proxy served it to everybody.
    func apply(to site: inout ForeignRoute, labels: [String: String]) {
        if guardsAllSites { site.close(for: "the access rules in the proxy's own configuration") }
        let isForTraefik = labels.keys.contains { $0.hasBytePrefix("traefik.") }
        let isEnabled = TraefikSettings.isTrue(labels["traefik.enable"] ?? "false")
        guard requiresEnableLabel, isForTraefik, !isEnabled else { return }
        site.options.login = []
        site.caution = site.caution ?? "Traefik did not serve it, because it lacks the label `traefik.enable=true`"
    }
}
