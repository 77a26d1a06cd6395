import FoundationEssentials
import Hosts
import Planning
import Testing

extension TestLab {
    /// Runs a test that breaks something, and fixes everything after it, however it ended.
    func restoring(_ body: () async throws -> Void) async throws {
        do { try await body() } catch {
            // The first error is the one that tells; recovering is for the next test.
            do { try await restore() } catch { Issue.record("recovering the estate failed too: \(error)") }
            throw error
        }
        try await restore()
    }

    private func restore() async throws {
        do { try await repair() } catch {
            await Labs.shared.spoil()
            throw error
        }
    }

    /// All hosts up, all cables in, the estate's files as they were, applied, and all is well.
    private func repair() async throws {
        try await lab("start", "--all")
        try await lab("heal", "--all")
        try await Shell.check(Command("cp", ["-a", "\(kept)/.", directory]))
        var said = ""
        try await eventually("apply fixes the estate", within: .seconds(120), every: .seconds(1)) {
            let result = try await trivet("apply", "--yes", timeout: 200)
            said = result.words
            return result.succeeded
        } orSaying: {
            said
        }
        try await becomesWell(within: .seconds(90))
        if name == Labs.three { try await warmBlog() }
    }

    /// Requests the front page from each container of the blog. A new container compiles WordPress during its first
    /// request, which takes a busy machine longer than ``ask(_:path:edge:)`` waits.
    private func warmBlog() async throws {
        let script = """
            for container in $(docker ps --quiet --filter name=blog_web); do
                nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' "$container")" \\
                    curl --silent --fail --max-time 60 --output /dev/null \\
                    -H 'Host: blog.weather.example' -H 'X-Forwarded-Proto: https' http://127.0.0.1/ || exit 1
            done
            """
        for host in names {
            try await eventually("the blog on \(host) serves its front page", within: .seconds(90)) {
                try await on(host, script).succeeded
            }
        }
    }

    /// On failure it says what `trivet status` does.
    func becomesWell(within limit: Duration, every pause: Duration = .milliseconds(300)) async throws {
        try await eventually("all is well", within: limit, every: pause) {
            try await isWell()
        } orSaying: {
            (try? await trivet("status", timeout: 30).words) ?? ""
        }
    }
}

/// The same with more words when it fails.
func eventually(
    _ what: String,
    within limit: Duration,
    every pause: Duration = .milliseconds(300),
    _ condition: () async throws -> Bool,
    orSaying words: () async -> String
) async throws {
    do { try await eventually(what, within: limit, every: pause, condition) } catch {
        throw NotInTime(description: "\(error)\n\(await words().suffix(4000))")
    }
}
