import EngineTypes
import Engines
import Escaping
package import Estate
import FoundationEssentials
import Hosts
package import Planning
import Synchronization
package import Systems
import Trust

extension Workspace {
    /// The estate with its stacks and secrets, ready to be planned.
    ///
    /// - Parameters:
    ///   - estateText: another version of the estate file, to plan with instead.
    ///   - moreSecrets: the secrets that only this version has.
    /// - Throws: ``InvalidEstate`` with the validation errors of all files.
    package func intent(
        _ selection: Selection = Selection(),
        estateText: String? = nil,
        moreSecrets: [String: Secret] = [:]
    ) async throws -> Design {
        let secrets = try await store.load().merging(moreSecrets) { stored, _ in stored }
        let read = ReadFiles(from: files(buildingFor: selection))
        let checked = EstateCheck.check(
            estateText: try estateText ?? text(),
            file: file,
            files: read.source,
            secretNames: Set(secrets.keys),
            values: secrets
        )
        guard checked.faults.isEmpty, let estate = checked.estate.map(located).map(keepingUnpublished) else {
            throw InvalidEstate(faults: checked.faults)
        }
        reportMissingCheckouts(of: estate)
        let authority = try Authority(directory: directory, secrets: secrets)
        // Use the reader that records every file it reads, so that these files are included in the estate's backup.
        let named: [String: String] = try [estate.edge.acme?.root].compactMap(\.self).reduce(into: [:]) {
            $0[$1] = try read.source.text($1)
        }
        var design = Design(
            estate: estate,
            stacks: pinningLastImages(StackSharing.link(checked.stacks)),
            certificates: try authority.certificates(for: estate)
        )
        design.logins = Logins.configuration(estate.registries, secrets: secrets)
        design.passwords = passwords(of: estate, secrets)
        design.files = named
        if estate.backup != nil {
            design.directory = await filesToBackUp(with: read.stored, of: checked.stacks, secrets)
        }
        design.selection = selection
        design.observed.recoveredData = recoveredData
        design.ingressWarnings = checked.notes.filter(\.keepsVisitorsOut)
        design.stackWarnings = checked.stackWarnings
        let loginDigests: [String: String] = estate.registries.reduce(into: [:]) { digests, login in
            digests[login.server] = authority.digest(of: login, password: secrets[login.password.name])
        }
        for index in design.stacks.indices { design.stacks[index].loginDigests = loginDigests }
        if let acme = estate.edge.acme, acme.managesRecords, let dns = acme.dns {
            design.services.dnsProvider = dns.provider.client(token: secrets[dns.secretName]?.reveal() ?? "")
        }
        design.services.cloudflare = estate.edge.cloudflare.map { cloudflare($0, secrets) }
        design.services.localDirectories = CheckoutDirectories(self)
        return design
    }

    /// Returns the estate's files, with the fingerprints of the builds that the selection may deploy.
    private func files(buildingFor selection: Selection) -> FileSource {
        var source = files
        guard selection.hasEstate, selection.has(StacksSystem.name) else { return source }
        source.fingerprint = { build, stack in
            guard selection.stack ?? stack == stack else { return nil }
            do { return try fingerprint(of: build) } catch let failure as Failure {
                let files: String = failure.words.map { ": " + $0.replacingBytes("\n", with: ", ") } ?? ""
                throw FileRefusal(failure.what + files, failure.next ?? "")
            }
        }
        return source
    }

    /// The file in a recovered estate that lists the image and digest that each service last ran.
    package static let lastImages = "last-images.json"

    /// The contents of that file, by service. It is empty unless the estate has just been recovered.
    var lastImages: [String: String] {
        let text = HostFile.text("\(directory)/\(Self.lastImages)") ?? "{}"
        return (try? JSONDecoder().decode([String: String].self, from: Data(text.utf8))) ?? [:]
    }

    /// The file in a recovered estate that lists the stacks that were closed to strangers.
    package static let lastUnpublished = "last-unpublished.txt"

    /// The file in a recovered estate that lists the volumes, databases and images that its stacks must wait for.
    package static let lastData = "last-data.txt"

    private var recoveredData: [BackupItem] {
        let lines: [String] = HostFile.text("\(directory)/\(Self.lastData)")?.splitBytes(atAnyOf: "\r\n") ?? []
        return lines.compactMap { BackupItem(rawValue: $0) }
    }

    private func keepingUnpublished(_ estate: Estate) -> Estate {
        var estate = estate
        let names = HostFile.text("\(directory)/\(Self.lastUnpublished)")?.splitBytes(atAnyOf: "\n") ?? []
        for index in estate.stacks.indices where names.contains(estate.stacks[index].name) {
            estate.stacks[index].isPublished = estate.stacks[index].isPublished ?? false
        }
        return estate
    }

