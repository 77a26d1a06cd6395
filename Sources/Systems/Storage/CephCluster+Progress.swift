extension CephCluster {
    /// Whether waiting brings the cluster closer to health. A replay cannot finish while some data is unavailable.
    package var isProgressing: Bool { isCopying || (isReplaying && activeGroups == groups) }
}
