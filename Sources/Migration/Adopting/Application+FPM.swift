import Escaping
import Estate

/// Runs a site's PHP-FPM pools in the site's container, at their old addresses.
extension Application {
    /// Carries over the pools with their `php.ini`, packages and users. `FPMPool.startCommands` starts them.
    ///
    /// - Returns: the entries for the service's `volumes` key.
    mutating func carry(_ pools: [FPMPool], _ content: SiteContent, in image: inout SiteImage, of old: OldServer)
        -> [String]
    {
        guard !pools.isEmpty else { return [] }
        var mounts = phpSettings(sapi: "fpm", content, of: old)
        for version in pools.map(\.version).unique {
            var lines = ["[global]", "pid = \(FPMPool.pidFile(version))", "error_log = /proc/self/fd/2"]
            for pool in pools.unique where pool.version == version {
                lines += ["", "[\(pool.name)]"]
                lines += pool.settings.compactMap { poolLine($0, of: pool, content) }
                image.add(
                    users: [pool["user"], pool["listen.owner"]].compactMap(\.self),
                    groups: [pool["group"], pool["listen.group"]].compactMap(\.self)
                )
            }
            image.require(["php\(version)-fpm"])
            let text = lines.joined(separator: "\n") + "\n"
            mounts.append(mount(text, as: "php-\(version)-fpm.conf", at: "/etc/php/\(version)/fpm/php-fpm.conf"))
        }
        return mounts
    }

    /// Returns a setting without its secret, or nil for the settings of log files.
    private mutating func poolLine(_ setting: FPMPool.Setting, of pool: FPMPool, _ content: SiteContent) -> String? {
        let key = setting.key
        let value = setting.value
        let innerKey = key.bytes(after: "[")?.bytes(before: "]") ?? key
        guard !["access.log", "slowlog", "request_slowlog_timeout", "error_log"].contains(innerKey) else { return nil }
        if ["chroot", "prefix", "include"].contains(key) {
            obstacles.append(
                "The PHP-FPM pool \(pool.name) uses `\(key)`, which Trivet cannot carry over. "
                    + "Remove that setting, then adopt again."
            )
        }
        if innerKey == "session.save_handler", value != "files" {
            decide("sessions", "PHP keeps its sessions in a service that does not move. Change `\(innerKey)`.")
        }
        if OldSecrets.isSecret(innerKey, value) || value.containsBytes("auth=") {
            return "\(key) = " + setting.written.replacingBytes(value, with: placeholder(for: value, called: innerKey))
        }
        let namesFile = (key != innerKey && !["PATH", "open_basedir"].contains(innerKey)) || key == "chdir"
        let isProvided = ["/", "/tmp", "/var/tmp", "/var/lib/php/sessions"].contains(value) || content.contains(value)
        if namesFile, Paths.isAbsolute(value), !isProvided {
            let text = SiteContent.staysBehind(value, reference: "The PHP-FPM setting `\(key)` refers to")
            decide(MoveDecision.name("path", for: value), text)
        }
        return "\(key) = \(setting.written)"
    }
}

extension FPMPool {
    /// Returns the Bash commands that start the pools as background jobs, and wait until they listen.
    static func startCommands(for pools: [FPMPool]) -> [String] {
        let directories = pools.compactMap(\.socket).map { "mkdir -p \(Quote.shell(Paths.directory(of: $0)))" }
        let starts: [String] = pools.map(\.version).unique.flatMap { version in
            [
                "php-fpm\(version) --nodaemonize &",
                "until [ -s \(pidFile(version)) ]; do kill -0 $! || exit 1; sleep 0.02; done",
            ]
        }
        return directories.unique + starts
    }

    fileprivate static func pidFile(_ version: String) -> String { "/run/php\(version)-fpm.pid" }
}
