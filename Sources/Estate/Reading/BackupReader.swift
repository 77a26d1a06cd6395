import Escaping

/// Parses `backup:`, which is a repository location, a mapping of settings, or `off`.
enum BackupReader {
    private static let example = "`backup: sftp:box@backup.example:/trivet`"

    static func read(_ cursor: Cursor) -> BackupSpec? {
        if cursor.isOff { return nil }
        if case .scalar = cursor.node.content { return target(cursor).map { BackupSpec(target: $0) } }
        let keys = ["to", "user", "password", "every", "database", "keep", "without", "append_only", "drill"]
        guard let mapping = cursor.mapping(example, known: keys),
            let target = mapping.require("to", "add `to: sftp:box@backup.example:/trivet`").flatMap(target)
        else { return nil }
        let usual = BackupSpec(target: target)
        if let user = mapping["user"] {
            if case .sftp = target {
                user.fault("the SFTP user belongs in `to`", "use `to: sftp:USER@…`, and remove `user`")
            } else if mapping["password"] == nil {
                _ = mapping.require("password", "add `password: !secret backup`")
            }
        }
        let appendOnly = mapping["append_only"]?.flag() ?? false
        switch target {
        case .s3 where appendOnly, .directory where appendOnly:
            mapping["append_only"]?.fault(
                "`append_only` cannot be enforced for S3 or a directory, because hosts can always delete files there",
                "enable versioning or snapshots on the backup storage instead"
            )
        default: break
        }
        let every = mapping["every"].flatMap(period) ?? usual.every
        return BackupSpec(
            target: target,
            user: mapping["user"]?.text("a user name or access key ID, such as `user: trivet`"),
            password: mapping["password"].flatMap { $0.password(secret: "backup") },
            every: every,
            databaseEvery: mapping["database"]?.mapping("`database: { every: 1h }`", known: ["every"])?["every"]
                .flatMap(period) ?? every,
            keep: mapping["keep"].map(keep) ?? usual.keep,
            without: (mapping["without"]?.list("a list, such as `without: [site/cache]`") ?? []).compactMap(exclusion),
            appendOnly: appendOnly,
            drill: mapping["drill"].map { $0.isOff ? nil : period($0) } ?? usual.drill
        )
    }

    private static func target(_ cursor: Cursor) -> BackupTarget? {
        cursor.parsed(
            "a restic repository location, such as `sftp:box@backup.example:/trivet`, `rest:https://…`, `s3:https://…`"
                + " or `/mnt/nas/trivet`",
            as: "a valid backup location",
            by: BackupTarget.init
        )
    }

    /// Parses a backup interval. Schedules are aligned to the start of a day, so it must divide a day evenly or be a
    /// whole number of days.
    private static func period(_ cursor: Cursor) -> Int? {
        cursor.text(
            "whole days, or an interval of at least an hour that divides a day evenly, such as `every: 6h`",
            as: "a valid backup interval",
            where: {
                Periods.seconds($0).map { $0 >= 3600 && (Periods.day % $0 == 0 || $0 % Periods.day == 0) } ?? false
            }
        ).flatMap(Periods.seconds)
    }

    private static func keep(_ cursor: Cursor) -> BackupSpec.Keep {
        var keep = BackupSpec.Keep()
        let mapping = cursor.mapping(
            "`keep: { daily: 7, weekly: 5, monthly: 12 }`",
            known: ["daily", "weekly", "monthly"]
        )
        for (key, path) in [("daily", \BackupSpec.Keep.daily), ("weekly", \.weekly), ("monthly", \.monthly)] {
            let form = "a number from 0 to 1000, such as `\(key): 7`"
            let number = mapping?[key]?.number(form, as: "a valid number of backups to keep", in: 0...1000)
            if let number { keep[keyPath: path] = number }
        }
        return keep
    }

    /// Parses a stack's `dumps`.
    static func dumps(_ cursor: Cursor) -> [String: DumpEngine] {
        var engines: [String: DumpEngine] = [:]
        for entry in cursor.mapping("`dumps: { db: postgres }`")?.entries ?? [] {
            engines[entry.key] = entry.value.isOff ? DumpEngine.off : entry.value.oneOf(DumpEngine.self)
        }
        return engines
    }

    /// Parses `stack/volume`, `stack/volume/path` or the absolute path of host data.
    private static func exclusion(_ cursor: Cursor) -> String? {
        let text = cursor.text(
            "a stack's volume, such as `site/cache`",
            where: { $0.splitBytes(at: "/", keepingEmpty: true).count >= 2 },
            { "`\($0)` does not have the form `stack/volume`" }
        )
        guard let text else { return nil }
        let isLiteral = !text.utf8.contains { $0 < 32 || "*?".utf8.contains($0) }
        if Paths.isAbsolute(text) {
            let names: [String] = Paths.components(of: text)
            if isLiteral, !names.contains("."), !names.contains("..") { return "/" + names.joined(separator: "/") }
            cursor.fault(
                "`\(text)` is not a valid host path",
                "use a path without wildcards or `..`, such as `/srv/media`"
            )
            return nil
        }
        let parts = text.splitBytes(at: "/", maxSplits: 2, keepingEmpty: true)
        let volume = "\(parts[0])_\(parts[1])"
        guard parts.count == 3 else { return volume }
        let path = parts[2].splitBytes(at: "/")
        guard isLiteral, !parts.contains(""), !path.isEmpty, !path.contains("."), !path.contains("..") else {
            cursor.fault(
                "`\(text)` is not a valid path in a volume",
                "use `stack/volume/path` without wildcards or `..`, such as `forum/shared/backups`"
            )
            return nil
        }
        return ([volume] + path).joined(separator: "/")
    }
}
