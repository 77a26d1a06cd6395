import FoundationEssentials

/// The Docker that runs.
struct DockerProcess {
    private static let path = "/run/docker.pid"

    /// The date of the file that Docker writes once, when it starts.
    var noted: Date
    /// Since the host's boot.
    var started: Duration

    static var running: DockerProcess? {
        guard let process = HostFacts.text(path).flatMap({ Int($0.trimmed) }),
            let noted = try? FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date,
            let started = BootClock.start(of: process)
        else { return nil }
        return DockerProcess(noted: noted, started: started)
    }

    /// Whether it was started after a file was written. Files are dated by the wall clock, which may have been set since: only
    /// what is older both by its date and by its age is of an earlier Docker.
    func isYounger(than file: Date, at date: Date = Date(), _ now: Duration = BootClock.now) -> Bool {
        file < noted && date.timeIntervalSince(file) > (now - started) / .seconds(1)
    }
}
