import FoundationEssentials
import Hosts
import Planning
import Synchronization

@testable import DataStores
@testable import Operations

/// Runs the job of a load in this process, in place of `ssh`.
struct LoadingHere: Programs {
    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32 {
        let read: @Sendable () async throws -> [UInt8]? = {
            guard let frame = await pieces() else { throw HostJobInput.CutOff() }
            return frame == HostJobInput.end ? nil : Array(frame.drop { $0 != 10 }.dropFirst())
        }
        let request = try await read() ?? []
        let job = try JSONDecoder().decode(MariaDBLoad.self, from: Data(request))
        do {
            let reply = try await job.run(in: HostJobContext<MariaDBLoad.Event>(read: read))
            await onLine(HostJobMessage<MariaDBLoad>.finished(reply).line)
            return 0
        } catch let fault as MariaDBLoad.Fault {
            await onLine(HostJobMessage<MariaDBLoad>.faulted(fault).line)
            return 1
        }
    }

    func run(_ command: Command) async throws -> CommandResult { throw CancellationError() }

    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32 {
        throw CancellationError()
    }

    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 { throw CancellationError() }
}

extension MariaDBLoad {
    /// Runs one action with this SQL as its input, and returns the reason for its failure.
    func fault(of action: Action, sql: String = "", isCutOff: Bool = false) async throws -> Fault.Reason? {
        var job = self
        job.action = action
        let unread = Mutex<[UInt8]?>(Array(sql.utf8))
        let read: @Sendable () async throws -> [UInt8]? = {
            if let bytes = unread.withLock({ $0.take() }) { return bytes }
            if isCutOff { throw HostJobInput.CutOff() }
            return nil
        }
        do {
            _ = try await job.run(in: HostJobContext<Event>(read: read))
            return nil
        } catch let fault as Fault {
            return fault.reason
        }
    }
}
