import Engines
import Testing

@Suite struct DumpEditorTests {
    /// Passes the dump in single bytes, so that no edit depends on where a piece ends.
    private func edited(_ dump: String, _ edits: DumpEditor.Edit...) -> String {
        var editor = DumpEditor(edits)
        var sql: [UInt8] = []
        for byte in dump.utf8 { sql += editor.read([byte]) }
        return String(decoding: sql + editor.ending, as: UTF8.self)
    }

    @Test(arguments: ["`root`@`localhost`", "`a``@b`@`%`", #""root"@"localhost""#, "root@localhost"])
    func `a definer is replaced however it is quoted`(account: String) {
        let dump = "/*!50017 DEFINER=\(account)*/ x\nCREATE DEFINER=\(account) FUNCTION f()\n"
        #expect(edited(dump, .definer("me")) == "/*!50017 DEFINER=me*/ x\nCREATE DEFINER=me FUNCTION f()\n")
    }

    @Test func `rows and strings stay as they are`() {
        let dump = "('DEFINER=`a`@`b`'),\n/*!50001 VIEW `v` AS select 'DEFINER=`a`@`b`' */;\n) ENGINE=InnoDB"
        #expect(edited(dump, .definer("me"), .forGalera, .fromMySQL, .disabledEvents, .keptPrograms) == dump)
    }

    @Test func `tables and sequences become fit for Galera`() {
        let dump = """
            /*M!999999\\- enable the sandbox mode */
            CREATE SEQUENCE `s` increment by 1 cache 1000 nocycle ENGINE=Aria;
            ) ENGINE=Aria DEFAULT CHARSET=latin1 PAGE_CHECKSUM=1 ROW_FORMAT=PAGE;

            """
        let expected = """
            CREATE SEQUENCE `s` increment by 1 nocache nocycle ENGINE=InnoDB;
            ) ENGINE=InnoDB DEFAULT CHARSET=latin1;

            """
        #expect(edited(dump, .forGalera) == expected)
    }

    @Test func `MySQL's collation and invisible columns are translated, and existing routines can be kept`() {
        let dump = "ALTER DATABASE d COLLATE utf8mb4_0900_ai_ci;\n  `a` int /*!80023 INVISIBLE */,\n"
        #expect(edited(dump, .fromMySQL) == "ALTER DATABASE d COLLATE utf8mb4_unicode_ci;\n  `a` int INVISIBLE,\n")
        #expect(edited("/*!50003 DROP FUNCTION IF EXISTS `f` */;\nDO 0;\n", .keptPrograms) == "DO 0;\n")
    }

    @Test(arguments: [
        (" -- note\n\n", false, true), ("DO 0", true, true), ("-- MariaDB dump 10.19\nDO 0;\n", true, false),
        ("-- MySQL dump 10.13\nDO 0;\n-- Dump completed", true, true),
        ("\u{FEFF}-- MySQL dump 10.13\r\nDO 0;\r\n", true, false),
        ("/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\nDO 0;\n", true, false),
        ("DROP TABLE t;\nINSERT INTO t VALUES\n(1)", true, false), ("INSERT INTO t VALUES (1)", true, true),
        ("DROP TABLE t;\nCREATE TABLE t (id INT)", true, true),
    ])
    func `an outline tells empty SQL and a dump without its last line`(
        sql: String,
        hasStatement: Bool,
        isComplete: Bool
    ) {
        var outline = DumpOutline()
        outline.read(Array(sql.utf8))
        outline.finish()
        #expect(outline.hasStatement == hasStatement)
        #expect(outline.isComplete == isComplete)
    }

    @Test(arguments: [("DO 0;\n", 2), ("/*!40101 set names latin1 */;\n", nil), ("-- ", nil)] as [(String, Int?)])
    func `an outline names the line that is not UTF-8, unless the SQL names its character set`(
        start: String,
        line: Int?
    ) {
        var outline = DumpOutline()
        outline.read(Array("\(start)DO 'caf".utf8) + [0xE9] + Array("';".utf8))
        outline.finish()
        #expect(outline.firstMisreadLine == line)
    }
}
