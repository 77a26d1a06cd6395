import ArgumentParser
import Estate
import Hosts
import Planning
import Systems

/// `trivet image`
struct ImageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "image",
        abstract: "Images of your own: build them, push them to the estate's registry, list what it has.",
        subcommands: [ImageBuildCommand.self, ImagePushCommand.self, ListCommand.self]
    )

    struct ListCommand: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "What the estate's registry has, with sizes as they are stored."
        )
        @OptionGroup var estate: EstateOption
        @Option(help: "How to print it: text or json.") var format = OutputFormat.text

        func run() async throws {
            let workspace = try self.estate.workspace()
            let estate = try workspace.estate()
            guard let registry = estate.registry else { throw Failure.noRegistry }
            let hosts = estate.hosts.filter { RegistrySystem.runs(on: $0, of: estate) }
            let images = try await Sessions.withAny(hosts, connector: workspace.connector, fallback: true) { session in
                try await RegistryListing.images(in: registry) { try await session.run($0) }
            }
            if images.isEmpty {
                Terminal.say("the registry is empty; `trivet image build DIRECTORY` brings an image there")
            }
            try Listing.print(images, as: format)
        }
    }
}

extension RegistryListing.Image: Listable {
    static var columns: [String] { ["IMAGE", "TAG", "SIZE", "DIGEST"] }
    var cells: [String] { [name, tag, bytes.map(ByteCount.text) ?? "–", String(digest.prefix(19))] }
}
