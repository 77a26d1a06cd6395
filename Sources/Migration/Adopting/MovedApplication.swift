import Escaping
import Estate
import FoundationEssentials

/// An application that has moved from the old server into the estate. Its stopped copy must not be adopted again.
struct MovedApplication {
    let stack: StackSpec
    let plan: MovePlan

    static func all(of old: OldServer, in estate: Estate, files: FileSource) -> [MovedApplication] {
        old.lines("host", "moved").unique.compactMap { (name: String) -> MovedApplication? in
            guard let stack = estate.stack(named: name) else { return nil }
            let file = Paths.join(Paths.directory(of: stack.compose), MovePlan.file)
            let text: String = (try? files.text(file)) ?? ""
            let plan = try? JSONDecoder().decode(MovePlan.self, from: Data(text.utf8))
            return MovedApplication(stack: stack, plan: plan ?? MovePlan())
        }
    }

    /// Whether something that was found on the old server is the copy that this application has left there.
    func hasLeft(_ found: Application) -> Bool {
        let hostNames: [String] = stack.routes.map(\.hostName)
        let paths: [String] = plan.folders.map(\.path)
        if !found.siteNames.isEmpty, found.siteNames.allSatisfy({ hostNames.contains($0) }) { return true }
        if found.plan.containers.keys.contains(where: { plan.containers[$0] != nil }) { return true }
        if found.plan.services.keys.contains(where: { plan.services[$0] != nil }) { return true }
        return !found.plan.folders.isEmpty && found.plan.folders.allSatisfy { paths.contains($0.path) }
    }
}
