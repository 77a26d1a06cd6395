extension Ceph.Client {
    /// Lists the holders of a named lock on a RADOS object. The list is empty if the lock is free.
    package func lockers(of object: String, lock: String, pool: String) async throws -> [Ceph.Locker] {
        let words = ["lock", "info", object, lock, "--format", "json"]
        do {
            let info: Ceph.LockInfo = try decode(try await rados(pool, words), operation: "rados lock info \(object)")
            return info.lockers
        } catch let failure as Ceph.Failure where failure.code == .notFound {
            return []
        }
    }

    /// Takes an exclusive RADOS lock that does not expire. Returns false if another client holds it.
    package func takeLock(
        on object: String,
        lock: String,
        pool: String,
        cookie: String,
        description: String
    ) async throws -> Bool {
        let words = [
            "lock", "get", object, lock, "--lock-cookie", cookie, "--lock-type", "exclusive", "--lock-description",
            description,
        ]
        do {
            try await rados(pool, words)
            return true
        } catch let failure as Ceph.Failure where failure.code == .busy {
            return false
        }
    }

    /// Breaks a RADOS lock only if `locker` holds it. Returns false if that client no longer does.
    package func breakLock(on object: String, lock: String, pool: String, of locker: Ceph.Locker) async throws -> Bool {
        do {
            try await rados(pool, ["lock", "break", object, lock, locker.name, "--lock-cookie", locker.cookie])
            return true
        } catch let failure as Ceph.Failure where failure.code == .notFound {
            return false
        }
    }
}
