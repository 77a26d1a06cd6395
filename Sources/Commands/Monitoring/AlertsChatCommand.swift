import ArgumentParser
import Engines
import Estate
import Planning
import Trust

struct AlertsChatCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chat",
        abstract: "The number of your chat with a Telegram bot.",
        discussion: """
            Asks Telegram who wrote to the bot during the last day, and waits two minutes for the first message. A group is found as soon
            as the bot is a member of it.

            EXAMPLES
              trivet secret set telegram     the token that @BotFather gave you
              trivet alerts chat
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: ArgumentHelp("The secret that holds the bot's token.", valueName: "name")) var secret = "telegram"
    @Option(help: ArgumentHelp("A Bot API server of your own.", valueName: "address")) var api = Telegram.address
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        guard let token = try await estate.workspace().store.load()[secret] else {
            throw Failure(.invalid, "the secret `\(secret)` was never set", next: "trivet secret set \(secret)")
        }
        let bot = Telegram.Client(token: token.reveal(), address: api)
        do {
            var chats = try await bot.chats(patience: 0)
            if chats.isEmpty { Terminal.say("nobody has written to the bot yet: write it any message now …") }
            for _ in 0..<4 where chats.isEmpty { chats = try await bot.chats(patience: 30) }
            guard let newest = chats.last else {
                throw Failure(.failed, "nobody wrote to the bot", next: "write it a message, then `trivet alerts chat`")
            }
            try Listing.print(chats, as: format)
            Terminal.say(
                "write into the estate file: notify: { telegram: { chat: \(newest.id), token: !secret \(secret) } }"
            )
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

extension Telegram.Chat: Listable {
    static let columns = ["CHAT", "WITH"]
    var cells: [String] { ["\(id)", Terminal.visible(title ?? firstName ?? type)] }
}
