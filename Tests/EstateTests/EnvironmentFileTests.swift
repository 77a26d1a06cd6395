import Testing

@testable import Estate

/// The values are those that Compose's own reader gave for the same bytes.
@Suite struct `A file of variables` {
    private func read(_ text: String, isRaw: Bool = false) -> (values: [String: String], faults: FaultList) {
        let text: String = (try? TextFile.decode(Array(text.utf8), named: "app.env")) ?? ""
        let faults = FaultList(file: "app.env")
        var values: [String: String] = [:]
        let read = isRaw ? EnvironmentFile.readRaw : EnvironmentFile.read
        read(text, &values, faults) { ["SET": "value", "EMPTY": ""][$0] }
        return (values, faults)
    }

    static let compose: [(String, [String: String])] = [
        ("A=#storm", ["A": "#storm"]),
        ("A=b # c", ["A": "b"]),
        ("A=b\t# c", ["A": "b\t# c"]),
        ("A=b#c", ["A": "b#c"]),
        ("A='it\\'s windy'", ["A": "it's windy"]),
        ("A=\"say \\\"hi\\\"\"", ["A": "say \"hi\""]),
        ("A:uppsala\n", ["A": "uppsala"]),
        ("A: uppsala\n", ["A": "uppsala"]),
        ("A : b\n", ["A": "b"]),
        ("A =b", ["A": "b"]),
        ("A= b", ["A": "b"]),
        ("A\n", [:]),
        ("SET\n", ["SET": "value"]),
        ("export A=b\n", ["A": "b"]),
        ("export\tA=b\n", ["A": "b"]),
        ("export\n", [:]),
        ("A=b\u{a0}", ["A": "b"]),
        ("\u{a0}A=b", ["A": "b"]),
        ("A='b' # c", ["A": "b"]),
        ("A='b'c", ["A": "b"]),
        ("A='b'c=d", ["A": "b", "c": "d"]),
        ("A='C:\\dir'", ["A": "C:\\dir"]),
        ("A=\"C:\\dir\"", ["A": "C:\\dir"]),
        ("A=\"a\\nb\\tc\\\\d\\$e\\0123f\\cg\\x\"", ["A": "a\nb\tc\\d$eSf\\cg\\x"]),
        ("A=\"\\0\\012\\0400\\0377\"", ["A": "\\\\12\\400\u{ff}"]),
        ("A='a\\nb'", ["A": "a\\nb"]),
        ("A=a\\nb", ["A": "a\\nb"]),
        ("A=$SET ${SET} ${NOPE:-d}", ["A": "value value d"]),
        ("A='$SET'", ["A": "$SET"]),
        ("A=\"$SET\"", ["A": "value"]),
        ("A=pa$ $1", ["A": "pa$ $1"]),
        ("A=a$$b", ["A": "a$b"]),
        ("A=\"a$$b\"", ["A": "a$b"]),
        ("A='a$$b'", ["A": "a$$b"]),
        ("SET=1\nA=$SET\n", ["A": "value", "SET": "1"]),
        ("X=1\nA=${X}2\n", ["A": "12", "X": "1"]),
        ("A=1\nA=2\n", ["A": "2"]),
        ("A=${NOPE}", ["A": ""]),
        ("A=b\r", ["A": "b"]),
        ("A=", ["A": ""]),
        ("A=\n\nB=c\n", ["A": "", "B": "c"]),
        ("A=\nB=c\n", ["A": "", "B": "c"]),
        ("A='line\nnext'\n", ["A": "line\nnext"]),
        ("1A=b", ["1A": "b"]),
        ("A.b-c[0]=d", ["A.b-c[0]": "d"]),
        ("\u{e9}=1", ["\u{e9}": "1"]),
        ("\u{feff}A=b", ["A": "b"]),
        ("A==b", ["A": "=b"]),
        ("A=b=c", ["A": "b=c"]),
        ("A=\"\"", ["A": ""]),
        ("A='' ", ["A": ""]),
        ("A=b  ", ["A": "b"]),
        ("A=' b '", ["A": " b "]),
        ("A=x'y'", ["A": "x'y'"]),
        ("A=x\"y # z\"", ["A": "x\"y"]),
        ("A=${X:-{}}", ["A": "{}"]),
        ("X=1\nA=${X:-{}}\n", ["A": "1", "X": "1"]),
        ("A=${SET:-{\"a\":{\"b\":1}}}", ["A": "value"]),
        ("A=${NOPE:-{\"a\":{\"b\":1}}}", ["A": "{\"a\":{\"b\":1}}"]),
        ("A=${NOPE:-{}", ["A": "{"]),
        ("A={\"a\": \"$SET\"}", ["A": "{\"a\": \"value\"}"]),
        ("A=b\u{2028}", ["A": "b"]),
        ("A=b\u{85}", ["A": "b"]),
        ("A=b\u{200b}", ["A": "b\u{200b}"]),
        ("A\u{a0}=b", ["A": "b"]),
        ("A=b\u{a0}# c", ["A": "b\u{a0}# c"]),
        ("A=b\n  # comment\n  B=c\n", ["A": "b", "B": "c"]),
        ("A=\\#b", ["A": "\\#b"]),
        ("A=\"b\"#c", ["A": "b"]),
        ("A=\"b\" B=c", ["A": "b", "B": "c"]),
        ("A=\\$SET", ["A": "\\value"]),
        ("A=\"\\${SET}\"", ["A": "${SET}"]),
        ("#A=b", [:]),
        ("A=b\rB=c", ["A": "b\rB=c"]),
        ("A=`x`", ["A": "`x`"]),
        ("export A\n", [:]),
        ("export SET\n", ["SET": "value"]),
        ("SET=$SET-x", ["SET": "value-x"]),
        ("A=\u{3000}b", ["A": "\u{3000}b"]),
        ("A=\"x\\\ny\"\n", ["A": "x\\\ny"]),
    ]

