import CLinux
import Glibc
import Planning

extension HostFile {
    /// Runs `body` with only the file permissions of a directory's owner. Root must use this inside a service's
    /// directory, because the service's user may have created symbolic links to any path.
    ///
    /// The kernel keeps these permissions per thread, so `body` must be synchronous.
    ///
    /// - Parameter directory: a directory whose parent belongs to root, so that no other user can replace it.
    package static func asOwner<Value>(of directory: String, _ body: () throws -> Value) throws -> Value {
        var facts = stat()
        guard unsafe stat(directory, &facts) == 0 else { throw systemFailure("reading the owner of \(directory)") }
        let group = setfsgid(facts.st_gid)
        let user = setfsuid(facts.st_uid)
        defer {
            setfsuid(uid_t(bitPattern: user))
            setfsgid(gid_t(bitPattern: group))
        }
        // Both calls return the previous ID and never an error, so call them again to verify the change.
        guard setfsuid(.max) == Int32(bitPattern: facts.st_uid), setfsgid(.max) == Int32(bitPattern: facts.st_gid)
        else {
            throw Failure(.refused, "cannot switch to the user that owns \(directory)", next: "run this as root")
        }
        return try body()
    }
}
