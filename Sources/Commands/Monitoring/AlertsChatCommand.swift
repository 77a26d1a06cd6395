import ArgumentParser
import Engines
import Operations

struct AlertsChatCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chat",
        abstract: "Find the ID of your chat with a Telegram bot.",
        discussion: """
            The command lists the chats that wrote to the bot during the last day. If there are none, it waits up to two
            minutes for a message. A group appears as soon as the bot joins it.

            EXAMPLES
              trivet secret set telegram     store the token from @BotFather
              trivet alerts chat
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: ArgumentHelp("Read the bot's token from this secret.", valueName: "name")) var secret = "telegram"
    @Option(help: ArgumentHelp("Use this Bot API server.", valueName: "address")) var api = Telegram.address
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let chats = try await AlertsClient(estate.context()).chats(ofBot: secret, at: api)
        try Listing.print(chats, as: format)
        guard let newest = chats.last else { return }
        Terminal.say(
            "add to the estate file: notify: { telegram: { chat: \(newest.id), token: !secret \(secret) } }"
        )
    }
}

extension Telegram.Chat: Listable {
    static let columns = ["CHAT", "WITH"]
    var cells: [String] { ["\(id)", Terminal.visible(title ?? firstName ?? type)] }
}
