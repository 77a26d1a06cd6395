/// A logged-in user of the console.
package struct Visitor: Sendable, Equatable {
    package enum Rights: Sendable {
        /// Full access, for the operator who runs `trivet console` locally.
        case all
        /// Permission to manage services, for example to restart, pause or move them.
        case services
        case reading
    }

    /// The user's name. It is empty in the local console.
    package var name = ""
    package var rights = Rights.all
    /// The session token that identifies the user to the agents. It is empty in the local console, which uses SSH.
    package var session = ""
    /// The stacks to which the agent limits the user, or nil if they see the whole estate.
    package var stacks: [String]?
}
