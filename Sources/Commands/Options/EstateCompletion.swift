import ArgumentParser
import Estate
import Workspace

/// The kinds of names that shell completion offers. They come from the estate's files, so an unreachable host cannot
/// delay completion.
enum EstateCompletion {
    case hosts, stacks, services, volumes, databases, users, routes, jobs

    func names(in workspace: Workspace) throws -> [String] {
        let text = try workspace.text()
        guard let estate = EstateReader.draft(of: text) else { return [] }
        switch self {
        case .hosts: return estate.hosts.map(\.name)
        case .stacks: return estate.stacks.map(\.name)
        case .jobs: return estate.jobs.map(\.name)
        case .databases: return estate.databaseNames
        case .users:
            return (estate.database?.allUsers.map(\.name) ?? []) + (estate.postgres?.allUsers.map(\.name) ?? [])
        case .routes: return estate.routeKeys.map(\.description)
        case .services, .volumes:
            let stacks = EstateCheck.check(estateText: text, file: "", files: workspace.files, secretNames: nil).stacks
            return stacks.flatMap { stack in
                self == .volumes ? stack.volumes.map(\.name) : stack.services.map { "\(stack.name)_\($0.name)" }
            }
        }
    }

    /// - Parameter words: the command line typed so far.
    static func workspace(of words: [String]) throws -> Workspace {
        let given = words.firstIndex(of: "--estate").flatMap { words.dropFirst($0 + 1).first }
        return try Workspace(named: given)
    }
}

extension CompletionKind {
    /// Completes names of the given kinds. It offers nothing if the estate file cannot be read.
    static func estate(_ kinds: EstateCompletion...) -> CompletionKind {
        .custom { words, _, _ in
            guard let workspace = try? EstateCompletion.workspace(of: words) else { return [] }
            return kinds.flatMap { (try? $0.names(in: workspace)) ?? [] }
        }
    }
}
