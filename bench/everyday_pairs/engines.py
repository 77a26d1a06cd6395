"""Generates, dumps and checks tables with the own clients of MariaDB and PostgreSQL."""

import hashlib
import re
from abc import ABC, abstractmethod
from pathlib import Path

from full_size.processes import Failure

from .lab import PREFIX, Lab

# Each row has a text of 288 hexadecimal digits, which makes about 300 bytes in a dump.
ROW_TEXT = re.compile(rb"[0-9a-f]{288}")
ROWS_PER_MEGABYTE = 3333
# The number of rows, and the sum of a hash of their texts. A database and its dump have the same checksum.
Checksum = tuple[int, int]


def checksum_of_dump(file: Path) -> Checksum:
    rows = total = 0
    with file.open("rb") as lines:
        for line in lines:
            for text in ROW_TEXT.findall(line):
                rows += 1
                total += int(hashlib.md5(text).hexdigest()[:7], 16)
    return rows, total


class Engine(ABC):
    name: str
    # The engine's key in the estate file, and the kind of its backups.
    key: str
    kind: str
    client_name: str
    dumper_name: str
    # The options that select the engine in `trivet db`.
    options: tuple[str, ...] = ()
    databases_query: str
    users_query: str
    sizes_query: str
    row_hash: str

    def __init__(self, lab: Lab) -> None:
        self.lab = lab

    @abstractmethod
    def host(self) -> str:
        """Returns the host on which the clients run."""

    @abstractmethod
    def client(self, database: str = "") -> str:
        """Returns the shell command that runs its standard input, and stops at the first error."""

    @abstractmethod
    def dumper(self, database: str) -> str:
        """Returns the shell command that prints a dump, which drops each table before it creates it."""

    @abstractmethod
    def row_text(self, seed: str) -> str:
        """Returns the SQL expression for a row's text, from a numeric expression."""

    @abstractmethod
    def numbers(self, first: int, last: int) -> str:
        """Returns a table whose column `seq` has these numbers."""

    def ssh(self, script: str) -> list[str]:
        return self.lab.ssh(script, self.host())

    def sql(self, statements: str, database: str = "") -> list[str]:
        return self.lab.on(self.client(database), self.host(), statements).split()

    def recreate(self, database: str) -> None:
        self.sql(f"DROP DATABASE IF EXISTS {database}; CREATE DATABASE {database};")

    def generate(self, database: str, tables: int, rows: int) -> None:
        statements = []
        for table in range(tables):
            statements.append(f"CREATE TABLE t{table} (id INT PRIMARY KEY, author INT, body TEXT);")
            statements.append(f"CREATE INDEX t{table}_author ON t{table} (author);")
            # Galera limits the size of a transaction.
            for first in range(1, rows + 1, 20_000):
                values = f"seq, seq % 1009, {self.row_text(f'seq + {table * rows}')}"
                source = self.numbers(first, min(rows, first + 19_999))
                statements.append(f"INSERT INTO t{table} SELECT {values} FROM {source};")
        self.sql("\n".join(statements), database)

    def checksum_query(self, tables: int) -> str:
        return "".join(f"SELECT COUNT(*), COALESCE(SUM({self.row_hash}), 0) FROM t{n};\n" for n in range(tables))

    def checksum(self, database: str, tables: int) -> Checksum:
        numbers = [int(word) for word in self.sql(self.checksum_query(tables), database)]
        return sum(numbers[::2]), sum(numbers[1::2])

    def drop_databases(self, keep: tuple[str, ...] = ()) -> None:
        """Drops the benchmark's databases, which include those that Trivet has kept after a swap."""
        for name in self.sql(self.databases_query):
            if name.startswith(PREFIX) and name not in keep:
                self.lab.trivet("db", "drop", name, "--confirm", name, *self.options)

    def drop_users(self) -> None:
        for name in self.sql(self.users_query):
            if name.startswith(PREFIX):
                self.lab.trivet("db", "drop", name, "--user", "--confirm", name, *self.options)


class MariaDB(Engine):
    name, key, kind = "mariadb", "database", "db"
    client_name, dumper_name = "mariadb", "mariadb-dump"
    databases_query = "SHOW DATABASES;"
    users_query = "SELECT DISTINCT user FROM mysql.user;"
    sizes_query = (
        "SELECT schema_name, SUM(data_length + index_length) FROM information_schema.schemata"
        " LEFT JOIN information_schema.tables ON table_schema = schema_name GROUP BY schema_name;"
    )
    row_hash = "CAST(CONV(LEFT(MD5(body), 7), 16, 10) AS UNSIGNED)"

    def host(self) -> str:
        return self.lab.first

    def client(self, database: str = "") -> str:
        return f"mariadb --batch --skip-column-names {database}"

    def dumper(self, database: str) -> str:
        return f"mariadb-dump --single-transaction --quick --routines --triggers --events --hex-blob {database}"

    def row_text(self, seed: str) -> str:
        return f"CONCAT(SHA2({seed}, 512), SHA2(-({seed}), 512), MD5({seed}))"

    def numbers(self, first: int, last: int) -> str:
        # The sequence engine's numbers are unsigned, and `row_text` negates them.
        return f"(SELECT CAST(seq AS SIGNED) AS seq FROM seq_{first}_to_{last}) AS numbers"

    def sql(self, statements: str, database: str = "") -> list[str]:
        # Trivet may have written through another member, which this one must catch up with.
        return super().sql(f"SET wsrep_sync_wait = 15;\n{statements}", database)


class Postgres(Engine):
    name, key, kind = "postgres", "postgres", "pg"
    client_name, dumper_name = "psql", "pg_dump"
    options = ("--postgres",)
    databases_query = "SELECT datname FROM pg_database;"
    users_query = "SELECT rolname FROM pg_roles WHERE rolcanlogin;"
    sizes_query = "SELECT datname, pg_database_size(oid) FROM pg_database;"
    row_hash = "('x' || left(md5(body), 7))::bit(28)::int"
    program = "runuser -u postgres -- env PGHOST=/run/postgresql PGPORT=5433 /var/lib/trivet/postgres/bin/"

    def host(self) -> str:
        status = self.lab.query("db", "status")["postgres"]["status"]
        if "primary" not in status:
            raise Failure(f"PostgreSQL has no primary: {status}")
        return str(status["primary"])

    def client(self, database: str = "") -> str:
        return f"{self.program}psql -X -q -A -t -F ' ' -v ON_ERROR_STOP=1 {database or 'postgres'}"

    def dumper(self, database: str) -> str:
        return f"{self.program}pg_dump --clean --if-exists --no-owner {database}"

    def row_text(self, seed: str) -> str:
        hashes = [f"encode(sha512(({sign}({seed}))::text::bytea), 'hex')" for sign in ("", "-")]
        return " || ".join([*hashes, f"md5(({seed})::text)"])

    def numbers(self, first: int, last: int) -> str:
        return f"generate_series({first}, {last}) AS seq"
