import Escaping

/// Something that the inventory found out about a file or directory that a site uses.
struct PathFact {
    enum Kind: String {
        /// The value is the path with all symbolic links resolved.
        case real
        /// The value is the Debian package that owns the path.
        case package
        /// The source is a symbolic link through which the path leads, and the value is its resolved target.
        case through
        /// The value is another directory of the same packaged application, such as `/etc/wordpress`.
        case part
        /// The value is a directory above the path that holds one project, such as a framework or its releases.
        case project
        /// The value is the parent directory, unless that is a general one such as `/var/www`.
        case parent
        /// The value is a file or directory next to the path, which the code includes.
        case sibling
        /// The value is a directory next to the path, and the source is a web server's user who can write to it.
        case neighbour
        /// Like `neighbour`, but for a directory that the path's settings or scripts name.
        case writable
        /// The source is a symbolic link that leaves the directory, and the value is its target.
        case link
        /// Like `link`, but the target depends on another link, so it would be a different one in a container.
        case indirectLink = "indirect-link"
        /// Like `link`, but the site may not read the target. A mount would lack the permissions that protect it.
        case closedLink = "closed-link"
        /// The value is an `.htaccess` file in a directory above the path.
        case inheritedRules = "inherited-rules"
        /// The source is a settings file or script, and the value is an absolute path in it.
        case mention
        /// The value is a Git repository whose hook deploys to the path after a push.
        case repository
        /// The value is the package of a file that the code opens, such as a font.
        case dataPackage = "data-package"
        /// The value is a program with its port, and the source is a file that seems to connect to it.
        case service
        /// Like `service`, but the file may only offer that program as an alternative to MariaDB.
        case optionalService = "optional-service"
        /// The value is a script, which shows that the directory is not static.
        case code
        /// The value is an installed program that the code calls.
        case program
        /// The value is a user, and the source is one of that user's files that has changed in the last three days.
        case recent
        /// The value is a user with a login, and the source is a directory to which that user can write.
        case uploader
    }

    var kind: Kind
    var value: String
    var source: String
}

extension OldServer {
    func facts(_ kind: PathFact.Kind, about path: String) -> [PathFact] {
        lines("path", path).map { $0.splitBytes(at: "\t") }.filter { $0.count > 1 && $0[0] == kind.rawValue }.map {
            PathFact(kind: kind, value: $0[1], source: $0.count > 2 ? $0[2] : path)
        }
    }

    /// Returns a path without symbolic links, as far as the inventory has followed them.
    func realPath(_ path: String) -> String { facts(.real, about: path).first?.value ?? path }

    /// Whether the inventory found a path that a web server's configuration or a site refers to.
    func exists(_ path: String) -> Bool {
        ["exists", "path", "directory", "file"].contains { found[$0]?[path] != nil }
    }
}
