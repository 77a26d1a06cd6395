import Testing

@testable import Commands

struct SecretSetTests {
    @Test(arguments: [
        ("word", "word"), ("word\n", "word"), ("word\r\n", "word"), ("\u{feff}word\r\n", "word"),
        ("two\r\nlines\n", "two\r\nlines"),
        ("word\n\n", "word\n"), ("word\r", "word\r"), (" word ", " word "), ("\n", ""),
    ])
    func `a secret from a file has no end of line and no mark of Windows`(text: String, secret: String) {
        #expect(Array(SecretCommand.Set.value(in: text).utf8) == Array(secret.utf8))
    }
}
