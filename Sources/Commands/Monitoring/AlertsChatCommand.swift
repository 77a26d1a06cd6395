import ArgumentParser
import Engines
import Operations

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
        let chats = try await AlertsClient(estate.context()).chats(ofBot: secret, at: api)
        try Listing.print(chats, as: format)
        guard let newest = chats.last else { return }
        Terminal.say(
            "write into the estate file: notify: { telegram: { chat: \(newest.id), token: !secret \(secret) } }"
        )
    }
}

extension Telegram.Chat: Listable {
    static let columns = ["CHAT", "WITH"]
    var cells: [String] { ["\(id)", Terminal.visible(title ?? firstName ?? type)] }
}
