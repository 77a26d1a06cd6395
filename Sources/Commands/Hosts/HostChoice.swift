import ArgumentParser

/// The one host that a command changes, held together with all others meanwhile: one host at a time.
struct HostChoice: ParsableArguments {
    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
}
