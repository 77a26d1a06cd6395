import ArgumentParser
import Operations
import Systems

extension FileMove.Files: ExpressibleByArgument {}

struct ServiceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "service",
        abstract: "Restart, pause, scale or move one service.",
        discussion: """
            If you interrupt one of these commands, it exits immediately and Swarm continues the change.

            EXAMPLES
              trivet service restart site_web
              trivet service pause site_feeder      stop the service until it is resumed
              trivet service resume site_feeder
              trivet service scale site_web 4
              trivet service move site_station merlin
            """,
        subcommands: [Restart.self, Pause.self, Resume.self, Scale.self, Move.self]
    )

    struct Restart: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "restart",
            abstract: "Restart a service's tasks one at a time, as a rolling update does.",
            discussion: "EXAMPLES\n  trivet service restart site_web"
        )
        @OptionGroup var choice: ServiceArguments
        func run() async throws { try await choice.perform(.restart, "restart") }
    }

    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "pause",
            abstract: "Stop a service until you resume it.",
            discussion: """
                The service stays paused through applies, deployments and reboots, and keeps its volumes and settings.
                `trivet status` shows it as paused, and it triggers no alerts.

                EXAMPLES
                  trivet service pause site_feeder
                """
        )
        @OptionGroup var choice: ServiceArguments
        func run() async throws { try await choice.perform(.pause, "pause") }
    }

    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "resume",
            abstract: "Let a paused service run again.",
            discussion: """
                If an unfinished replacement or rollback has stopped the service, the command asks for confirmation. It
                is refused while the swapped volume is missing.

                EXAMPLES
                  trivet service resume site_feeder
                """
        )
        @OptionGroup var choice: ServiceArguments
        @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
        func run() async throws { try await choice.perform(.resume, "resume", assumeYes: yes) }
    }

    struct Scale: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "scale",
            abstract: "Change a service's number of replicas until the next apply.",
            discussion: """
                To make the change permanent, set `deploy.replicas` in the Compose file. To stop the service, use
                `trivet service pause`.

                EXAMPLES
                  trivet service scale site_web 4
                """
        )
        @OptionGroup var choice: ServiceArguments
        @Argument(help: "The number of replicas, from 1 to 100.") var count: Int

        func validate() throws {
            guard (1...100).contains(count) else {
                throw ValidationError("the replica count must be a number from 1 to 100")
            }
        }

        func run() async throws { try await choice.perform(.scale(count), "scale") }
    }

    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move",
            abstract: "Move a service's tasks to another host.",
            discussion: """
                An update, a rebalance or a host failure can move the tasks again. To pin a service, set
                `deploy.placement.constraints` in its Compose file. If you interrupt the command, tasks that have not
                moved yet stay where they can run.

                Services that share an exclusive volume move together. Their move continues if you interrupt the
                command.

                A service with files on its host moves only with --files, together with the services that share them.
                Pause the services and copy the files first.

                EXAMPLES
                  trivet service move site_station merlin
                  trivet service move wiki_app merlin --files copied
                """
        )
        @OptionGroup var choice: ServiceArguments
        @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var host: String
        @Option(
            help: "Say whether the files that the service kept on its host were copied to the new one, or are lost."
        )
        var files: FileMove.Files?

        func run() async throws {
            try await choice.perform(.move(to: host), "move", files: files)
        }
    }
}

/// The arguments shared by all `trivet service` subcommands.
struct ServiceArguments: ParsableArguments {
    @OptionGroup var estate: EstateOption
    @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String
    @Option(help: ArgumentHelp("Wait at most this long for the change to finish.", valueName: "seconds")) var timeout =
        300

    func perform(_ change: ServiceChange, _ verb: String, assumeYes: Bool = false, files: FileMove.Files? = nil)
        async throws
    {
        try await ServiceControl(estate.context(assumeYes: assumeYes)).perform(
            change,
            on: name,
            by: "trivet service \(verb)",
            timeout: .seconds(timeout),
            files: files
        )
    }
}
