/// Marks a design as a part of an estate's growth. See docs/internals/growth.md.
package struct GrowthTerms: Sendable, Equatable {
    package enum Scope: Sendable {
        /// The whole growth is planned for the operator to read. That plan never runs.
        case forecast
        case everything
        case packages
        /// Only the steps that save the files of containers before anything restarts.
        case takeovers
    }

    package var scope: Scope
    package var formerHosts: [String]
    /// Whether Ceph is formed beside the local volumes. New hosts then get no tasks, because they lack the files.
    package var stagesCeph = false

    package init(_ scope: Scope, formerHosts: [String]) {
        self.scope = scope
        self.formerHosts = formerHosts
    }
}
