import ArgumentParser
import Estate
import Operations
import Systems
import Workspace

struct ImageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "image",
        abstract: "Build, push, list and remove images in the estate's registry.",
        subcommands: [
            ImageBuildCommand.self, ImagePushCommand.self, ListCommand.self, ImageRemoveCommand.self,
            ImagePruneCommand.self,
        ]
    )

    struct ListCommand: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the images in the estate's registry, with their stored sizes.",
            aliases: ["ls"]
        )
        @OptionGroup var estate: EstateOption
        @Option(help: "Choose the output format.") var format = OutputFormat.text

        func run() async throws {
            let images = try await EstateRegistry(estate.context()).images()
            if images.isEmpty {
                Terminal.say("the registry is empty; add an image with `trivet image build DIRECTORY`")
            }
            try Listing.print(images, as: format)
        }
    }
}

extension RegistryListing.Image: Listable {
    static var columns: [String] { ["IMAGE", "TAG", "SIZE", "DIGEST"] }
    var cells: [String] { [name, tag, bytes.map(ByteCount.text) ?? "–", String(digest.prefix(19))] }
}

extension PushedImage {
    /// Prints what to write into a Compose file, and the next command.
    func show(as format: OutputFormat, in workspace: Workspace) throws {
        guard format == .text else { return try Listing.json(self) }
        Terminal.say("pushed from \(host). In a Compose file:")
        print("image: \(image)")
        let stacks = (try? workspace.check(secrets: nil))?.stacks ?? []
        Terminal.say("next: \(Self.next(image, stacks: stacks))")
    }
}
