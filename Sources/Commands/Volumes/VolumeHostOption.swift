import ArgumentParser

struct VolumeHostOption: ParsableArguments {
    @Option(
        help: ArgumentHelp("Select the volume on this host, if several hosts have one.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
}
