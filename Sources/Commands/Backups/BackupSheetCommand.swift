import ArgumentParser
import Console
import Estate
import Glibc
import Hosts
import Operations
import Planning
import Trust

struct BackupSheetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sheet",
        abstract: "Print the recovery sheet, which restores the estate if all servers and laptops are lost.",
        discussion: """
            The sheet gives access to your key, so anyone who has it can read and change everything. Print two copies,
            and keep one in another building.

            With --html the sheet is a web page. It includes the recovery line as a QR code if qrencode is installed.

            --check prompts for the recovery line of a printed sheet, and tests that it can read the estate from the
            backups. This needs restic on this machine. A line from standard input can have at most
            \(InputLimit.line.amount).

            EXAMPLES
              trivet backup sheet | lp
              umask 077; trivet backup sheet --html > sheet.html     print the file, then delete it
              trivet backup sheet --check
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(help: "Test the recovery line of a printed sheet.") var check = false
    @Flag(help: "Print the sheet as an HTML page.") var html = false

    func run() async throws {
        let sheet = try RecoverySheet(estate.context())
        guard !check else { return try await sheet.check(RecoveryKey(Terminal.askSecret(RecoverySheet.question))) }
        let line = try await RecoveryKey()
        let text = try await sheet.issue(line)
        print(html ? await Self.page(text, line).text : text)
    }

    static func page(_ text: String, _ line: RecoveryKey) async -> HTML {
        // The secret goes through standard input, because other users can see a process's arguments.
        let code = Command("qrencode", ["--type=SVG", "--output=-"], input: line.line.reveal())
        let drawn = try? await Shell.check(code).output
        let start = drawn?.firstRange(of: "<svg")?.lowerBound
        let picture = start.flatMap { drawn?[$0...] }.map { HTML(stringLiteral: String($0)) }
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <title>Recovery sheet</title>
            <style>body { margin: 1.5cm } pre { font: 10pt/1.45 monospace; white-space: pre-wrap } svg { width: 5cm; height: 5cm }</style>
            <pre>\(text)</pre>
            \(picture)
            </html>
            """
    }
}
