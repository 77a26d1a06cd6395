"""Statements for `scripts/router/compare-classifier`: makes them, runs them at a MariaDB and prints those that wrote something there.

Usage: statements.py SOCKET WORDS SEED COUNT. WORDS is a file with the words that the router knows; each names a function that writes.
Prints a line for each statement that wrote: the sql_mode's number for the router, and its bytes in hexadecimal.
"""
import random
import sys
import time

import MySQLdb
from MySQLdb.constants import CLIENT
from watchdog import watchdog

socket, words, seed, count = sys.argv[1], open(sys.argv[2]).read().split(), int(sys.argv[3]), int(sys.argv[4])
choose = random.Random(seed)
modes = {0: "", 1: "NO_BACKSLASH_ESCAPES", 2: "ANSI_QUOTES", 3: "ANSI_QUOTES,NO_BACKSLASH_ESCAPES", 4: "IGNORE_SPACE", 6: "ORACLE"}


def connect(**options):
    """Waits for a server that is being started."""
    for _ in range(300):
        try:
            return MySQLdb.connect(unix_socket=socket, user="root", charset="utf8mb4", autocommit=True,
                                   client_flag=CLIENT.MULTI_STATEMENTS, **options)
        except MySQLdb.OperationalError:
            time.sleep(0.1)
    sys.exit("statements: MariaDB does not answer")


def run(connection, text):
    """Whether the server took it."""
    cursor = connection.cursor()
    try:
        cursor.execute(text)
        while cursor.nextset():
            pass
        return True
    except MySQLdb.OperationalError as error:
        if error.args[0] in (2006, 2013):
            raise
        return False
    except (MySQLdb.Error, ValueError, UnicodeError):
        return False
    finally:
        try:
            cursor.close()
        except MySQLdb.Error:
            pass


def run_limited(connection: MySQLdb.Connection, text: bytes) -> bool:
    """Like `run`, but ends an endless loop. In a loop, MariaDB sometimes misses `max_statement_time`, and even a KILL."""
    kill = f"KILL QUERY {connection.thread_id()}"

    def interrupt() -> None:
        other = connect()
        run(other, kill)
        other.close()

    with watchdog(3, interrupt):
        return run(connection, text)


def prepare():
    setup = connect()
    for text in (
        "DROP USER IF EXISTS someone", "CREATE DATABASE shop", "USE shop", "CREATE TABLE audit (n INT AUTO_INCREMENT PRIMARY KEY, a TEXT)",
        "CREATE TABLE t (a INT PRIMARY KEY, b TEXT)", "INSERT INTO t VALUES (1, 'x'), (2, 'y'), (3, NULL)",
        "CREATE SEQUENCE s NOCACHE", "CREATE USER someone",
        "CREATE PROCEDURE p() INSERT INTO audit (a) VALUES ('p')",
    ):
        assert run(setup, text), text
    for name in names:
        for kind in ("", "DETERMINISTIC"):
            run(setup, f"CREATE FUNCTION shop.`{name}{'_d' if kind else ''}`(x TEXT) RETURNS INT {kind} "
                       f"BEGIN INSERT INTO audit (a) VALUES (x); RETURN 1; END")
    setup.close()


names = ["next_invoice", "2fa_code", "_f", "$f", "f$1", "früh", "1e5x", "x'", "a b", "e1", "n", "_utf8"] + [w.lower() for w in words]
blanks = ["", "", "", " ", "\n", "/**/", "/* ( */", "-- x\n", "#'\n", "\t", "/*!*/", "/*!99999999 '*/"]


def blank():
    return choose.choice(blanks)


def call():
    name = choose.choice(names if choose.random() < 0.7 else names[:12])
    if choose.random() < 0.15:
        name += "_d"
    bare, quoted = name, f"`{name}`"
    own = choose.choice([bare, bare, bare.upper(), quoted, f"shop.{bare}", f"shop.{quoted}", f"`shop`{blank()}.{blank()}{quoted}",
                         f'"{name}"', f'shop."{name}"', f".{bare}"])
    if choose.random() < 0.5:
        return f"{own}({text()})"
    return f"{own}{blank()}({blank()}{text()}{blank()})"


def text():
    return choose.choice(["'a'", "1", "'a'", "NULL", "'it''s'", r"'\''", "'\\\\'", '"a"', '"\'"', "_utf8'a'", "N'a'", "x'41'", "0x41", "1e5",
                          "'é'", "'--'", "'/*'", "'#'", "@x", "@@version", "@`a'b`", "-1", ".5", "1.", "''", '""', "`b`"])


