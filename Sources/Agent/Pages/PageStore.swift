import FoundationEssentials
import Hosts
import Systems

/// Keeps this host's copy of the maintenance state, and the page files that Caddy serves.
actor PageStore {
    private struct Content: Equatable {
        var closed: [String: MaintenanceNotice]
        var template: String?
    }

    private let path: String
    private let directory: String
    private(set) var state: MaintenanceState
    /// The error of the last attempt to write the files.
    private(set) var problem: String?
    private var saved: MaintenanceState
    private var written: Content?

    init(path: String, directory: String) {
        self.path = path
        self.directory = directory
        let stored = try? StatusCoding.decoder().decode(MaintenanceState.self, from: Data(HostFile.read(path) ?? []))
        state = stored ?? MaintenanceState()
        saved = stored ?? MaintenanceState()
    }

    /// The notices that Caddy serves, by route.
    var closed: [String: MaintenanceNotice] { written?.closed ?? [:] }

    func merge(_ other: MaintenanceState) { state.merge(other) }

    func apply(_ request: MaintenanceRequest, now: Date) { state.apply(request, now: now) }

    /// Brings the files up to date. The pages come first, so that maintenance can end on a full disk.
    func write(routes: [String], template: String?) {
        do {
            try writePages(Content(closed: state.closed(among: routes), template: template))
            if saved != state {
                try HostFile.write(path, Array(StatusCoding.encoder().encode(state)), owner: nil, group: nil)
                saved = state
            }
            problem = nil
        } catch {
            problem = "\(error)".split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
    }

    /// Caddy tests for the HTML file, so the alphabetical order removes it before its text file and writes it after.
    private func writePages(_ content: Content) throws {
        guard content != written else { return }
        written = nil
        let files = EdgePages.files(maintenance: content.closed, template: content.template)
        try HostFile.makeDirectory(directory, mode: 0o755)
        for name in try FileSystem.names(in: directory).sorted() where files[name] == nil {
            try HostFile.remove("\(directory)/\(name)")
        }
        for (name, text) in files.sorted(by: { $0.key > $1.key }) {
            let file = "\(directory)/\(name)"
            let bytes = Array(text.utf8)
            if HostFile.read(file) != bytes { try HostFile.write(file, bytes, owner: nil, group: nil) }
        }
        written = content
    }
}
