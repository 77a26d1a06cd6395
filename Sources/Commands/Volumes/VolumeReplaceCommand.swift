import ArgumentParser
import Operations
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// `trivet volume replace`
struct VolumeReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put another volume in the place of one.",
        discussion: """
            Such as one that `trivet restore` made. What was there stays under a name with the time: the same command with that
            name undoes it. Services that use the volume are stopped meanwhile, which takes seconds.

            EXAMPLES
              trivet volume replace site_pages site_pages_2026_12_15
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Argument(help: "The one that gets its name.") var other: String
    @Option(
        help: ArgumentHelp("Of several with the name, the one on this host.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout for each service to stop and to run again.", valueName: "seconds"))
    var timeout = 300

    func run() async throws {
        let view = try VolumeView(estate)
        var replacing = try VolumeReplacing(view: view, name: name, other: other, host: host)
        replacing.timeout = .seconds(timeout)
        Terminal.say("  ~ \(replacing.plan)")
        try Terminal.agree("Replace it?", otherwise: "nothing was replaced", isSaid: yes)
        try await replacing.run()
    }
}

struct VolumeReplacing: Replacing {
    let view: VolumeView
    let name: String
    let other: String
    /// Where they lie; nil where no other has any of the name.
    let host: String?
    let aside: String
    /// For each service.
    var timeout = Duration.seconds(300)

    init(view: VolumeView, name: String, other: String, host: String? = nil, now: Date = Date()) throws {
        guard name != other else { throw Failure(.invalid, "\(name) cannot take its own place") }
        self.view = view
        self.name = name
        self.other = other
        self.host = host
        aside = LocalTime.replaced(name, at: now)
    }

    var plan: String {
        "\(name): its files make way for those of \(other), and stay in \(aside); services that use it are stopped meanwhile"
    }

    func run() async throws {
        let found = try await view.find(other, host: host)
        // What is stopped is to run again.
        let interrupts = Interrupts()
        let locked = LockedChange(workspace: view.workspace, estate: try view.workspace.estate(), subject: name)
        try await locked.perform("trivet volume replace") { sessions in
            let replacer = VolumeReplacer(
                name,
                by: found,
                keeping: aside,
                who: Operator.name,
                hosts: LastingSessions(sessions),
                timeout: timeout,
                stopping: { interrupts.stopping },
                report: { Terminal.say($0) }
            )
            return try await replacer.run()
        }
    }
}