    /// Pins recovered services to their last digests, because tags may have moved. It skips services that now specify
    /// another version.
    private func pinningLastImages(_ stacks: [Stack]) -> [Stack] {
        let running = lastImages
        return stacks.map { stack in
            var stack = stack
            if running.keys.contains(where: { $0.hasPrefix("\(stack.name)_") }) { stack.isRecovered = true }
            for index in stack.services.indices {
                let service = stack.services[index]
                guard let last = running["\(stack.name)_\(service.name)"].map(ImageReference.origin) else { continue }
                let old = ImageReference(last)
                let new = ImageReference(service.image)
                // Backups of earlier versions do not say which image the Compose file named.
                let declared: String? = running["\(stack.name)_\(service.name)\(BackupCommands.declaredSuffix)"]
                let isUnchanged: Bool = declared == nil || declared == service.image
                let isReleased = service.takesReleases == true && old.repository == new.repository && isUnchanged
                guard service.accepts(old) || isReleased, old.digest != nil, new.digest == nil else { continue }
                stack.services[index].lastImage = last
            }
            return stack
        }
    }

    /// Deletes the lists of a recovery. Once the stacks run, the hosts know what these say.
    ///
    /// - Parameter keepingImages: whether a service still needs its last image, because its source code is missing.
    package func removeRecoveryLists(keepingImages: Bool) {
        removeReplacedCopies()
        let files: [String] = keepingImages ? [Self.lastData] : [Self.lastData, Self.lastImages, Self.lastUnpublished]
        for file in files {
            try? FileManager.default.removeItem(atPath: "\(directory)/\(file)")
        }
    }

    /// Creates the Cloudflare client. Tests set `TRIVET_CLOUDFLARE` to use another API server.
    private func cloudflare(_ spec: CloudflareSpec, _ secrets: [String: Secret]) -> Cloudflare.Client {
        Cloudflare.Client(
            account: spec.account,
            token: secrets[spec.token.name]?.reveal() ?? "",
            address: ProcessInfo.processInfo.environment["TRIVET_CLOUDFLARE"] ?? Cloudflare.address
        ) { seconds in
            say("Cloudflare's rate limit is reached: waiting \(seconds) s")
            return (try? await Task.sleep(for: .seconds(seconds))) != nil
        }
    }

    /// Collects the files to back up, so that the estate can be applied from another machine. Of those outside
    /// its directory, it takes only those of checkouts. Dockerfiles would build a wrong image without their context.
    private func filesToBackUp(with read: [String: String], of stacks: [Stack], _ secrets: [String: Secret]) async
        -> [String: String]
    {
        let dockerfiles: [String] = stacks.flatMap { $0.builds ?? [] }.compactMap(\.dockerfile)
        let wanted = read.filter { path, _ in !dockerfiles.contains(path) }
        let ofCheckouts = Self.checkoutFiles(among: wanted, of: (try? estate())?.stacks ?? [])
        let own = wanted.filter { Paths.staysInside($0.key) }.merging(ofCheckouts) { first, _ in first }
        var all = beside.reduce(into: own) { $0[$1] = HostFile.text("\(directory)/\($1)") }
        all[EstateSeal.name] = await seal(secrets)?.text(of: all)
        return all
    }

    /// Chooses the HMAC keys that authenticate the backed-up estate files. With several operators, only the keys in the
    /// shared secrets are used, because personal keys would give each operator a different HMAC.
    private func seal(_ secrets: [String: Secret]) async -> EstateSeal? {
        if store.isShared { return EstateSeal(secrets) }
        guard let line = try? await RecoveryKey() else { return nil }
        return EstateSeal(line)
    }

    private func passwords(of estate: Estate, _ secrets: [String: Secret]) -> [String: Secret] {
        let mariaDB: [SecretReference] = estate.database?.allUsers.map(\.password) ?? []
        let users: [SecretReference] = mariaDB + (estate.postgres?.allUsers.map(\.password) ?? [])
        let others = (estate.monitoring?.secrets ?? []) + [estate.backup?.password].compactMap(\.self)
        var names = Set((users + others).map(\.name))
        if let dns = estate.edge.acme?.dns { names.insert(dns.secretName) }
        return secrets.filter { names.contains($0.key) }
    }
}

/// Wraps a file source and records the content of every file that is read.
private final class ReadFiles: Sendable {
    private let all = Mutex<[String: [UInt8]]>([:])
    private let origin: FileSource

    init(from origin: FileSource) { self.origin = origin }

    var stored: [String: String] { all.withLock { $0 }.mapValues(StoredFile.encode) }

    var source: FileSource {
        var source = origin
        source.read = { [self] path in
            let content = try origin.read(path)
            if let content { all.withLock { $0[path] = content } }
            return content
        }
        return source
    }
}
