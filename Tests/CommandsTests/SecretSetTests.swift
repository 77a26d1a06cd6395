import Testing

@testable import Commands

struct SecretSetTests {
    @Test(arguments: [
        ("word", "word"), ("word\n", "word"), ("word\r\n", "word"), ("\u{feff}word\r\n", "word"),
        ("two\r\nlines\n", "two\r\nlines"),
        ("word\n\n", "word\n"), ("word\r", "word\r"), (" word ", " word "), ("\n", ""),
    ])
    func `a secret from a file loses its final line break and its byte order mark`(text: String, secret: String) throws
    {
        let value = try SecretCommand.Set.value(in: Array(text.utf8), from: "a.txt")
        #expect(Array(value.utf8) == Array(secret.utf8))
    }

    @Test func `a secret in Latin-1 is refused`() {
        #expect(throws: (any Error).self) { try SecretCommand.Set.value(in: [0x62, 0x6c, 0xe5], from: "a.txt") }
    }
}
