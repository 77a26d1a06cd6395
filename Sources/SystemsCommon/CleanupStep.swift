package import Planning

/// A step of an apply that removes something which tasks use until their update has replaced them. It therefore runs
/// last, and only if the rest of the plan has succeeded and the stacks have finished their roll-outs.
package protocol CleanupStep: ClusterStep {}
