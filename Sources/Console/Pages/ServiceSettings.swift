import Estate
import Platform
import Systems

/// The sections of a service's page that describe how the service is set up.
struct ServiceSettings {
    let name: String
    let snapshot: Snapshot

    var html: HTML { "\(updates)\(jobs)\(configuration)" }

    private var updates: HTML {
        guard snapshot.details.updates != nil else { return "<h2>Updates</h2>\(PageText.unavailable("Update"))" }
        guard let update = snapshot.update(of: name) else { return "<h2>Updates</h2>\(UpdatesPage.disabled)" }
        return "<h2>Updates</h2><p>Policy: <code>\(update.policy.rawValue)</code></p>\(UpdatesPage.state(update))"
    }

    private var jobs: HTML {
        guard let all = snapshot.details.jobs else { return "<h2>Jobs</h2>\(PageText.unavailable("Job"))" }
        let own = all.filter { $0.service == name }
        return own.isEmpty ? "" : "<h2>Jobs</h2>\(JobsPage.table(own, snapshot))"
    }

    private var configuration: HTML {
        guard let service = snapshot.details.service else {
            return "<h2>Volumes and variables</h2>\(PageText.unavailable("Service"))"
        }
        return "\(volumes(service))\(variables(service))"
    }

    private func volumes(_ service: ServiceDetails) -> HTML {
        guard !service.mounts.isEmpty else { return "" }
        let rows = service.mounts.map { mount -> HTML in
            let volume = snapshot.volumes?.volumes.first { $0.name == mount.source }
            let bytes: Int? = volume?.size
            let size: String = bytes.map(ByteCount.text) ?? ""
            let access: String = mount.isReadOnly ? " (read-only)" : ""
            return """
                <tr><td>\(PageText.name(mount.source))</td><td><code>\(mount.target)</code>\(access)</td><td data-n="\(bytes ?? 0)">\(size)</td></tr>
                """
        }
        return "<h2>Volumes</h2>\(Table.render(["Volume", "Path", "Size"], rows))"
    }

    private func variables(_ service: ServiceDetails) -> HTML {
        guard !service.variables.isEmpty else { return "" }
        let rows = service.variables.map { variable -> HTML in
            var value: HTML = "<span class=\"off\">hidden</span>"
            if let text = variable.value { value = "<code>\(text)</code>" }
            return "<tr><td><code>\(variable.name)</code></td><td>\(value)</td></tr>"
        }
        let note: String =
            service.isClassified
            ? "Secrets, and values that look like secrets, are hidden."
            : "All values are hidden until Trivet next deploys this service, because any of them may be a secret."
        return "<h2>Variables</h2><p class=\"soft\">\(note)</p>\(Table.render(["Name", "Value"], rows))"
    }
}
