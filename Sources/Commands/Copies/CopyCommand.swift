import ArgumentParser
import Escaping
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

struct CopyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy",
        abstract: "Start a private copy of a stack with its data, and open it in your browser.",
        discussion: """
            The copy has the stack's volumes and databases, but can reach neither the live ones nor the Internet. It runs no
            scheduled jobs, is not backed up, and ends after a day. Without a stack, the command lists the copies.

            The command prints an address for a browser on this machine, which works until you press Ctrl-C. Run it again
            to return to the same copy. The copy of forum is called forum-copy in `trivet logs` and `trivet exec`.

            EXAMPLES
              trivet copy forum                       start a copy, or open the existing one
              trivet copy forum --image redmine:6     try an upgrade
              trivet copy forum --at 2h               see the application as it was two hours ago
              trivet db shell forum --copy forum      open the copy's database
              trivet copy forum --remove
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack.", completion: .estate(.stacks)) var stack: String?
    @Option(
        help: ArgumentHelp(
            "Use this image instead of the stack's, or SERVICE=IMAGE. It can be repeated.",
            valueName: "image"
        )
    )
    var image: [String] = []
    @Option(help: ArgumentHelp("Start from the data of this time, as in `trivet restore`.", valueName: "time")) var at:
        String?
    @Option(
        help: ArgumentHelp(
            "Copy this database too, if the stack has its password only in its own files.",
            valueName: "name"
        ),
        completion: .estate(.databases)
    )
    var database: [String] = []
    @Option(
        help: ArgumentHelp("Listen on this local port instead of the first free one from 8080.", valueName: "number")
    )
    var port: Int?
    @Flag(help: "Return once the copy has started, without opening it.") var detach = false
    @Flag(help: "Remove the copy, with all its changes.") var remove = false
    @Flag(name: [.customShort("y"), .long], help: "Replace an existing copy without asking.") var yes = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        let isForStart: Bool = !image.isEmpty || at != nil || !database.isEmpty || port != nil || detach
        if stack == nil, isForStart || remove { throw ValidationError("name the stack to copy") }
        if remove, isForStart { throw ValidationError("--remove takes only the name of a stack") }
        if let port, !(1...65535).contains(port) { throw ValidationError("--port takes a number from 1 to 65535") }
    }

    func run() async throws {
        let moment: Date? = try at.map { try TimeArgument().moment($0) }
        let client = CopyClient(try estate.context(assumeYes: yes))
        guard let stack else {
            let copies: [CopyStatus] = try await client.all()
            guard !copies.isEmpty || format == .json else { return Terminal.say("no stack has a copy") }
            return try Listing.print(copies, as: format)
        }
        if remove {
            let copy = try await client.existing(stack)
            try await client.remove(copy)
            return Terminal.say("\(copy.name) is removed")
        }
        var copying = StackCopying(client.context, stack: stack)
        (copying.moment, copying.images, copying.databases) = (moment, image, database)
        let copy: CopyStatus = try await copying.run()
        if format == .json { try Listing.json(copy) }
        for remark in copy.remarks { Terminal.say("  ! \(Terminal.visible(remark))") }
        let failure: Failure? = copy.failure
        if failure == nil { Terminal.say(copy.summary) }
        // The operator may have repaired the application since, or wants to see its error page.
        guard !detach, !copy.routes.isEmpty else { return try failure.map { throw $0 } ?? () }
        if let failure { Terminal.say(failure.description) }
        try await client.open(copy, port: port)
        if failure != nil { throw SilentExit(status: ExitCode.failed.rawValue) }
    }
}

extension CopyStatus: Listable {
    static let columns = ["COPY", "HOST", "STATE", "AGE", "DATA FROM", "IMAGE"]

    var cells: [String] {
        let age: String = Age.text(max(0, Int(Date().timeIntervalSince(began))))
        return [
            name, host, state.rawValue, age, LocalTime.text(moment), shownImages.isEmpty ? "the stack's" : shownImages,
        ]
    }

    private var shownImages: String { images.map { $0.bytes(before: "@") }.joined(separator: ", ") }

    fileprivate var summary: String {
        let image: String = images.isEmpty ? "" : " \(shownImages)"
        let pages: String = routes.isEmpty ? "" : ", and its pages respond"
        return
            "\(name) runs\(image) on \(host) with the data of \(LocalTime.text(moment))\(pages). It ends at \(LocalTime.text(ends))."
    }

    fileprivate var failure: Failure? {
        guard state == .failing else { return nil }
        return Failure(
            .failed,
            "the application has not started in \(name): \((problem ?? "").visible)",
            words: lines.map(\.visible).joined(separator: "\n"),
            next: "read `trivet logs \(name)`; a copy has no Internet. `trivet copy \(stack) --remove` removes it"
        )
    }
}
