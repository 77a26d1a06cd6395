package import Planning

extension Repository: HostResource {
    package func observe() async throws -> Observed {
        Observed(source: HostFile.text(path), hasKey: HostFile.exists(keyPath))
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        if !HostFile.exists(keyPath) {
            let temporary = "\(keyPath).trivet-new"
            let fetched = try await Shell.run(
                Command("/usr/lib/apt/apt-helper", ["download-file", key, temporary], timeout: 120)
            )
            guard fetched.succeeded else {
                throw unreachable("downloading the repository's signing key failed", fetched)
            }
            try await Shell.check(Command("chmod", ["644", temporary]))
            try await Shell.check(Command("mv", [temporary, keyPath]))
        }
        try HostFile.write(path, Array(text.utf8))
        // Update only this repository's package lists. The others may be outdated on purpose.
        let only = [
            "-o", "Dir::Etc::sourcelist=\(path)", "-o", "Dir::Etc::sourceparts=-", "-o", "APT::Get::List-Cleanup=0",
        ]
        let read = try await Shell.run(Apt.command("apt-get", ["update", "-q"] + only))
        guard read.succeeded else { throw unreachable("downloading the repository's package lists failed", read) }
    }

    private func unreachable(_ what: String, _ result: CommandResult) -> Failure {
        Failure(
            .refused,
            "\(address): \(what)",
            words: Failure.tail(result.errors.isEmpty ? result.output : result.errors, lines: 6),
            next: "check that the host can reach \(address), then run `trivet apply` again"
        )
    }
}
