/// The PostgreSQL extensions that Trivet can install from Debian's packages.
package enum PostgresExtension {
    /// The extensions that come with the server, except those that give access to its files or to other servers.
    private static let bundled = [
        "amcheck", "autoinc", "bloom", "btree_gin", "btree_gist", "citext", "cube", "dict_int", "dict_xsyn",
        "earthdistance", "fuzzystrmatch", "hstore", "insert_username", "intagg", "intarray", "isn", "lo", "ltree",
        "moddatetime", "pg_buffercache", "pg_prewarm", "pg_stat_statements", "pg_trgm", "pgcrypto", "pgstattuple",
        "plpgsql", "seg", "tablefunc", "tcn", "tsm_system_rows", "tsm_system_time", "unaccent", "uuid-ossp", "xml2",
    ]

    /// The end of each further extension's package name, as in `postgresql-17-pgvector`.
    private static let packaged = [
        "vector": "pgvector", "postgis": "postgis-3", "postgis_raster": "postgis-3", "postgis_topology": "postgis-3",
        "rum": "rum",
    ]

    package static let all: [String] = (bundled + packaged.keys).sorted()

    /// Returns the Debian packages that an extension needs besides the server's.
    package static func packages(for name: String, version: Int) -> [String] {
        guard let suffix = packaged[name] else { return [] }
        let package = "postgresql-\(version)-\(suffix)"
        return suffix == "postgis-3" ? [package, "\(package)-scripts"] : [package]
    }

    /// Whether Debian 12 has no package of the extension.
    package static func needsDebian13(_ name: String) -> Bool { name == "vector" }
}
