import FoundationEssentials
import Glibc
import Hosts
import Planning

/// Finds, starts and kills the lab's processes on this machine.
enum Processes {
    /// Returns the PID of a lab host's init process, or nil if the host is off.
    ///
    /// It searches the host's network namespace and the children of its systemd-nspawn process. Only the latter works
    /// if the lab was started in another mount namespace.
    static func initProcess(of host: LabHost) async throws -> Int32? {
        let listed = try await Shell.run(Command("ip", ["netns", "pids", host.machine]))
        let pids = listed.lines.compactMap { Int32($0) } + managers(of: host).flatMap(children)
        return pids.first { pid in
            let status = (try? String(contentsOfFile: "/proc/\(pid)/status", encoding: .utf8)) ?? ""
            return isInit(status)
        }
    }

    /// Whether `/proc/PID/status` describes PID 1 of a namespace directly below ours. This excludes the Docker
    /// containers inside a lab host, which are one level deeper.
    static func isInit(_ status: String) -> Bool {
        let line = status.split(separator: "\n").first { $0.hasPrefix("NSpid:") }
        let numbers = line?.split(whereSeparator: \.isWhitespace).dropFirst() ?? []
        return numbers.count == 2 && numbers.last == "1"
    }

    /// Returns the PIDs of a host's systemd-nspawn processes, excluding zombies.
    static func managers(of host: LabHost) -> [Int32] {
        running { $0.first?.hasSuffix("systemd-nspawn") == true && $0.contains("--machine=\(host.machine)") }
    }

    /// Returns the PIDs of the processes whose command line satisfies `fits`.
    static func running(_ fits: ([Substring]) -> Bool) -> [Int32] {
        let entries = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
        return entries.compactMap { Int32($0) }.filter { pid in
            guard let data = FileManager.default.contents(atPath: "/proc/\(pid)/cmdline") else { return false }
            return fits(String(decoding: data, as: UTF8.self).split(separator: "\0"))
        }
    }

    private static func children(of pid: Int32) -> [Int32] {
        let text = FileManager.default.contents(atPath: "/proc/\(pid)/task/\(pid)/children") ?? Data()
        return String(decoding: text, as: UTF8.self).split(separator: " ").compactMap { Int32($0) }
    }

    /// Starts a background process that outlives this one, with its output redirected to `log`.
    static func detach(_ words: [String], log: String, environment: [String: String] = [:]) async throws {
        let script = #"log=$1; shift; exec "$@" > "$log" 2>&1 < /dev/null"#
        try await Shell.check(
            Command("setsid", ["--fork", "sh", "-c", script, "sh", log] + words, environment: environment)
        )
    }

    /// Whether a process still has any threads. A zombie does not count.
    static func hasThreads(_ pid: Int32) -> Bool {
        let threads = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/task")) ?? []
        let status = (try? String(contentsOfFile: "/proc/\(pid)/status", encoding: .utf8)) ?? ""
        return threads.count > 1 || (threads.count == 1 && !status.contains("(zombie)"))
    }

    static func end(_ pid: Int32) { kill(pid, SIGKILL) }

    /// Returns the number of seconds for which a process has been running.
    static func age(of pid: Int32) async throws -> Int? {
        let result = try await Shell.run(Command("ps", ["-o", "etimes=", "-p", String(pid)]))
        return result.lines.first.flatMap { Int($0.filter(\.isNumber)) }
    }
}
