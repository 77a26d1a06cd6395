import Estate
import FoundationEssentials
import Platform
import Systems

/// The page that shows shared storage, volumes, databases and database members.
struct DataPage: Page {
    static let path = "/data"
    static let title = "Data"
    let command = "trivet volume list"
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.databases]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        """
        <h1>Data</h1>\(files(snapshot.status.storage, now))\(volumes(snapshot.volumes))\(databases(snapshot))\
        \(postgres(snapshot.status.postgres))
        """
    }

    private func files(_ storage: StorageStatus?, _ now: Date) -> HTML {
        guard let storage, storage.isCeph else { return "" }
        let room = storage.space.map { "\(ByteCount.text($0.total - $0.used)) of \(ByteCount.text($0.total)) are free" }
        let end = storage.fullAt.map { ", full in \(PageText.age(Int($0.timeIntervalSince(now))))" } ?? ""
        let space = (room ?? "") + end
        if storage.problems.isEmpty { return "<p>\(PageText.good("All data has three replicas.")) \(space)</p>" }
        let problems = storage.problems.map { "<li>\(PageText.bad($0))</li>" as HTML }
        return "<ul class=\"todo\">\(problems)</ul><p>\(space)</p>"
    }

    private func volumes(_ all: EstateVolumes?) -> HTML {
        guard let all else { return "<p>Volume information is unavailable right now.</p>" }
        let rows = all.volumes.map { volume -> HTML in
            let place = volume.holders.isEmpty ? volume.host ?? "" : PageText.list(volume.holders)
            // Derive the service name `site_web` from a container name such as `site_web.1.iz6a9y…`.
            let users = Set(volume.users.filter(\.isRunning).map { String($0.container.prefix { $0 != "." }) }).sorted()
            let names: [HTML] = users.map { "<div>\(PageText.name($0))</div>" as HTML }
            let growth = volume.growth.map { "\(ByteCount.text($0)) a day" } ?? ""
            let quota = volume.quota.map { " of \(ByteCount.text($0))" } ?? ""
            return """
                <tr><td>\(PageText.name(volume.name))</td><td>\(volume.problem.map(PageText.bad))\(place)</td>\
                <td class="num" data-n="\(volume.size ?? 0)">\((volume.size.map(ByteCount.text) ?? "") + quota)</td>\
                <td class="num wide" data-n="\(volume.growth ?? 0)">\(growth)</td>\
                <td class="wide soft">\(names)</td></tr>
                """
        }
        let removed = all.removed.map { volume -> HTML in
            "<tr><td>\(volume.name)</td><td>until \(String(volume.purged.ISO8601Format().prefix(10)))</td></tr>"
        }
        return """
            <h2>Volumes</h2>
            <table><thead><tr><th scope="col">Volume</th><th scope="col">Used on</th><th scope="col" class="num">Size</th>\
            <th scope="col" class="num wide">Growth</th><th scope="col" class="wide">Used by</th></tr></thead><tbody>\(rows)</tbody></table>
            \(removed.isEmpty ? "" : "<h2>In the trash</h2><table><tbody>\(removed)</tbody></table>" as HTML)
            """
    }

    private func sizes(_ databases: [DatabaseSize]?) -> HTML {
        guard let databases else { return PageText.unavailable("Database") }
        guard !databases.isEmpty else { return "<p>There are no databases yet.</p>" }
        let rows = databases.map { one -> HTML in
            "<tr><td>\(one.name)</td><td>\(one.tables)</td><td data-n=\"\(one.bytes)\">\(ByteCount.text(one.bytes))</td></tr>"
        }
        return Table.render(["Database", "Tables", "Size"], rows)
    }

    private func postgres(_ status: PostgresStatus?) -> HTML {
        guard let status else { return "" }
        let sizes = (status.report(of: status.primary)?.figures?.sizes ?? [:]).sorted { $0.key < $1.key }.map {
            name,
            bytes -> HTML in
            "<tr><td>\(name)</td><td data-n=\"\(bytes)\">\(ByteCount.text(bytes))</td></tr>"
        }
        let members = status.members.map { member -> HTML in
            let state = status.isReady(member.host) ? PageText.good(member.words) : PageText.bad(member.words)
            return "<tr><td><a href=\"/hosts/\(member.host)\">\(member.host)</a></td><td>\(state)</td></tr>"
        }
        return """
            <h2>PostgreSQL</h2>\(status.problems.map { "<p>\(PageText.bad($0))</p>" as HTML })
            \(sizes.isEmpty ? "" : Table.render(["Database", "Size"], sizes))\(Table.render(["Member", "State"], members))
            """
    }

    private func databases(_ snapshot: Snapshot) -> HTML {
        guard let database = snapshot.status.database else { return "" }
        let rows = database.members.map { member -> HTML in
            let words = member.state?.words(engine: database.engine) ?? "no report from its host"
            let isWell = member.state?.isSynced ?? false
            let role = database.writer == member.host ? "writer" : ""
            return
                "<tr><td><a href=\"/hosts/\(member.host)\">\(member.host)</a></td><td>\(isWell ? PageText.good(words) : PageText.bad(words))</td><td>\(role)</td></tr>"
        }
        return """
            <h2>Databases</h2>\(database.problems.map { "<p>\(PageText.bad($0))</p>" as HTML })
            \(sizes(snapshot.details.databases))<h2>Database members</h2>
            <table><thead><tr><th scope="col">Member</th><th scope="col">State</th><th scope="col">Role</th></tr></thead><tbody>\(rows)</tbody></table>
            """
    }
}
