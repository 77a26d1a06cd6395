import Agent
import ArgumentParser

/// `trivet hand-over-lead`, started by systemd before Docker stops.
struct HandOverLeadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hand-over-lead",
        abstract: "Transfer Swarm leadership to another manager.",
        discussion: "systemd runs it before Docker stops; there is no need to start it by hand.",
        shouldDisplay: false
    )

    func run() async { await LeadHandover.run() }
}
