import Escaping

/// An image in the Docker registry that Trivet runs for the estate.
package struct OwnImage: Sendable, Equatable {
    package struct InvalidName: Error, Equatable {
        package var problem: String
        package var remedy: String

        package static let noRegistry = InvalidName(
            problem: "the estate has no registry of its own (`registry: off`)",
            remedy: "remove `registry: off` from the estate file, then run `trivet apply`"
        )
    }

    /// The full image name as used in Compose files, such as `registry.internal:5000/site/web:1`.
    package let name: String

    /// Parses an image name, with or without the registry prefix. Throws if it cannot be pushed to the estate's
    /// registry.
    package init(_ text: String, in estate: Estate) throws(InvalidName) {
        guard let own = estate.registry else { throw .noRegistry }
        guard !text.contains("@") else {
            throw InvalidName(
                problem: "`\(text)` is pinned to a digest, so you cannot push to it",
                remedy: "use `name:tag`"
            )
        }
        let given = ImageReference.parts(of: text)
        let full = given != nil && given?.server == nil ? "\(own.server)/\(text)" : text
        if let diagnosis = ImageReference.diagnosis(with: full, in: estate) {
            throw InvalidName(problem: diagnosis.problem, remedy: diagnosis.remedy)
        }
        guard let given, (given.server ?? own.server).lowercased() == own.server.lowercased() else {
            throw InvalidName(
                problem: "`\(text)` is not in the estate's registry, `\(own.server)`",
                remedy: "leave the registry out: `\(given?.path ?? "name:tag")`"
            )
        }
        name = full
    }
}

extension ServiceConversion {
    /// Returns advice for a service that has `build` but no `image`: the image name to set, and the command that builds
    /// it.
    func remedy(for build: Cursor) -> String {
        let name = "\(stack.spec.name)/\(name)".lowercased()
        guard let image = try? OwnImage(name, in: stack.estate), let command = command(for: build, as: name) else {
            return "build it, push it to a registry, and set `image: name:tag`"
        }
        return "add `image: \(image.name)` to the service, and run `\(command)`"
    }

    /// Returns the command that rebuilds and pushes the service's image, or nil if the image is in an external
    /// registry.
    func command(for build: Cursor) -> String? {
        guard let own = stack.estate.registry, image.hasBytePrefix("\(own.server)/"), !image.contains("@") else {
            return nil
        }
        return command(for: build, as: String(image.dropFirst(own.server.count + 1)))
    }

    /// Translates a `build` section to a `trivet image build` command. Returns nil if the context is not a directory,
    /// such as a Git URL.
    private func command(for build: Cursor, as tag: String) -> String? {
        // Discard validation errors in the `build` section, because it is never passed to Swarm.
        let build = Cursor(node: build.node, path: "", faults: FaultList(file: ""))
        let parts = build.isMapping ? build.mapping("") : nil
        let context = parts == nil ? build.text("") : parts?["context"]?.text("") ?? "."
        guard let context, !context.contains(":") else { return nil }
        let directory = stack.resolvePath(context, at: build)
        var words = [directory.isEmpty ? "." : directory]
        if let file = parts?["dockerfile"]?.text("") {
            words += ["--file", stack.resolvePath("\(context)/\(file)", at: build)]
        }
        if let target = parts?["target"]?.text("") { words += ["--target", target] }
        for (key, value) in (parts?["args"]?.pairs() ?? [:]).sorted(by: { $0.key < $1.key }) {
            // Omit a value that contains a secret. The build then reads the argument from the environment.
            let shown = value.flatMap { stack.secrets.shown($0) == $0 ? "=\($0)" : nil }
            words += ["--build-arg", key + (shown ?? "")]
        }
        return (["trivet image build"] + (words + ["--tag", tag]).map(Quote.shell)).joined(separator: " ")
    }
}
