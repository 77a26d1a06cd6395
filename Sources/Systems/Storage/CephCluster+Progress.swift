extension CephCluster {
    /// Whether the cluster is recovering. A metadata server's replay counts only while all data is available, because
    /// it cannot finish otherwise.
    package var isProgressing: Bool { isCopying || (isReplaying && activeGroups == groups) }
}