def value(depth=0):
    """An expression; most have a call in them."""
    deeper = (lambda: value(depth + 1)) if depth < 2 else call
    return choose.choice([
        *[call] * 16, text, text, lambda: f"({deeper()})", lambda: f"{deeper()}+{deeper()}", lambda: f"1 -{deeper()}",
        lambda: f"IF({deeper()}, {deeper()}, 2)", lambda: f"CASE WHEN {deeper()} THEN {deeper()} ELSE 1 END",
        lambda: f"(SELECT {deeper()})", lambda: f"EXISTS (SELECT {deeper()} FROM t)", lambda: f"1 IN ({deeper()}, 2)",
        lambda: f"COUNT(*) + {deeper()}", lambda: f"CONCAT({text()}, {deeper()})", lambda: f"NOT {deeper()}",
        lambda: f"{deeper()} BETWEEN 1 AND {deeper()}", lambda: f"CAST({deeper()} AS CHAR(10))", lambda: f"{deeper()} DIV 2",
        lambda: f"NEXT{blank() or ' '}VALUE FOR s", lambda: "NEXTVAL(s)", lambda: "SETVAL(s, 900)",
        lambda: f"@x:={deeper()}", lambda: f"/*!{choose.choice(['', '50000', '100100'])} {deeper()} */",
        lambda: f"/*M!100100 {deeper()}*/", lambda: f"INTERVAL({deeper()}, 1)", lambda: f"VALUES({deeper()})",
        lambda: f"DATE_ADD(NOW(), INTERVAL {deeper()} DAY)", lambda: f"'a' COLLATE utf8mb4_bin = {deeper()}",
        lambda: f"ROW_NUMBER() OVER (ORDER BY {deeper()})", lambda: f"JSON_VALUE('1', {deeper()})", lambda: f"(1, {deeper()}) = (1, 1)",
    ])()


def query():
    return choose.choice([
        lambda: f"SELECT {value()}", lambda: f"SELECT {value()}", lambda: f"SELECT{blank() or ' '}{value()} FROM t",
        lambda: f"SELECT * FROM t WHERE {value()}", lambda: f"SELECT a FROM t ORDER BY {value()}", lambda: f"SELECT a FROM t GROUP BY {value()}",
        lambda: f"SELECT a FROM t HAVING {value()}", lambda: f"(SELECT {value()})", lambda: f"((SELECT {value()}))",
        lambda: f"(SELECT 1) UNION (SELECT {value()})", lambda: f"SELECT 1 UNION ALL SELECT {value()}", lambda: f"VALUES ({value()})",
        lambda: f"VALUES (1), ({value()})", lambda: f"WITH x AS (SELECT {value()} AS c) SELECT * FROM x",
        lambda: f"WITH RECURSIVE x AS (SELECT 1 AS c UNION SELECT c + 1 FROM x WHERE c < 3 AND {value()}) SELECT * FROM x",
        lambda: f"SELECT * FROM (SELECT {value()} AS c) AS x", lambda: f"SELECT * FROM t JOIN t AS u ON {value()}",
        lambda: f"SELECT a, {value()} FROM t LIMIT 1", lambda: f"SELECT {value()} INTO @y", lambda: f"SELECT {value()} FOR UPDATE",
        lambda: f"SELECT SQL_CALC_FOUND_ROWS {value()} FROM t", lambda: f"SELECT {value()} FROM t PROCEDURE ANALYSE()",
        lambda: f"SELECT MAX(a) OVER (PARTITION BY {value()}) FROM t", lambda: f"SELECT {value()} FROM DUAL WHERE {value()}",
    ])()


def change():
    return choose.choice([
        lambda: f"INSERT INTO t VALUES (9, {value()}) ON DUPLICATE KEY UPDATE b = {value()}", lambda: f"REPLACE t SET a = 8, b = {value()}",
        lambda: f"UPDATE t SET b = {value()} WHERE a = 1", lambda: "DELETE FROM t WHERE a > 5", lambda: "INSERT INTO t (a) SELECT 7 RETURNING a",
        lambda: "DELETE FROM audit LIMIT 1 RETURNING n", lambda: "CREATE OR REPLACE TABLE u AS SELECT 1 AS c", lambda: "TRUNCATE audit",
        lambda: "ALTER TABLE t COMMENT 'x'", lambda: "CREATE OR REPLACE VIEW v AS SELECT 1", lambda: "GRANT SELECT ON shop.* TO someone",
        lambda: f"SET PASSWORD FOR someone = PASSWORD('x')", lambda: "SET DEFAULT ROLE NONE FOR someone",
        lambda: "ANALYZE TABLE t", lambda: "OPTIMIZE TABLE audit", lambda: "RENAME TABLE t TO w, w TO t",
    ])()


