import ArgumentParser
import Lab

/// The arguments that select lab hosts, by name or with `--all`.
struct LabHostArguments: ParsableArguments {
    @Argument(help: "The names of the lab hosts.")
    var hosts: [String] = []
    @Flag(help: "Select all hosts of the lab.")
    var all = false

    func validate() throws {
        if all != hosts.isEmpty { throw ValidationError("either name the hosts, or use --all") }
    }

    func hosts(of lab: Lab) throws -> [LabHost] { all ? lab.members : try lab.hosts(named: hosts) }
}

/// The flags that select the networks for `trivet lab cut` and `trivet lab heal`.
struct LabNetworkOptions: ParsableArguments {
    enum Cable: String, EnumerableFlag {
        case `private`, outside, both

        static func help(for value: Cable) -> ArgumentHelp? {
            switch value {
            case .private: "Select the private network between the hosts."
            case .outside: "Select the network that simulates the Internet and carries SSH."
            case .both: "Select both networks."
            }
        }

        var sides: [Side] {
            switch self {
            case .private: [.inside]
            case .outside: [.outside]
            case .both: Side.allCases
            }
        }
    }

    @Flag(exclusivity: .exclusive)
    var cable: Cable?
}
