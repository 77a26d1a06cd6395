import FoundationEssentials
import Hosts
import Planning

/// Makes base systems and keeps them for every lab that follows.
struct BaseMaker {
    let paths: LabPaths
    let talk: LabOutput

    /// The tree of a base system, made when there is none yet.
    func tree(_ system: BaseSystem) async throws -> String {
        try await once(paths.base(system.directory)) { try await make(system) }
    }

    /// The image of a base system for virtual machines, made when there is none yet.
    func image(_ system: BaseSystem) async throws -> ImagePaths {
        ImagePaths(directory: try await once(paths.base(system.imageDirectory)) { try await makeImage(system) })
    }

    /// Returns the directory if it exists. Otherwise it calls `make`, and lets no other command make a base system meanwhile.
    private func once(_ directory: String, make: () async throws -> String) async throws -> String {
        if FileManager.default.fileExists(atPath: directory) { return directory }
        try FileManager.default.createDirectory(atPath: paths.bases, withIntermediateDirectories: true)
        let lock = try await FileLock.take(paths.lock("base")) {
            talk.say("waiting for another base system to be made")
        }
        defer { lock.release() }
        return FileManager.default.fileExists(atPath: directory) ? directory : try await make()
    }

    /// A name that no lab looks for, used until a base system is complete.
    private func draft(of directory: String) -> String {
        "\(paths.bases)/.draft-\(ProcessInfo.processInfo.processIdentifier)-\(directory)"
    }

    private func makeImage(_ system: BaseSystem) async throws -> String {
        let source = try await make(system)
        try await removeDrafts()
        let image = ImagePaths(directory: draft(of: system.imageDirectory))
        let tree = "\(image.directory)/tree"
        try FileManager.default.createDirectory(atPath: image.directory, withIntermediateDirectories: true)
        try await talk.step("image for virtual machines, \(system)") {
            try await Shell.check(BaseCommands.copy(source, to: tree))
            let arguments = [system.release.rawValue, system.kind.rawValue]
            try await Shell.check(
                BaseCommands.inside(tree, script: BaseScripts.virtual, packages: arguments),
                what: "installing the kernel in the base system \(system) failed"
            )
            try FileManager.default.moveItem(atPath: "\(tree)/boot/lab-grub", toPath: image.bootLoader)
            try await Shell.check(Command("cp", ["--dereference", "\(tree)/vmlinuz", image.kernel]))
            try await Shell.check(BaseCommands.pack(tree, into: image.systemDisk))
            try await Shell.check(BaseCommands.remove(tree))
        }
        let directory = paths.base(system.imageDirectory)
        try FileManager.default.moveItem(atPath: image.directory, toPath: directory)
        return directory
    }

    private func make(_ system: BaseSystem) async throws -> String {
        let tree = paths.base(system.directory)
        if FileManager.default.fileExists(atPath: tree) { return tree }
        if system.kind == .prepared { _ = try await make(BaseSystem(release: system.release, kind: .plain)) }
        let draft = draft(of: system.directory)
        try await removeDrafts()
        switch system.kind {
        case .plain:
            try await talk.step("base system \(system)") { try await bootstrap(system, draft) }
        case .prepared:
            let plain = paths.base(BaseSystem(release: system.release, kind: .plain).directory)
            try await talk.step("base system \(system)") { try await prepare(system, plain, draft) }
        }
        try FileManager.default.moveItem(atPath: draft, toPath: tree)
        return tree
    }

    /// What a maker that was killed has left; its children may live on, so no draft's name is used twice.
    private func removeDrafts() async throws {
        let names = try FileManager.default.contentsOfDirectory(atPath: paths.bases)
        for name in names where name.hasPrefix(".draft-") {
            try await Mounts.clear(below: "\(paths.bases)/\(name)")
            // Such a child may still write; what it leaves goes the next time.
            _ = try await Shell.run(BaseCommands.remove("\(paths.bases)/\(name)"))
        }
    }

    private func bootstrap(_ system: BaseSystem, _ draft: String) async throws {
        let sources = try AptSources.ofThisMachine(for: system.release)
        try await Shell.check(
            BaseCommands.bootstrap(system.release, tree: draft, sources: sources),
            what: "making the base system \(system) failed"
        )
        try await Shell.check(
            BaseCommands.inside(draft, script: BaseScripts.plain, packages: system.packages),
            what: "completing the base system \(system) failed"
        )
    }

    private func prepare(_ system: BaseSystem, _ plain: String, _ draft: String) async throws {
        try await Shell.check(BaseCommands.copy(plain, to: draft))
        try await Shell.check(
            BaseCommands.inside(draft, script: BaseScripts.prepared, packages: system.packages),
            what: "installing the engines' packages in the base system \(system) failed"
        )
    }
}
