import ArgumentParser

/// Chooses the engine for a command whose other arguments do not tell.
struct PostgresOption: ParsableArguments {
    @Flag(name: .customLong("postgres"), help: "Act on PostgreSQL in an estate that has MariaDB too.") var isChosen =
        false
}

/// The JSON of a `trivet db` command. MariaDB's fields are at the top level, and PostgreSQL has a key of its own.
struct BothEngines<MariaDB: Encodable, Postgres: Encodable>: Encodable {
    private enum CodingKeys: CodingKey { case postgres }

    var mariaDB: MariaDB?
    var postgres: Postgres?

    func encode(to encoder: any Encoder) throws {
        try mariaDB?.encode(to: encoder)
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encodeIfPresent(postgres, forKey: .postgres)
    }
}