    @Test(arguments: compose)
    func `is read as Compose reads it`(text: String, expected: [String: String]) {
        let (values, faults) = read(text)
        #expect(values == expected)
        #expect(faults.faults.isEmpty)
    }

    static let raw: [(String, [String: String])] = [
        ("A=b  \n", ["A": "b  "]), (" A= b # c", ["A": " b # c"]), ("A='b'", ["A": "'b'"]), ("SET\n", ["SET": "value"]),
        ("A\n", [:]), ("A=$SET", ["A": "$SET"]), ("A=b\r\n", ["A": "b"]), ("# x\nA=b=c", ["A": "b=c"]), ("A:b", [:]),
        ("\u{feff}A=b\u{a0}", ["A": "b\u{a0}"]),
    ]

    @Test(arguments: raw)
    func `is taken as it stands where its format is raw`(text: String, expected: [String: String]) {
        #expect(read(text, isRaw: true).values == expected)
    }

    @Test(arguments: [
        ("A='it's'\n", 7), ("A=\"b\nB=c\n", 1), ("A='C:\\dir\\'\n", 1), ("A B=c\n", 1), ("=b\n", 1),
        ("A=${NOPE:?say}\n", 1),
    ])
    func `gets an error with line and column for syntax that Compose rejects`(text: String, column: Int) {
        let faults = read(text).faults.faults
        #expect(faults.map(\.line) == [1])
        #expect(faults.map(\.column) == [column])
    }

    @Test func `has all its errors reported together`() {
        #expect(read("A B=1\nC=2\nD E=3\n").faults.faults.map(\.line) == [1, 3])
    }

    /// Compose would make `# words` the value.
    @Test(arguments: ["A= # words\n", "A=\t# words\n", "A= #\n"])
    func `leaves a variable empty whose line has only a comment, and says so`(text: String) {
        let (values, faults) = read(text)
        #expect(values == ["A": ""])
        #expect(faults.notes.count == 1)
    }

    @Test func `has the same line breaks however it was saved`() {
        #expect(read("A=\"line\r\nnext\"\r\nB=c\r\n").values == ["A": "line\nnext", "B": "c"])
    }

    @Test func `resolves a bare variable name on an unterminated last line`() {
        #expect(read("SET").values == ["SET": "value"])
    }

    @Test func `never has possible parts of a secret quoted in notes`() {
        let notes = read("PASSWORD=\"abc\"hunter2\nMIIEhunter2\n").faults.notes
        #expect(notes.count == 2)
        #expect(!notes.contains { $0.text.contains("hunter2") })
    }
}
