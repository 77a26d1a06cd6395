import Escaping
import Estate
package import Import
package import Operations
import Planning
import Trust
import Workspace

/// Converts a third-party Compose file into a stack, and adds it to the estate.
package struct StackAdder: Workflow {
    package let context: OperationContext
    let name: String?
    let routes: [String]
    /// Variables as `NAME=VALUE`.
    let values: [String]
    let allowedPaths: [String]

    package init(_ context: OperationContext, name: String?, routes: [String], values: [String], allowedPaths: [String])
    {
        self.context = context
        self.name = name
        self.routes = routes
        self.values = values
        self.allowedPaths = allowedPaths
    }

    package func add(
        _ source: String,
        choices: AdditionChoices,
        asking ask: @escaping @Sendable (StackAddition.Question) -> String
    ) async throws
        -> AddedStack
    {
        let estate = try workspace.estate()
        let secrets = try await workspace.store.load()
        let source = try AddSource(source, allowing: allowedPaths, for: workspace)
        let compose = try await source.composeFile()
        let name = try checked(name ?? Self.name(of: compose), in: estate)
        let given = values.reduce(into: [String: String]()) {
            $0[String($1.prefix { $0 != "=" })] = String($1.drop { $0 != "=" }.dropFirst())
        }
        var choices = choices
        choices.origin = source.origin(for: workspace)
        choices.isInRepository = source.isInRepository
        func addition(asking: Bool) -> StackAddition {
            let answers = StackAddition.Answers(values: given, routes: routes) { asking ? ask($0) : "" }
            return StackAddition(
                name: name,
                compose: compose,
                to: estate,
                from: source.files,
                answers: answers.choosing(choices)
            )
        }
        try await source.download { _ = addition(asking: false) }
        let made = addition(asking: !dialogue.assumeYes && dialogue.isInteractive)
        var added = try AddedStack(made, from: source, into: workspace, secrets: secrets)
        try confirm(added.grants)
        try await added.reportKeysInDirectories()
        try await added.reportInDirectories(replaced: made.replacedPasswords)
        try await added.reportRepositories()
        try await added.write()
        return added
    }

    /// Derives a stack name from a path. Both `gitea.yaml` and `gitea/docker-compose.yml` give `gitea`.
    static func name(of compose: String) -> String {
        let usual = [
            "compose", "docker-compose", "stack", "docker-stack", "docker", "deploy", "main", "master", "head", "",
        ]
        let names = compose.lowercased().splitBytes(at: "/").map {
            Paths.slug(String($0.prefix { $0 != "." }.prefix(30)))
        }
        return names.last { !usual.contains($0) } ?? "app"
    }

    private func checked(_ name: String, in estate: Estate) throws -> String {
        guard Names.isStack(name) else {
            throw Failure(
                .invalid,
                "`\(name)` is not a valid stack name",
                next: "pass `--name` with at most 40 lower-case letters, digits and dashes"
            )
        }
        guard estate.stack(named: name) == nil else {
            throw Failure(
                .invalid,
                "the estate already has a stack \(name)",
                next: "use `--name OTHER` to add a second one"
            )
        }
        return name
    }

    private func confirm(_ grants: [AddedStack.Grant]) throws {
        guard !grants.isEmpty else { return }
        say("The stack asks for these privileges:")
        for grant in grants { say("  ! \(grant.service): \(grant.privilege)".visible) }
        try dialogue.agree(
            "Do you trust its author and its images with them?",
            otherwise: "nothing was added"
        )
    }
}
