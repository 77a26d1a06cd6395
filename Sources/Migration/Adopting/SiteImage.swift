import Escaping
import Estate
import Planning

/// The Dockerfile for a site, with the old server's release, packages, locales and time zone.
///
/// The first layers depend only on the server, so Docker builds and stores them once for all of its sites.
struct SiteImage {
    private enum Origin {
        case distribution, sury, unavailable
    }

    /// Maps each unsupported Debian release to the date of a snapshot of Debian's archive that has its packages.
    private static let snapshots = ["buster": "20240612T000000Z", "bullseye": "20260824T000000Z"]
    private static let tooOld = ["", "wheezy", "jessie", "stretch"]

    /// The script `with-database`, which starts the web server and every job.
    static let starter = """
        #!/bin/sh
        # Forwards MariaDB's local port and socket to the estate's database, then runs the given command.
        # LOCAL_SERVICES names further services of the stack that must respond at localhost, such as redis:6379.
        for service in ${LOCAL_SERVICES:-}; do
            socat "TCP-LISTEN:${service#*:},bind=127.0.0.1,fork,backlog=128,nodelay" "TCP:$service,nodelay" &
        done
        mkdir -p /run/mysqld
        socat TCP-LISTEN:3306,bind=127.0.0.1,fork,backlog=128,nodelay "TCP:$DATABASE:3306,nodelay" &
        socat UNIX-LISTEN:/run/mysqld/mysqld.sock,mode=777,fork,backlog=128 "TCP:$DATABASE:3306,nodelay" &
        until [ -S /run/mysqld/mysqld.sock ]; do sleep 0.02; done
        exec "$@"

        """

    private let old: OldServer
    /// The base image, such as `debian:bookworm`.
    private let release: String
    /// The `Origin` field of each package's repository. It is `local` for a package that no repository has.
    private var origins: [String: String] = [:]
    private var requiredPackages: [String] = []
    private var accountCommands: [String] = []

    init(of old: OldServer) {
        self.old = old
        release = old.lines("host", "release").first(where: Self.isPlain) ?? "debian"
        for line in old.lines("web", "origins") { origins[line.bytes(before: " ")] = line.bytes(after: " ") }
    }

    /// Adds packages without which the site cannot run.
    mutating func require(_ packages: [String]) { requiredPackages += packages.filter(Self.isPlain) }

    /// Whether the distribution's repositories have a package.
    func canInstall(_ package: String) -> Bool { Self.isPlain(package) && origin(of: package) != .unavailable }

    /// Creates accounts with the IDs that they had on the old server, because copied files keep their numeric owners.
    mutating func add(users: [String], groups: [String] = []) {
        let accounts = entries("users").filter { users.contains($0[0]) }
        for group in entries("groups") {
            let members = group[2].splitBytes(at: ",").filter { name in accounts.contains { $0[0] == name } }
            guard groups.contains(group[0]) || !members.isEmpty || accounts.contains(where: { $0[2] == group[1] })
            else { continue }
            if !Self.isBuiltIn(group) {
                accountCommands.append("groupadd -f \(group[0]) && groupmod -o -g \(group[1]) \(group[0])")
            }
            accountCommands += members.map { "usermod -aG \(group[0]) \($0)" }
        }
        for user in accounts where !Self.isBuiltIn(user) {
            let options = "-o -u \(user[1]) -g \(user[2]) \(user[0])"
            accountCommands.append("useradd \(options) || usermod \(options)")
        }
    }

    var zone: String { old.lines("host", "zone").first(where: Self.isPlain) ?? "UTC" }

    /// The reasons why the image cannot be built.
    var obstacles: [String] {
        guard ["debian", "ubuntu"].contains(release.bytes(before: ":")), !Self.tooOld.contains(codename) else {
            return ["Trivet cannot build an image for \(release). Upgrade the old server to Debian 10 or later."]
        }
        return requiredPackages.unique.filter { origin(of: $0) == .unavailable }.map { name in
            let reason =
                isFromSury(name)
                ? "Sury's repository only has packages for supported Debian releases"
                : "the repositories of \(release) do not have it"
            return "The site needs the package \(name), but \(reason). Upgrade the old server or switch it to the "
                + "distribution's package, then adopt again."
        }
    }

    /// The decisions about libraries that a site's code may use, and that the image does not have.
    var decisions: [MoveDecision] {
        let missing = installed.filter { origin(of: $0) == .unavailable } + old.lines("web", "unpackaged")
        guard !missing.isEmpty else { return [] }
        let text =
            "The image lacks these libraries, which do not come from the repositories of \(release): "
            + "\(missing.joined(separator: ", ")). If the site needs one, install it in the Dockerfile."
        return [MoveDecision(name: "libraries", text: text)]
    }

    /// Returns the Dockerfile.
    ///
    /// - Parameters:
    ///   - links: the targets of the symbolic links to create.
    ///   - ending: the instructions that start the web server.
    func dockerfile(links: [String: String] = [:], ending: String) -> String {
        let shared = sharedPackages
        let own = requiredPackages.unique.filter { !shared.contains($0) }.sorted()
        var lines = ["FROM \(release)"] + snapshotSources
        if (shared + own).contains(where: isFromSury) { lines += surySources }
        lines.append(Self.install(shared))
        lines.append("COPY with-database /usr/local/bin/")
        lines.append(Self.run(["chmod +x /usr/local/bin/with-database"] + systemSettings))
        if !own.isEmpty { lines.append(Self.install(own)) }
        // Sorting puts `groupadd` before `useradd`, and `useradd` before `usermod`.
        if !accountCommands.isEmpty { lines.append(Self.run(accountCommands.unique.sorted().map { "(\($0))" })) }
        if !links.isEmpty { lines.append(Self.run(links.sorted(by: <).map(Self.linking))) }
        return (lines + [ending]).joined(separator: "\n") + "\n"
    }

