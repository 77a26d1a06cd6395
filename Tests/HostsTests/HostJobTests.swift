import Glibc
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@Suite struct `A job on a host` {
    private struct Counting: HostJob {
        enum Fault: Error, Codable, Equatable { case tooLong(Int) }

        static let name = "counting"
        var password = "hunter2"
        var limit = 100

        func run(in job: HostJobContext<Int>) async throws -> Int {
            var total = 0
            while let bytes = try await job.read() {
                job.report(bytes.count)
                total += bytes.count
            }
            guard total <= limit else { throw Fault.tooLong(total) }
            return total
        }
    }

    private let lost = Failure(.unreachable, "it was lost")
    private let data: [UInt8] = HostJobInput.frame([0x30, 0x0a, 0xff]) + HostJobInput.frame([0])

    /// Serves a job whose request is followed by these bytes, and returns its events and its reply.
    private func serve(_ job: Counting, then bytes: [UInt8]) async throws -> (events: [Int], reply: Int) {
        let scratch = try ScratchDirectory()
        let request: [UInt8] = Array((try job.command().input ?? "").utf8.dropLast(HostJobInput.end.count))
        try HostFile.write(scratch["input"], request + bytes, owner: nil, group: nil)
        let descriptor = unsafe open(scratch["input"], O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        let output = HostJobOutput<Counting>()
        let events = Mutex<[Int]>([])
        _ = await HostJobProcess.serve(Counting.self, from: HostJobInput(descriptor: descriptor), agent: nil) { line in
            if let event = output.read(line) { events.withLock { $0.append(event) } }
            return true
        }
        let reply = try output.reply(from: "kestrel", ifLost: lost)
        return (events.withLock { $0 }, reply)
    }

    @Test func `gets its data in pieces, and sends its events and its reply`() async throws {
        let result = try await serve(Counting(), then: data + HostJobInput.end)
        #expect(result.events == [3, 1])
        #expect(result.reply == 4)
    }

    @Test func `keeps its request out of the arguments`() throws {
        let command = try Counting().command(program: "trivet")
        #expect(command.description == "trivet host-job counting")
        #expect(command.input?.contains("hunter2") == true)
    }

    @Test func `throws its fault with its type`() async {
        await #expect(throws: Counting.Fault.tooLong(4)) {
            _ = try await serve(Counting(limit: 3), then: data + HostJobInput.end)
        }
    }

    @Test(arguments: 0..<10)
    func `fails wherever its input is cut off`(length: Int) async {
        let part: [UInt8] = Array((data + HostJobInput.end).prefix(length))
        let failure = await #expect(throws: Failure.self) { _ = try await serve(Counting(), then: part) }
        #expect(failure?.words == "the transfer to the host was cut off")
        #expect(failure?.host == "kestrel")
    }

    @Test func `counts as lost if its output ends without a result`() {
        let output = HostJobOutput<Counting>()
        #expect(output.read(HostJobMessage<Counting>.event(7).line) == 7)
        #expect(output.read("Connection reset") == nil)
        #expect(throws: Failure(.unreachable, "it was lost", host: "kestrel", words: "Connection reset")) {
            _ = try output.reply(from: "kestrel", ifLost: lost)
        }
    }

    @Test func `has its attended work cancelled when the caller leaves`() async {
        let job = HostJobContext<Int>(isAbandoned: { true })
        await #expect(throws: HostJobInput.CutOff.self) {
            try await job.whileAttended { try await Task.sleep(for: .seconds(3600)) }
        }
    }
}

@Suite struct `A pipe between two tasks` {
    private let broken = Failure(.failed, "it broke")

    @Test func `passes more pieces than it holds through a program, in order`() async throws {
        let sent: [UInt8] = Array(0..<100)
        let received: [UInt8] = try await BytePipe.connect { pipe in
            for byte in sent { try await pipe.write([byte]) }
        } to: { pipe in
            var all: [UInt8] = []
            let status = try await Shell.filter(
                through: Command("cat"),
                pieces: { try await pipe.read() },
                onError: { _ in },
                onBytes: { all += $0 }
            )
            let afterEnd = try await pipe.read()
            #expect(status == 0 && afterEnd == nil)
            return all
        }
        #expect(received == sent)
    }

    @Test func `throws the error of a writer instead of ending`() async {
        await #expect(throws: broken) {
            try await BytePipe.connect { [broken] pipe in
                try await pipe.write([1])
                throw broken
            } to: { pipe in
                while try await pipe.read() != nil {}
            }
        }
    }

    @Test func `stops the writer when the reader fails`() async {
        await #expect(throws: broken) {
            try await BytePipe.connect { pipe in
                while true { try await pipe.write([1]) }
            } to: { (_: BytePipe) async throws -> Void in
                throw broken
            }
        }
    }
}
