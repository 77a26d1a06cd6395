import NIOCore

if CommandLine.arguments.dropFirst().first == "words" {
    for (_, words) in WordList.all { print(words) }
} else {
    while let line = readLine() {
        let parts = line.split(separator: " ")
        guard parts.count == 2, let mode = UInt8(parts[0]) else { continue }
        let digits = Array(parts[1].utf8)
        let bytes = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(decoding: digits[$0...$0 + 1], as: UTF8.self), radix: 16)
        }
        let statement = Classifier.classify(ByteBuffer(bytes: bytes), mode: Lexer.Mode(rawValue: mode))
        switch statement.kind {
        case .change, .other: continue
        case .begin, .beginReadOnly, .commit, .kill, .read, .rollback, .setting:
            print("\(statement.kind): \(String(reflecting: String(decoding: bytes, as: UTF8.self)))")
        }
    }
}