def statement():
    return choose.choice([
        *[query] * 20, change, change,
        lambda: f"EXPLAIN {query()}", lambda: f"DESC {change()}", lambda: f"EXPLAIN EXTENDED {query()}", lambda: f"EXPLAIN FORMAT=JSON {query()}",
        lambda: f"ANALYZE {query()}", lambda: f"ANALYZE {change()}", lambda: f"ANALYZE FORMAT=JSON {change()}",
        lambda: f"SHOW {choose.choice(shown)} WHERE {value()}", lambda: f"SHOW {choose.choice(shown)} LIKE 'a'", lambda: f"SET @x = {value()}",
        lambda: f"SET SESSION max_statement_time = {value()}", lambda: f"SET STATEMENT max_statement_time = 9 FOR {statement()}",
        lambda: f"SET STATEMENT max_statement_time = {value()} FOR SELECT 1", lambda: f"DO {value()}", lambda: "CALL p()",
        lambda: f"EXECUTE IMMEDIATE 'DO next_invoice(1)'", lambda: f"BEGIN NOT ATOMIC {statement()}; END", lambda: f"IF {value()} THEN SELECT 1; END IF",
        lambda: f"{query()}; {statement()}", lambda: f"{statement()};", lambda: f"START TRANSACTION; {change()}; COMMIT",
        lambda: f"BEGIN; {statement()}; COMMIT", lambda: f"COMMIT; {change()}", lambda: f"ROLLBACK; {statement()}", lambda: f"USE shop; {statement()}",
        lambda: f"CHECKSUM TABLE t; {change()}", lambda: f"HELP 'x'; {change()}", lambda: f"/*!{change()}*/", lambda: f"/*M!{query()} */",
        lambda: f"HANDLER t OPEN; HANDLER t READ FIRST WHERE {value()}", lambda: f"SIGNAL SQLSTATE '01000' SET MESSAGE_TEXT = {value()}",
        lambda: f"KILL QUERY {value()}", lambda: f"PURGE BINARY LOGS BEFORE {value()}", lambda: f"CREATE TEMPORARY TABLE x AS {query()}",
        lambda: f"FOR i IN 1..{value()} DO SELECT 1; END FOR", lambda: f"WHILE {value()} < 0 DO SELECT 1; END WHILE", lambda: f"SAVEPOINT a; {change()}",
        lambda: f"SHOW CREATE TABLE t; {change()}", lambda: f"SHOW EXPLAIN FOR {value()}",
    ])()


shown = ["TABLES", "FULL TABLES", "COLUMNS FROM t", "FULL COLUMNS FROM t", "INDEX FROM t", "KEYS FROM t", "DATABASES", "TRIGGERS", "EVENTS", "TABLE STATUS",
         "CHARACTER SET", "COLLATION", "STATUS", "VARIABLES", "FUNCTION STATUS", "OPEN TABLES", "PROCEDURE STATUS", "PACKAGE STATUS", "PLUGINS"]
pieces = ["'", '"', "`", "/*", "*/", "/*!", "-- ", "#", "\\", "@", "@@", ";", "(", ")", ".", ",", "\n", "\0", "--", "\x0c", "\xa0", "e", "1", "$", "{", "}"]


def disturbed(text):
    """The same with a piece too many or too few somewhere; few are still SQL."""
    at = choose.randrange(len(text) + 1)
    return text[:at] + choose.choice(pieces) + text[at + choose.randrange(2):]


def main():
    prepare()
    taken, before = 0, None

    def position():
        with connection.cursor() as cursor:
            cursor.execute("SELECT @@global.gtid_binlog_pos")
            return cursor.fetchone()

    # Each word once as it is, then what chance makes of them.
    calls = [f"SELECT {name}{blank}('a')" for name in names for blank in ("", " ")]
    # Chance seldom makes a loop that MariaDB does not end, so every run has one.
    calls.append("SET max_statement_time = 0; DO next_invoice(1); WHILE 1 DO SELECT 1; END WHILE")
    for number in range(len(calls) + count):
        mode = choose.choice(list(modes) + [0] * 4) if number >= len(calls) else 0
        text = calls[number] if number < len(calls) else statement()
        if number >= len(calls) and choose.random() < 0.2:
            text = disturbed(text)
        # What a statement leaves in its session is not the next one's.
        connection = connect(db="shop")
        before = before or position()
        try:
            run(connection, f"SET SESSION sql_mode = '{modes[mode]}', max_statement_time = 2")
            taken += run_limited(connection, text.encode())
            run(connection, "COMMIT")
            after = position()
            connection.close()
        except MySQLdb.Error:
            # It ended the connection, or the server.
            before = None
            continue
        if after != before:
            print(mode & 3, text.encode().hex())
        before = after
    print(f"{len(calls) + count} statements, of which MariaDB took {taken}", file=sys.stderr)


main()
