import ArgumentParser
import Operations
import Systems

/// `trivet service`
struct ServiceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "service",
        abstract: "Restart, pause, scale or move one service.",
        discussion: """
            EXAMPLES
              trivet service restart site_web
              trivet service pause site_feeder      nothing of it runs until it is resumed
              trivet service resume site_feeder
              trivet service scale site_web 4
              trivet service move site_station merlin
            """,
        subcommands: [Restart.self, Pause.self, Resume.self, Scale.self, Move.self]
    )

    struct Restart: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Restart its tasks, one after the other as its updates do.",
            discussion: "EXAMPLES\n  trivet service restart site_web"
        )
        @OptionGroup var choice: ServiceChoice
        func run() async throws { try await choice.perform(.restart, "restart") }
    }

    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Stop its tasks, and keep it so through applies, deployments and reboots.",
            discussion: """
                Its volumes and settings stay. `trivet status` shows it as paused, and nobody is told that it is down.

                EXAMPLES
                  trivet service pause site_feeder
                """
        )
        @OptionGroup var choice: ServiceChoice
        func run() async throws { try await choice.perform(.pause, "pause") }
    }

    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Let a paused service run again.",
            discussion: """
                It asks first if an interrupted replacement or rollback has stopped the service.

                EXAMPLES
                  trivet service resume site_feeder
                """
        )
        @OptionGroup var choice: ServiceChoice
        @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
        func run() async throws { try await choice.perform(.resume, "resume", assumeYes: yes) }
    }

    struct Scale: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run another number of tasks, until the next apply.",
            discussion: """
                `deploy.replicas` in its Compose file keeps the number. To stop it, `trivet service pause`.

                EXAMPLES
                  trivet service scale site_web 4
                """
        )
        @OptionGroup var choice: ServiceChoice
        @Argument(help: "How many tasks, from 1 to 100.") var count: Int

        func validate() throws {
            guard (1...100).contains(count) else { throw ValidationError("a number from 1 to 100") }
        }

        func run() async throws { try await choice.perform(.scale(count), "scale") }
    }

    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Have its tasks run on another host.",
            discussion: """
                It may leave again when that host fails. What is to stay there always says so in its Compose file:
                `deploy.placement.constraints`. Services that share an exclusive volume with it move too.

                EXAMPLES
                  trivet service move site_station merlin
                """
        )
        @OptionGroup var choice: ServiceChoice
        @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var host: String

        func run() async throws {
            try await choice.perform(.move(to: host), "move")
        }
    }
}

/// The one service that a command changes.
struct ServiceChoice: ParsableArguments {
    @OptionGroup var estate: EstateOption
    @Argument(help: "The service, such as site_web.", completion: .estate(.services)) var name: String
    @Option(help: ArgumentHelp("Timeout until its tasks run as asked.", valueName: "seconds")) var timeout = 300

    func perform(_ change: ServiceChange, _ verb: String, assumeYes: Bool = false) async throws {
        try await ServiceControl(estate.context(assumeYes: assumeYes)).perform(
            change,
            on: name,
            by: "trivet service \(verb)",
            timeout: .seconds(timeout)
        )
    }
}
