import Escaping
import Estate

/// Reads and validates the directory that `monitoring.grafana.dashboards` names.
struct DashboardDirectory {
    private static let key = "monitoring.grafana.dashboards"
    private static let maximumCount = 200
    /// The number of folder levels that Grafana supports. The limit also ends a cycle of symbolic links.
    private static let maximumDepth = 4

    let path: String
    let files: FileSource
    /// Lists the names in a directory.
    let names: (String) throws -> [String]

    /// Returns the valid dashboards, and adds the errors of the others to `faults`.
    func read(places: KeyPositions, faults: inout [Fault]) -> [DashboardFile] {
        var paths: [String] = []
        do { paths = try dashboardPaths() } catch {
            let refusal = Self.refusal(error)
            faults.append(places.fault(at: Self.key, refusal.problem, refusal.remedy))
        }
        var dashboards: [DashboardFile] = []
        for relative in paths {
            let file = Paths.join(path, relative)
            do {
                let dashboard = try DashboardFile(files.text(file) ?? "", path: relative)
                try checkIsUnique(dashboard, among: dashboards)
                dashboards.append(dashboard)
            } catch {
                let refusal = Self.refusal(error)
                faults.append(Fault(file: file, problem: refusal.problem, remedy: refusal.remedy))
            }
        }
        return dashboards
    }

    private func dashboardPaths() throws -> [String] {
        guard files.isDirectory(path) else {
            throw FileRefusal(
                "there is no directory `\(path)`",
                "create it, or correct the path, which is relative to the estate file"
            )
        }
        let paths = try jsonFiles(below: "", depth: 0)
        guard !paths.isEmpty else {
            throw FileRefusal("`\(path)` has no `.json` files", "save a dashboard there, or remove `dashboards`")
        }
        guard paths.count <= Self.maximumCount else {
            throw FileRefusal(
                "`\(path)` has more than \(Self.maximumCount) dashboards",
                "import some in Grafana instead"
            )
        }
        return paths
    }

    private func jsonFiles(below folder: String, depth: Int) throws -> [String] {
        let directory = Paths.join(path, folder)
        guard depth <= Self.maximumDepth else {
            throw FileRefusal(
                "`\(directory)` is nested too deeply",
                "use at most \(Self.maximumDepth) levels of folders"
            )
        }
        var found: [String] = []
        for name in try names(directory).sorted() where !name.hasBytePrefix(".") {
            let relative = Paths.join(folder, name)
            if files.isDirectory(Paths.join(path, relative)) {
                found += try jsonFiles(below: relative, depth: depth + 1)
            } else if name.hasByteSuffix(".json") {
                found.append(relative)
            }
        }
        return found
    }

    /// Refuses a duplicate uid or title, because Grafana would stop updating the provisioned dashboards.
    private func checkIsUnique(_ dashboard: DashboardFile, among others: [DashboardFile]) throws {
        let uid = dashboard.uid
        if Dashboards.all.contains(where: { "trivet-\($0.name)" == uid }) {
            throw FileRefusal("the uid `\(uid)` belongs to a built-in dashboard", "choose another `uid`")
        }
        for other in others {
            let file = Paths.join(path, other.path)
            if !uid.isEmpty, other.uid == uid {
                throw FileRefusal("`\(file)` also has the uid `\(uid)`", "change the `uid` in one of the files")
            }
            if other.title == dashboard.title, Paths.directory(of: other.path) == Paths.directory(of: dashboard.path) {
                throw FileRefusal(
                    "`\(file)` also has the title `\(other.title)`",
                    "change the `title` in one of the files"
                )
            }
        }
    }

    private static func refusal(_ error: any Error) -> FileRefusal {
        error as? FileRefusal ?? FileRefusal("reading failed: \(error)", "check the permissions")
    }
}