    /// The suffix of an official image's tag that selects the old server's release, such as `-bookworm`.
    var tagSuffix: String { release.hasBytePrefix("debian:") ? "-\(codename)" : "" }

    private var codename: String { release.bytes(after: ":") ?? "stable" }

    /// The old server's web servers, modules and libraries. Applications such as phpMyAdmin are not among them.
    private var installed: [String] {
        old.lines("web", "packages").filter { name in
            let isApplication = name.hasBytePrefix("php") && name.dropFirst(3).first?.isLetter == true
            return Self.isPlain(name) && !isApplication
        }
    }

    /// The lines of the old server's `/etc/locale.gen`.
    var locales: [String] {
        old.lines("host", "locales").filter { $0.splitBytes(at: " ").allSatisfy(Self.isPlain) }
    }

    private var sharedPackages: [String] {
        var packages = ["ca-certificates", "socat", "tzdata"] + installed.filter { origin(of: $0) != .unavailable }
        if ApacheModule.all(of: old).contains(where: { $0.name == "ssl_module" }) { packages.append("haproxy") }
        if !locales.isEmpty { packages.append("locales") }
        return packages.unique.sorted()
    }

    private var systemSettings: [String] {
        var commands = ["ln -sf /usr/share/zoneinfo/\(zone) /etc/localtime", "echo \(zone) > /etc/timezone"]
        if !locales.isEmpty {
            commands += [Self.write(locales, to: "/etc/locale.gen"), "locale-gen"]
        }
        // With several PHP versions installed, `php` would otherwise be the newest one.
        if let php = old.lines("web", "php-command").first(where: Self.isPlain) {
            commands.append("([ ! -x \(php) ] || ln -sf \(php) /etc/alternatives/php)")
        }
        return commands
    }

    private var snapshotSources: [String] {
        guard let date = Self.snapshots[codename] else { return [] }
        let security = codename == "buster" ? "buster/updates" : "\(codename)-security"
        // Debian's images name the archive of snapshots in comments. Those lines replace the sources, with a new date.
        let comment = "^# deb ([^ ]+)/[0-9]+T[0-9]+Z (\(codename)|\(security)) main$"
        let source = "deb [check-valid-until=no] \\1/\(date) \\2 main"
        let file = "/etc/apt/sources.list"
        return [
            "# This release no longer gets security updates, and Debian's mirrors have dropped its packages.",
            Self.run(["sed -i -nE 's,\(comment),\(source),p' \(file)", "test -s \(file)"]),
        ]
    }

    private var surySources: [String] {
        let key = "/usr/share/keyrings/sury.gpg"
        let source = "deb [signed-by=\(key)] https://packages.sury.org/php/ \(codename) main"
        return [
            Self.install(["ca-certificates", "curl"]),
            Self.run([
                "curl -fsSLo \(key) https://packages.sury.org/php/apt.gpg",
                Self.write([source], to: "/etc/apt/sources.list.d/sury.list"),
            ]),
        ]
    }

    private func isFromSury(_ name: String) -> Bool { origins[name] == "deb.sury.org" }

    private func origin(of name: String) -> Origin {
        guard let origin = origins[name], !["Debian", "Ubuntu"].contains(origin) else { return .distribution }
        let isSupported = release.hasBytePrefix("debian:") && Self.snapshots[codename] == nil
        return isFromSury(name) && isSupported ? .sury : .unavailable
    }

    /// Returns the name, the ID, and either the primary group or the members of each user or group.
    private func entries(_ kind: String) -> [[String]] {
        old.lines("host", kind).filter(Self.isPlain).map { $0.splitBytes(at: ":", keepingEmpty: true) }
            .filter { $0.count == 3 }
    }

    /// Whether every Debian system has the user or group, with the same ID.
    private static func isBuiltIn(_ entry: [String]) -> Bool { !(100..<65534).contains(Int(entry[1]) ?? 0) }

    /// Whether a word from the old server can be used in a shell command without quotes.
    private static func isPlain(_ word: String) -> Bool {
        !word.isEmpty && !word.hasBytePrefix("-")
            && word.utf8.allSatisfy { $0.isAlphanumeric || ".+-_:/,@".utf8.contains($0) }
    }

    private static func write(_ lines: [String], to path: String) -> String {
        "printf '%s\\n' \(lines.map(Quote.shellAlways).joined(separator: " ")) > \(path)"
    }

    /// A package may have created a directory where the old server has the link.
    private static func linking(_ link: String, to target: String) -> String {
        let path = Quote.shell(link.visible)
        let directories = [Paths.directory(of: link), target].map { Quote.shell($0.visible) }
        return "mkdir -p \(directories.joined(separator: " ")) && rm -rf \(path) && ln -s \(directories[1]) \(path)"
    }

    private static func run(_ commands: [String]) -> String { "RUN " + commands.joined(separator: " \\\n    && ") }

    private static func install(_ packages: [String]) -> String {
        let command = "DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends"
        return run(["apt-get update", ([command] + packages).joined(separator: " \\\n        ")])
    }
}
