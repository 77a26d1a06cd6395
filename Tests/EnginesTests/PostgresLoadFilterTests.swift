import Engines
import Testing

/// `PostgresBackupTests` loads the filter's output into a real server.
@Suite struct PostgresLoadFilterTests {
    private func filter(_ dump: String) -> (sql: String, defect: String?) {
        var filter = PostgresLoadFilter(owner: "forum", prelude: "PRELUDE;\n")
        var sql = filter.read(Array(dump.utf8))
        sql += filter.finish()
        return (String(decoding: sql, as: UTF8.self), filter.defect)
    }

    @Test(arguments: [
        "BEGIN;\n", "start transaction; -- all or nothing\n", "/* a */\n", "/* a\nCREATE TABLE /* b */ c;\n*/ ", "  ",
        "  -- a\n\tset  work_mem = '5MB';\n",
    ])
    func `the listed extensions come after the dump's own, and before its first table`(start: String) {
        let sql = filter(start + "create extension amcheck schema tools;\n  create table t ();\n").sql
        #expect(sql.hasPrefix(start) && sql.contains("add_extension("))
        #expect(sql.hasSuffix("PRELUDE;\ncreate table t ();\n\n"))
    }

    @Test func `a byte order mark does not hide the first lines of a dump`() {
        let dump = "--\r\n\\restrict key\r\nCREATE TABLE t ();\r\n"
        #expect(filter("\u{feff}" + dump).sql == filter(dump).sql)
    }

    @Test func `the listed extensions come before a table on the line that begins a transaction`() {
        #expect(filter("BEGIN; CREATE TABLE t ();\nCOMMIT;\n").sql.hasPrefix("PRELUDE;\nBEGIN;"))
    }

    @Test(arguments: [
        "create table t (n int, who name default current_user);\ninsert into t values (1);\n",
        "create table t (n int, who name DEFAULT USER);\nCOPY t (n) FROM stdin;\n1\n\\.\n",
        "delete from t where who <> Session_User", "create table u as select md5(current_role);\n",
        "create function f() returns name as 'select current_user' language sql; select f() into t;\n",
        "do $$ begin insert into t values (current_user); end $$;\n",
        "alter table t add who name default current_user;\n",
    ])
    func `rows that may depend on the current user are refused`(dump: String) {
        #expect(filter(dump).defect?.contains("current_user") == true)
    }

    @Test(arguments: [
        "insert into t values (1);\nalter table t alter who set default current_user;\n",
        "grant all on t to a, current_user; alter table t owner to current_user;\ninsert into t values (1);\n",
        "insert into \"user\" values ('current_user'); /* current_user */ select 1; -- user\n",
        "create materialized view v as select current_user with no data;\n",
        "-- PostgreSQL database dump\nCREATE TABLE t (who name DEFAULT CURRENT_USER);\nINSERT INTO t VALUES ('a');\n"
            + "-- PostgreSQL database dump complete\n",
    ])
    func `other uses of the current user are loaded`(dump: String) { #expect(filter(dump).defect == nil) }
}
