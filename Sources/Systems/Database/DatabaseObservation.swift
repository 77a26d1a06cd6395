import Escaping
import Estate
import FoundationEssentials
package import Planning

/// Queries the state of a host's MariaDB and parses the output.
package enum DatabaseObservation {
    package static let contents = DatabaseCommands.call("list_contents", UnfinishedSwap.listing, timeout: 30)
    /// Prints the tables that Galera does not replicate, one per line.
    package static let alone = DatabaseCommands.call("list_unreplicated", timeout: 30)

    static func member(on host: String, of hosts: any HostAccess) async throws -> HostDatabase {
        let answer = try await hosts.agent(AgentRequest("GET", "", to: .database), on: host, within: 630)
        var member = try JSONDecoder().decode(HostDatabase.self, from: Data(answer.utf8))
        // A single probe cannot show progress, so take the idle time from the agent if it is running already.
        if member.hasWork, let watched = try? await hosts.ask(DatabaseAPI.member, of: [host], within: 5),
            watched.unit == member.unit
        {
            member.idleSeconds = watched.idleSeconds
        }
        return member
    }

    /// Parses the list of databases and accounts. Returns nil if the server did not respond.
    package static func contents(_ result: CommandResult) -> DatabaseContents? {
        guard result.succeeded else { return nil }
        var contents = DatabaseContents()
        var isWhole = false
        for line in result.output.split(whereSeparator: \.isNewline) {
            let words = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            switch words[0] {
            case "done": isWhole = true
            case "database" where words.count > 1: contents.databases.append(words[1])
            case "account" where words.count > 6: contents.accounts.append(account(words))
            case "grant" where words.count > 1: add(words[1], to: &contents)
            case _ where line.hasPrefix("["):
                guard let swap = try? UnfinishedSwap(line: String(line)) else { return nil }
                contents.swaps.append(swap)
            default: continue
            }
        }
        return isWhole ? contents : nil
    }

    private static func account(_ words: [String]) -> DatabaseContents.Account {
        DatabaseContents.Account(
            name: words[1],
            place: words[2],
            plugin: words[3],
            hash: Secret(words[4]),
            wantsCertificate: words[5] == DatabaseNames.loginSubject,
            isLocked: ["1", "true"].contains(words[6]),
            grants: []
        )
    }

    /// Adds a line of `SHOW GRANTS`, such as ``GRANT SELECT ON `forum`.* TO `reader`@`%` …``, to its account.
    private static func add(_ grant: String, to contents: inout DatabaseContents) {
        // Proxy grants are skipped, because they are not privileges on data.
        guard grant.hasPrefix("GRANT "), !grant.hasPrefix("GRANT PROXY "), let cut = grant.ranges(of: " TO `").last
        else { return }
        let names = grant[cut.upperBound...].splitBytes(at: "`", keepingEmpty: true)
        guard names.count > 2,
            let index = contents.accounts.firstIndex(where: { $0.name == names[0] && $0.place == names[2] })
        else { return }
        let right = DatabaseContents.ordered(String(grant[grant.index(grant.startIndex, offsetBy: 6)..<cut.lowerBound]))
        // A privilege with the grant option counts as a different privilege.
        let isHandedOn = grant.hasSuffix("WITH GRANT OPTION")
        contents.accounts[index].grants.append(isHandedOn ? "\(right) WITH GRANT OPTION" : right)
    }
}

extension DatabaseContents {
    /// Sorts the privileges of a grant for comparison, because the server prints them in its own order.
    static func ordered(_ right: String) -> String {
        guard let cut = right.firstRange(of: " ON ") else { return right }
        let privileges = right[..<cut.lowerBound].split(separator: ",").map { word in
            String(word.drop { $0 == " " })
        }
        return privileges.sorted().joined(separator: ", ") + right[cut.lowerBound...]
    }
}
