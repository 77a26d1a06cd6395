package import Estate
import Hosts
import Planning
import Synchronization
import Systems
import Workspace

/// Builds or loads an image on a host, and pushes it from there to the estate's registry.
struct ImageDelivery: Workflow {
    let context: OperationContext
    let host: ImageHost
    let image: OwnImage
    private let log: ImageLog
    private let interrupts: any Interruption

    init(_ context: OperationContext, host: ImageHost, image: OwnImage) {
        self.context = context
        self.host = host
        self.image = image
        log = ImageLog(line: context.dialogue.makeProgressLine()) { context.dialogue.say($0) }
        interrupts = context.dialogue.catchInterrupts()
    }

    /// Uploads the build context to the host, which builds and pushes the image.
    func build(_ build: ImageScript.Build, from entries: [ArchiveEntry]) async throws {
        let archive = Archive(entries)
        let report = LoadReport(total: archive.size, line: dialogue.makeProgressLine())
        let isSent = OneTimeFlag()
        let trouble = Mutex<Failure?>(nil)
        let script = ImageScript.build(build, archive: archive.size)
        let status = try await programs.feed(workspace.connector.command(for: host.host, script: script)) {
            guard !interrupts.stopping else { return nil }
            do {
                if let piece = try await archive.next() {
                    report.add(piece.count)
                    return piece
                }
            } catch {
                trouble.withLock { $0 = Failure.of(error, while: "reading the directory") }
                return nil
            }
            guard isSent.isDone else {
                isSent.set()
                report.line.finish()
                return Array(ImageScript.mark.utf8)
            }
            // Keep standard input open, because closing it cancels the build.
            while !interrupts.stopping, (try? await Task.sleep(for: .milliseconds(200))) != nil {}
            return nil
        } onLine: {
            log.read($0)
        }
        report.line.finish()
        if let trouble = trouble.withLock({ $0 }) { throw trouble }
        try check(status)
    }

    /// Uploads a local Docker or Podman image to the host, which pushes it.
    func push(_ local: LocalImage) async throws {
        let report = LoadReport(total: nil, line: dialogue.makeProgressLine())
        let receiver = workspace.connector.command(for: host.host, script: ImageScript.load(as: image.name))
        let sender = "\(local.saving) | LC_ALL=C dd bs=1M iflag=fullblock status=progress | \(receiver)"
        let status = try await programs.follow(Command("sh", ["-c", sender])) { line in
            if LoadProgress.copied(line) != nil || line.hasSuffix(" records in") || line.hasSuffix(" records out") {
                report.read(line)
            } else {
                log.read(line)
            }
        }
        report.line.finish()
        try check(status)
    }

    private func check(_ status: Int32) throws {
        log.finish()
        let again = "run the same command again; finished layers are cached"
        func failure(_ kind: Failure.Kind, _ what: String, next: String) -> Failure {
            Failure(kind, what, host: host.host.name, words: log.words, next: next)
        }
        guard !interrupts.stopping else {
            throw Failure(.interrupted, "interrupted; nothing was pushed", next: again)
        }
        switch status {
        case 0: return
        case ImageScript.Status.cutOff, 255: throw failure(.unreachable, "the connection was lost", next: again)
        case ImageScript.Status.noRoom:
            throw failure(
                .refused,
                "the upload could not be stored on the host",
                next: "check the host's free space with `df -h`"
            )
        case ImageScript.Status.notBuilt:
            let words = log.words.lowercased()
            let isUnknownSyntax = words.contains("unknown flag") || words.contains("unknown instruction")
            let hint =
                " (on Debian 12, heredocs and `COPY --link` need `# syntax=docker/dockerfile:1` as the first line)"
            let next = "fix the error\(isUnknownSyntax ? hint : ""), then \(again)"
            throw failure(.refused, "the image could not be built", next: next)
        case ImageScript.Status.notPushed:
            throw failure(
                .refused,
                "the image could not be pushed",
                next: "check the registry with `trivet status`, then \(again)"
            )
        default: throw failure(.failed, "the image upload failed with exit code \(status)", next: again)
        }
    }

    var pushed: PushedImage { PushedImage(image: image.name, digest: log.digest, host: host.host.name) }
}

package struct PushedImage: Codable, Sendable {
    package var image: String
    var digest: String?
    package var host: String

    /// Returns the next step to suggest after a push, which is to deploy or update the stacks that use the image.
    package static func next(_ image: String, stacks: [Stack]) -> String {
        let tag = ImageReference(image).tag
        let users = stacks.filter { $0.services.contains { ImageReference($0.image).tag == tag } }
        guard users.isEmpty else { return users.map { "trivet deploy \($0.name)" }.joined(separator: ", ") }
        let followers = stacks.filter { stack in stack.services.contains { $0.accepts(ImageReference(image)) } }
        guard followers.isEmpty else {
            return followers.map { "trivet update \($0.name) --check" }.joined(separator: ", ")
        }
        return "set this image in the service's Compose file, then run `trivet deploy STACK`"
    }
}
