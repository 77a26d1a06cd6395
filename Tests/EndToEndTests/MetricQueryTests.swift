import FoundationEssentials
import Hosts
import Planning
import Testing

extension EndToEnd.Operating {
    @Test func `a query is printed on the command line and plotted in the console`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.trivet("metrics", #"up{job="node"} + 41"#).expect(0).says("VALUE", #"job="node""#, "42")
        try await lab.trivet("metrics", "up", "--since", "1h").expect(0).says("LAST SEEN")
        try await lab.trivet("metrics", "up > 5").expect(0).says("returned no series")
        try await lab.trivet("metrics", "sum(up").expect(2).says("1:7", "unclosed left parenthesis")
        _ = try await lab.during("console", "--port", "9790") { running in
            try await running.waits(for: "/enter#")
            let link = running.words.split(separator: "\n").last { $0.hasPrefix("open ") }
            let code = try #require(link?.split(separator: "#").last)
            let script = """
                at=http://127.0.0.1:9790
                cookie=$(curl -sSi -m 20 -H "Origin: $at" -d "code=$0" $at/enter | grep -o 'trivet=[^;]*')
                curl -sS -m 20 --retry 3 -b "$cookie" "$at/graphs?query=up+%2B+41+%3E+50&since=1h"
                """
            let page = try await Shell.run(Command("sh", ["-c", script, String(code)]))
            page.expect(0).says(#"class="threshold""#, "<b>42 now</b>")
            try await running.send("TERM")
        }
    }
}
