import Escaping
import Testing

struct DigitsTests {
    @Test func `a number is padded but never cut`() {
        #expect(Digits.padded(7, to: 2) == "07")
        #expect(Digits.padded(0x1f600, to: 4, radix: 16) == "1f600")
    }

    @Test func `bytes are written as hexadecimal digits, and read in either case`() {
        let bytes: [UInt8] = [0, 10, 255]
        #expect(Digits.hex(bytes) == "000aff")
        #expect(Digits.bytes(fromHex: "000aFF".utf8) == bytes)
    }

    @Test(arguments: ["a", "+1", "0g", "1 ", "１"])
    func `anything but pairs of hexadecimal digits is refused`(text: String) {
        #expect(Digits.bytes(fromHex: text.utf8) == nil)
    }
}
