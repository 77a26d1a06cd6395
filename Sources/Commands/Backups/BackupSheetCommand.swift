import ArgumentParser
import Console
import Estate
import Glibc
import Hosts
import Operations
import Planning
import Trust

/// `trivet backup sheet`
struct BackupSheetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sheet",
        abstract: "Print the page that brings the estate back when every server and every laptop is gone.",
        discussion: """
            It holds your key: who has the page can read and change everything. Print two, and keep one in another building.
            With --html it is a page for a browser, on which a camera can read the line where qrencode is installed. --check asks for the line as it stands on the paper, and reads the estate with it as on the worst day; restic must be
            installed here.

            EXAMPLES
              trivet backup sheet | lp
              umask 077; trivet backup sheet --html > sheet.html     print it, then remove it
              trivet backup sheet --check
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(help: "Try the line of a printed sheet.") var check = false
    @Flag(help: "Print it as a page for a browser.") var html = false

    func run() async throws {
        let sheet = try RecoverySheet(estate.context())
        guard !check else { return try await sheet.check(RecoveryLine(Terminal.askSecret(RecoverySheet.question))) }
        let line = try await RecoveryLine()
        let text = try await sheet.issue(line)
        print(html ? await Self.page(text, line).text : text)
    }

    static func page(_ text: String, _ line: RecoveryLine) async -> HTML {
        // By its input: others see what a program is called with.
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
