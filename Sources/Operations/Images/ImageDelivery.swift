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
    private let isStopping: @Sendable () -> Bool
    /// Receives the builder's output while a plan runs, whose own progress display has the terminal.
    private let report: Reporter?

    /// - Parameter work: the running plan, if the delivery is one of its steps.
    init(_ context: OperationContext, host: ImageHost, image: OwnImage, within work: StepContext? = nil) {
        self.context = context
        self.host = host
        self.image = image
        report = work?.report
        if let work {
            log = ImageLog(line: HiddenLine()) { _ in }
            isStopping = work.isStopping
        } else {
            log = ImageLog(line: context.dialogue.makeProgressLine()) { context.dialogue.say($0) }
            let interrupts = context.dialogue.catchInterrupts()
            isStopping = { interrupts.stopping }
        }
    }

    private struct HiddenLine: ProgressLine {
        func show(_ text: @autoclosure () -> String) {}
        func finish() {}
    }

    /// Uploads the build context to the host, which builds and pushes the image.
    ///
    /// - Parameter verify: runs after the upload, and throws to keep the host from building it.
    func build(
        _ build: ImageScript.Build,
        from entries: [ArchiveEntry],
        verify: @escaping @Sendable () throws -> Void = {}
    ) async throws {
        let archive = Archive(entries)
        let report = LoadReport(
            total: archive.size,
            line: self.report == nil ? dialogue.makeProgressLine() : HiddenLine()
        )
        let isSent = OneTimeFlag()
        let trouble = Mutex<Failure?>(nil)
        let script = ImageScript.build(build, archive: archive.size, group: "trivet-build")
        let status = try await programs.feed(workspace.connector.sharedCommand(for: host.host, script: script)) {
            guard !isStopping() else { return nil }
            do {
                if let piece = try await archive.next() {
                    report.add(piece.count)
                    return piece
                }
                if !isSent.isDone { try verify() }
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
            while !isStopping(), (try? await Task.sleep(for: .milliseconds(200))) != nil {}
            return nil
        } onLine: { line in
            log.read(line)
            if !log.isPushing, !line.isEmpty { await self.report?(line) }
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
        guard !isStopping() else {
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
            let next = "\(Self.remedy(forBuildError: log.words)), then \(again)"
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

extension ImageDelivery {
    /// Debian's Dockerfile parser is older than that of Docker Desktop, so it may refuse a correct file.
    static func remedy(forBuildError output: String) -> String {
        let words = output.lowercased()
        let signs = ["unknown flag", "unknown instruction", "unexpected key"]
        guard signs.contains(where: { words.contains($0) }) else { return "fix the error" }
        return "fix the error, or make `# syntax=docker/dockerfile:1` the first line if the file uses newer syntax"
    }
}
