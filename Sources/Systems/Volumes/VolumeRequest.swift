package import Planning

/// The request body of `POST /v1/volumes/…`.
package struct VolumeRequest: Sendable, Equatable, Codable {
    package var volume: String
    /// The user who made the request, for the event journal.
    package var who: String
    /// The new quota in bytes for a `quota` request. Zero removes the quota.
    package var quota: Int?
    /// The Unix time of the removal that a `restore` request undoes. It defaults to the most recent one.
    package var removal: Int?
    /// The snapshot's name in a `snapshot` request.
    package var snapshot: String?
    /// Whether a `snapshot` request removes the snapshot instead of creating it.
    package var isRemoval: Bool?
    /// The replacement volume in a `replace` request.
    package var other: String?
    /// The name under which a `replace` request keeps the replaced volume.
    package var aside: String?
    /// A summary of the copy in a `filled` request, or nil if the copy did not finish.
    package var detail: String?

    package init(volume: String, who: String, quota: Int? = nil) {
        self.volume = volume
        self.who = who
        self.quota = quota
    }
}

/// The agent's response to a volume request: either a failure or the result.
package struct VolumeReply: Sendable, Equatable, Codable {
    package var failure: Failure?
    /// The volume's entry in the trash, in response to `remove`.
    package var removed: RemovedVolume?
    /// The snapshot names, oldest first, in response to `snapshot` and `snapshots`.
    package var snapshots: [String]?
    /// The path of the volume on its hosts.
    package var path: String?

    package init(
        failure: Failure? = nil,
        removed: RemovedVolume? = nil,
        snapshots: [String]? = nil,
        path: String? = nil
    ) {
        self.failure = failure
        self.removed = removed
        self.snapshots = snapshots
        self.path = path
    }
}
