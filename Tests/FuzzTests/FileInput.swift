import Escaping
import Estate
import FoundationEssentials
import Import

// The fuzzer compiles this file into one module with the parsers.
#if !FUZZER
@testable import Migration
#endif

/// Runs one of the file parsers, and traps if it breaks an invariant.
///
/// The input's first letter selects the parser, and each `== NAME` line starts a file.
///
/// - Returns: false if the input selects no parser.
func checkFileInput(_ bytes: [UInt8]) -> Bool {
    let text = String(decoding: bytes, as: UTF8.self)
    var files: [String: String] = [:]
    for part in text.splitBytes(at: "\n== ").dropFirst() { files[part.bytes(before: "\n")] = part.bytes(after: "\n") }
    switch text.unicodeScalars.first {
    case "e": readEstate(files)
    case "v": readVariables(text)
    case "a": add(files)
    case "o": adopt(files, raw: text)
    default: return false
    }
    return true
}

private let smallEstate = "estate: tern\nhosts: { box: local }\n"

/// Parses an estate file with its Compose and env files, and checks that a host could parse every resulting stack.
private func readEstate(_ files: [String: String]) {
    let text =
        files["trivet.yaml"] ?? smallEstate + "stacks: { a: { compose: compose.yaml, env: { WORD: !secret a } } }"
    _ = EstateReader.draft(of: text)
    let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: FileSource(files), secretNames: nil)
    for stack in result.stacks {
        precondition((try? StackDocument(stack.text.reveal())) != nil)
        precondition(stack.attachments.map(\.path).allSatisfy(Paths.staysInside))
    }
}

/// Parses an env file, and checks that each value is unchanged after it is quoted and parsed again.
private func readVariables(_ text: String) {
    for value in EnvironmentFile.variables(in: text).values where value.utf8.count < 10_000 {
        precondition(EnvironmentFile.variables(in: "A=\(Quote.environmentValue(value))")["A"] == value)
    }
}

private func add(_ files: [String: String]) {
    guard let estate = EstateReader.draft(of: smallEstate) else { preconditionFailure() }
    let addition = StackAddition(
        name: "app",
        compose: "app/compose.yaml",
        to: estate,
        from: FileSource(files),
        answers: .init(routes: ["app.example"])
    )
    precondition(addition.written.keys.allSatisfy { Paths.isWithin($0, "app") || Paths.isWithin($0, "files") })
}

/// Runs the logic of `trivet adopt` on an old server's inventory. Each key of `files` is an inventory entry's kind and
/// name, separated by a tab.
private func adopt(_ files: [String: String], raw: String) {
    let lines = files.map { "\($0.key)\t\(Data($0.value.utf8).base64EncodedString())\n" }
    guard let estate = EstateReader.draft(of: smallEstate),
        let old = OldServer(raw + "\n" + lines.joined() + "end\t\t\n")
    else { return }
    let adoption = Adoption(
        old,
        login: "root@old",
        estate: estate,
        text: smallEstate,
        source: FileSource([:]),
        secrets: [:]
    )
    precondition(
        adoption.contents.keys.allSatisfy { Paths.isWithin($0, "stacks") && Paths.components(of: $0).count == 3 }
    )
    precondition(EstateReader.read(adoption.estateText, file: "").faults.isEmpty)
    precondition(!adoption.report.containsByte(of: "\u{1b}"))
}
