import Estate
import FoundationEssentials
package import Systems

/// Selects the events and alerts for a limited user. Only the kinds that are listed here can appear, because the
/// subject of another kind may be a host, volume, token or estate that has the same name as a stack.
extension StackScope {
    /// The events whose subject is a service.
    private static let serviceEvents: Set<String> = [
        JournalEntry.What.updated, JournalEntry.What.rolledBack, JournalEntry.What.paused, JournalEntry.What.died,
        "container stopped", "restarted", "ended", "trivet service restart", "trivet service pause",
        "trivet service resume", "trivet service scale", "trivet update --now", "trivet update skip",
        "trivet update back",
    ]
    /// The events whose subject is a route, and whose detail is its service.
    private static let routeEvents: Set<String> = [JournalEntry.What.routeLost, JournalEntry.What.routeServed]
    /// The alerts whose summary names one service or route.
    private static let ownAlerts: [DefaultAlert] = [
        .serviceDown, .serviceShort, .serviceUnhealthy, .serviceCrashes, .routeDown, .routeErrors,
    ]

    package func limited(_ all: EstateEvents) -> EstateEvents {
        var own: [JournalEntry] = []
        for event in all.events {
            guard let stack = stack(of: event), event.time.timeIntervalSince1970 >= Double(start(of: stack)) else {
                continue
            }
            own.append(
                JournalEntry(
                    time: event.time,
                    host: event.host,
                    who: event.who,
                    what: event.what,
                    subject: event.subject,
                    detail: screened(event.detail)
                )
            )
        }
        return EstateEvents(events: own)
    }

    package func limited(_ all: AlertsReport) -> AlertsReport {
        let own: [AlertsReport.Alert] = all.alerts.filter { isOwn($0) }.map { alert in
            AlertsReport.Alert(
                name: alert.name,
                severity: alert.severity,
                summary: alert.summary,
                next: screened(alert.next),
                since: alert.since,
                quiet: alert.quiet == nil ? nil : "silenced or about to resolve"
            )
        }
        return AlertsReport(alerts: own, silences: [])
    }

    /// Returns the stack that an event concerns, or nil unless it is one of the user's.
    private func stack(of event: JournalEntry) -> String? {
        if Self.serviceEvents.contains(event.what) { return stack(ofService: event.subject) }
        if Self.routeEvents.contains(event.what), owns(route: event.subject) { return stack(ofService: event.detail) }
        return event.what == JournalEntry.What.release && stacks.contains(event.subject) ? event.subject : nil
    }

    private func isOwn(_ alert: AlertsReport.Alert) -> Bool {
        guard Self.ownAlerts.contains(where: { $0.rawValue == alert.name }) else { return false }
        return Self.words(of: screened(alert.summary)).contains { owns(service: $0) || owns(route: $0) }
    }
}
