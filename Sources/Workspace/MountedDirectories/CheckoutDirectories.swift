import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// The mounted directories of this checkout. Each is read once, so that an apply copies what its plan has shown.
struct CheckoutDirectories: LocalDirectories {
    private let workspace: Workspace
    private let listings = SharedResults<LocalDirectory>()
    private let checkout = SharedResults<String>()

    init(_ workspace: Workspace) { self.workspace = workspace }

    private static var cache: String? {
        let environment = ProcessInfo.processInfo.environment
        let given: String? = environment["XDG_CACHE_HOME"].flatMap { Paths.isAbsolute($0) ? $0 : nil }
        let base: String? = given ?? environment["HOME"].map { "\($0)/.cache" }
        return base.map { "\($0)/trivet/directories" }
    }

    func list(_ directory: String) async throws -> LocalDirectory {
        let workspace = self.workspace
        let id: String = try await checkout.value { await workspace.checkoutID() }
        let path = workspace.absolute(directory)
        return try await listings.value(for: path) {
            await blocking { DirectoryScan.list(path, checkout: id, cache: Self.cache) }
        }
    }

    func completion(of directory: String) -> String? { workspace.completion(ofDirectory: directory) }

    func gitFacts(about files: FileListing, in directory: String) async -> GitFacts {
        // A repository that ignores the whole estate says nothing about its files.
        if Paths.staysInside(directory), await GitDirectory(path: workspace.directory).ignores(workspace.file) {
            return GitFacts()
        }
        return await GitDirectory(path: workspace.absolute(directory)).facts(about: files)
    }

    func send(
        _ paths: [String],
        of directory: String,
        to script: String,
        on host: Host,
        onBytes: @escaping @Sendable (Int) -> Void
    ) async throws -> CommandResult {
        let receiver = workspace.connector.command(for: host, script: script)
        let command = VolumeSeeding.sending(paths, of: workspace.absolute(directory), to: receiver)
        return try await SeedTransfer(onBytes: onBytes).run(command)
    }
}
