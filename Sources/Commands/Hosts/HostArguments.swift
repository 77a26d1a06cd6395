import ArgumentParser

/// The arguments of a command that changes a single host.
struct HostArguments: ParsableArguments {
    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
}
