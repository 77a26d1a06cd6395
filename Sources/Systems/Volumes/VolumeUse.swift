package import Planning

extension VolumeStatus {
    /// Returns the error that prevents removing or copying into a volume with these users, or nil if it is unused.
    ///
    /// - Parameter countsStopped: whether stopped containers count. They could not restart without the volume.
    package static func refusal(of name: String, usedBy users: [User], countsStopped: Bool = true) -> Failure? {
        guard let user = users.first(where: \.isRunning) ?? (countsStopped ? users.first : nil) else { return nil }
        let what = user.isRunning ? "the container" : "the stopped container"
        return Failure(
            .refused,
            "the volume \(name) is used by \(what) \(user.container) on \(user.host)",
            next: user.remedy
        )
    }
}

extension VolumeStatus.User {
    /// The container's service, such as `site_web` for `site_web.1.x3fk…`, or nil if it was started manually.
    package var service: String? {
        let parts = container.split(separator: ".")
        guard parts.count > 2, parts.last?.count == 25 else { return nil }
        return parts.dropLast(2).joined(separator: ".")
    }

    fileprivate var remedy: String {
        if isRunning, let service { return "trivet service pause \(service)" }
        return "trivet host shell \(host) -- docker \(isRunning ? "stop" : "rm") \(container)"
    }
}
