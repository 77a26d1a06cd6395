import Escaping

/// Parses `notify:`, which configures where alerts are sent.
enum NotifyReader {
    private static let receivers = ["telegram", "email", "ntfy", "slack", "discord", "webhook"]
    private static let example = "`notify: { telegram: { chat: -1001234567890, token: !secret telegram } }`"

    static func read(_ cursor: Cursor) -> NotifySpec? {
        guard let mapping = cursor.mapping(example, known: receivers + ["quiet", "dead_man"]) else { return nil }
        if !receivers.contains(where: { mapping[$0] != nil }) {
            cursor.fault("no notification channel is configured", "use \(example)")
        }
        return NotifySpec(
            telegram: mapping["telegram"].flatMap(telegram),
            email: mapping["email"].flatMap(email),
            ntfy: mapping["ntfy"].flatMap(ntfy),
            slack: mapping["slack"]?.password(secret: "slack", key: "slack"),
            discord: mapping["discord"]?.password(secret: "discord", key: "discord"),
            webhook: mapping["webhook"]?.password(secret: "webhook", key: "webhook"),
            quiet: mapping["quiet"].flatMap(quiet),
            deadMan: mapping["dead_man"]?.password(secret: "dead-man", key: "dead_man")
        )
    }

    private static func telegram(_ cursor: Cursor) -> NotifySpec.Telegram? {
        let example = "`telegram: { chat: -1001234567890, token: !secret telegram }`"
        guard let mapping = cursor.mapping(example, known: ["chat", "token", "api"]) else { return nil }
        let chat = mapping.require("chat", "add the chat ID: `trivet alerts chat` finds it")?
            .parsed("the chat ID, such as `chat: -1001234567890`", as: "a valid Telegram chat ID", by: { Int($0) })
        let token = mapping.require("token", "add `token: !secret telegram`")?
            .password(secret: "telegram", key: "token")
        let api = mapping["api"]?.text(
            "the URL of your own Bot API server, such as `api: https://telegram.example.org`",
            as: "a valid URL",
            where: { ($0.hasBytePrefix("https://") || $0.hasBytePrefix("http://")) && Names.isURL($0) }
        )
        guard let chat, let token else { return nil }
        return NotifySpec.Telegram(chat: chat, token: token, api: api)
    }

    private static func email(_ cursor: Cursor) -> NotifySpec.Email? {
        let example = "`email: { to: me@example.org, from: trivet@example.org, server: \"smtp.example.org:587\" }`"
        guard let mapping = cursor.mapping(example, known: ["to", "from", "server", "user", "password"]) else {
            return nil
        }
        func address(_ key: String) -> String? {
            mapping.require(key, "add `\(key): me@example.org`")?.text(
                "an email address, such as `\(key): me@example.org`",
                as: "a valid email address",
                where: Names.isEmail
            )
        }
        let server = mapping.require("server", "add `server: \"smtp.example.org:587\"`")?.text(
            "a mail server with its port, such as `server: \"smtp.example.org:587\"`",
            where: { $0.contains(":") && Names.isServer($0) },
            { "`\($0)` does not have the form `host:port`" }
        )
        let to = address("to")
        let from = address("from")
        let password = mapping["password"]?.password(secret: "smtp")
        guard let to, let from, let server else { return nil }
        return NotifySpec.Email(
            to: to,
            from: from,
            server: server,
            user: mapping["user"]?.text("the SMTP user name, such as `user: trivet@example.org`"),
            password: password
        )
    }

    private static func ntfy(_ cursor: Cursor) -> NotifySpec.Ntfy? {
        guard let mapping = cursor.mapping("`ntfy: { topic: https://ntfy.sh/my-estate }`", known: ["topic", "token"])
        else {
            return nil
        }
        let topic = mapping.require("topic", "add `topic: https://ntfy.sh/my-estate`")?.text(
            "the topic's URL, such as `topic: https://ntfy.sh/my-estate`",
            as: "a valid HTTPS URL",
            where: { $0.hasBytePrefix("https://") && Names.isURL($0) }
        )
        return topic.map { NotifySpec.Ntfy(topic: $0, token: mapping["token"]?.password(secret: "ntfy", key: "token")) }
    }

    /// Parses quiet hours such as `22:00-07:00`.
    private static func quiet(_ cursor: Cursor) -> DaySpan? {
        cursor.parsed("a time range, such as `quiet: 22:00-07:00`", as: "a valid time range", by: DaySpan.init)
    }
}
