import AgentAPI
package import Engines
import Estate
import Planning
import Systems
import Trust
import Workspace

/// Silences and tests alerts through any agent. All Alertmanagers know of a change within a second.
package struct AlertsClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func silence(_ what: String, for seconds: Int, because why: String) async throws {
        guard let label = SilenceOrder.label(of: what, in: try workspace.estate()) else {
            throw Failure(
                .invalid,
                "the estate has no host, alert or watch called `\(what)`",
                next: "docs/guides/alerts.md lists the alerts; `trivet alerts list --format json` names those that fire"
            )
        }
        let order = SilenceOrder(label: label, what: what, seconds: seconds, why: why, who: dialogue.operatorName)
        try await agents.send(MonitoringAPI.silence, order)
        say("nobody is told of \(what) for \(Age.text(seconds))")
    }

    package func unsilence(_ what: String) async throws {
        let known = try await agents.get(MonitoringAPI.alerts).silences
        let meant = known.filter { $0.what == what || $0.id == what }
        guard !meant.isEmpty else {
            throw Failure(.invalid, "\(what) is not silenced", next: "`trivet alerts` lists the silences")
        }
        for silence in meant { try await agents.send(MonitoringAPI.endSilence.filling(silence.id), NoContent()) }
        say("\(what) is told of again")
    }

    package func sendTest() async throws {
        guard let notify = try workspace.estate().monitoring?.notify else {
            throw Failure(
                .invalid,
                "nobody is told of alerts",
                next: "write `notify:` into \(workspace.file) as docs/guides/alerts.md shows, then `trivet apply`"
            )
        }
        try await agents.send(MonitoringAPI.test, NoContent())
        if let telegram = notify.telegram, let token = try? await workspace.store.load()[telegram.token.name] {
            let bot = Telegram.Client(token: token.reveal(), address: telegram.api ?? Telegram.address)
            do { try await bot.greet(telegram.chat) } catch let refusal as Telegram.Failure {
                if let failure = Self.failure(refusal, chat: telegram.chat) { throw failure }
            }
        }
        say("a message is on its way; `trivet alerts` says so when it does not get through")
    }

    /// Nil when Telegram cannot be reached from here: the hosts send the messages.
    static func failure(_ refusal: Telegram.Failure, chat: Int) -> Failure? {
        switch refusal {
        case .unreachable: nil
        case .moved(let number, let words):
            Failure(
                .invalid,
                "the Telegram group \(chat) has another number now, and gets no alerts",
                words: words,
                next: "write `chat: \(number)` below `notify: telegram:` in the estate file, then `trivet apply`"
            )
        case .refused(let words):
            Failure(
                .refused,
                "Telegram takes no messages for the chat \(chat)",
                words: words,
                next: "`trivet alerts chat` shows the chats that the bot knows, `trivet secret set` changes its token"
            )
        }
    }

    /// Waits until somebody has written to the bot.
    ///
    /// - Parameter secret: the name of the secret with the bot's token.
    package func chats(ofBot secret: String, at api: String) async throws -> [Telegram.Chat] {
        guard let token = try await workspace.store.load()[secret] else {
            throw Failure(.invalid, "the secret `\(secret)` was never set", next: "trivet secret set \(secret)")
        }
        let bot = Telegram.Client(token: token.reveal(), address: api)
        do {
            var chats = try await bot.chats(patience: 0)
            if chats.isEmpty { say("nobody has written to the bot yet: write it any message now …") }
            for _ in 0..<4 where chats.isEmpty { chats = try await bot.chats(patience: 30) }
            guard !chats.isEmpty else {
                throw Failure(.failed, "nobody wrote to the bot", next: "write it a message, then `trivet alerts chat`")
            }
            return chats
        } catch Telegram.Failure.unreachable(let words) {
            throw Failure(
                .unreachable,
                "Telegram cannot be reached at \(api)",
                words: words,
                next: "see that the address is right and that this machine reaches it"
            )
        } catch let refusal as Telegram.Failure {
            throw Failure(
                .failed,
                "Telegram does not say who wrote to the bot",
                words: refusal.description,
                next: "see that the token is the one of @BotFather: `trivet secret set \(secret)`"
            )
        }
    }
}
