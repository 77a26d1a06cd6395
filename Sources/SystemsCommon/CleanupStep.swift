package import Planning

/// A cluster step that removes something which the old tasks still need. It runs last, and only if the rest of the plan
/// has succeeded and the stacks have finished their roll-outs.
package protocol CleanupStep: ClusterStep {}
