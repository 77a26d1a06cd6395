import Escaping

/// A program such as Redis or PostgreSQL that runs next to a site on the old server, and that the site seems to use.
struct LocalService: Equatable {
    /// The program with its port, such as `redis-server at port 6379`.
    let title: String
    /// The site's file that refers to the program.
    let source: String
    let postgres: OldPostgres?

    init(_ fact: PathFact, on old: OldServer) {
        title = fact.value
        source = fact.source
        postgres = Int(fact.value.bytes(after: " at port ") ?? "").flatMap { OldPostgres(port: $0, on: old) }
    }

    var program: String { title.bytes(before: " at port ") }

    var port: String { title.bytes(after: " at port ") ?? "" }

    /// The word that the names of the program's account, packages and directories share, such as `redis`.
    var family: String { ["mongod": "mongo", "memcached": "memcache"][program] ?? program.bytes(before: "-") }
}
