import Estate
package import Planning

/// Finds a new stack that was copied from another, and would migrate or change that one's live database.
package enum TwinStacks {
    /// Two stacks are twins if they have a service of the same name and image repository, and the password of the same
    /// writing user. Stacks that share a database on purpose run different programs, or get users of their own.
    ///
    /// - Parameter new: the stacks that are not deployed yet.
    package static func refusals(ofNew new: Set<String>, in design: Design) -> [Failure] {
        let estate: Estate = design.estate
        let mariaDB = (estate.database?.allUsers ?? []).map { (password: $0.password, writes: $0.writes) }
        let postgres = (estate.postgres?.allUsers ?? []).map { (password: $0.password, writes: $0.writes) }
        let writers = (mariaDB + postgres).filter { !$0.writes.isEmpty }
        return design.stacks.filter { new.contains($0.name) }.compactMap { stack in
            for user in writers where stack.uses(user.password) {
                guard
                    let live = (design.stacks + design.otherStacks).first(where: {
                        !new.contains($0.name) && $0.uses(user.password) && $0.isTwin(of: stack)
                    })
                else { continue }
                return Failure(
                    .refused,
                    "the new stack \(stack.name) runs the same program as \(live.name), and would write to its live database \(user.writes[0])",
                    next:
                        "to try something out, run `trivet copy \(live.name)`. Otherwise give \(stack.name) its own database, "
                        + "or its own user with `writes: [\(user.writes[0])]` to share this one"
                )
            }
            return nil
        }
    }
}

extension Stack {
    fileprivate func isTwin(of other: Stack) -> Bool { !programs.isDisjoint(with: other.programs) }

    /// The repository of a built image is named after its stack, so that name is left out.
    private var programs: Set<[String]> {
        Set(
            services.map { service in
                let image = ImageReference(service.image)
                return [service.name, image.version.hasPrefix(ServiceBuild.tagPrefix) ? "" : image.repository]
            }
        )
    }
}
