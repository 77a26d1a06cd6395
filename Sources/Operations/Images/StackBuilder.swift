import Estate
import Planning
import Systems
import Workspace

/// Builds the images of the stacks' `build` sections.
struct StackBuilder: Workflow {
    let context: OperationContext
    let design: Design

    /// Builds an image as a step of a plan.
    func build(_ build: ServiceBuild, within work: StepContext) async throws {
        let host = try await ImageHost.find(among: work.hosts, of: design.estate, report: work.report)
        try await deliver(build, to: host, within: work)
    }

    /// Builds all images again under their current tags, on newer base images and without the cache.
    func rebuildAll() async throws {
        let builds = design.stacks.flatMap { $0.builds ?? [] }
        guard !builds.isEmpty else {
            throw Failure(.invalid, "the stack has no image that Trivet builds", next: "leave out --rebuild")
        }
        let names = builds.map { ImageReference.short($0.image) }.joined(separator: ", ")
        try dialogue.agree("Replace \(names) in the registry?", otherwise: "nothing was changed")
        let host = try await ImageHost.find(nil, in: context, isBuilder: true)
        for build in builds { try await deliver(build, to: host, adding: ["--pull", "--no-cache"], within: nil) }
    }

    private func deliver(
        _ build: ServiceBuild,
        to host: ImageHost,
        adding options: [String] = [],
        within work: StepContext?
    )
        async throws
    {
        let source = try BuildSource(build, in: workspace)
        let files = try workspace.buildContext(of: source)
        for line in files.announcement(of: build.contextName, to: host.host) {
            if let work { await work.report(line) } else { say(line) }
        }
        let arguments = build.arguments.sorted { $0.key < $1.key }.map { "--build-arg=\($0)=\($1)" }
        let secrets = build.secrets.sorted { $0.key < $1.key }.map { id, content in
            let bytes = content.revealBytes()
            let entry = ArchiveEntry(name: "\(ImageScript.Place.secrets)/\(id)", content: .bytes(bytes), mode: 0o600)
            return (option: "--secret=id=\(id),src=\(entry.name)", entry: entry)
        }
        let allOptions: [String] = arguments + build.options + secrets.map(\.option) + options
        let settings: [ArchiveEntry] = source.entries(login: design.logins?.reveal())
        let image = try OwnImage(named: build.image, in: design.estate)
        try await ImageDelivery(context, host: host, image: image, within: work).build(
            ImageScript.Build(image: image.name, file: source.name, options: allOptions),
            from: settings + secrets.map(\.entry) + files.entries
        ) { try checkFingerprint(of: build) }
    }

    /// Throws if the files are no longer those of the plan. The tag would then name the wrong content for good.
    private func checkFingerprint(of build: ServiceBuild) throws {
        guard !build.image.hasSuffix(try workspace.fingerprint(of: build)) else { return }
        throw Failure(
            .refused,
            "the files in \(build.contextName) have changed since the plan was made, so nothing was built",
            next: "run the same command again, and add files that change by themselves to `.dockerignore`"
        )
    }
}
