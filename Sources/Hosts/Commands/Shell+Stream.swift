package import Planning
import Subprocess
import SystemPackage

/// Runs commands whose input or output is too large for memory. A read inside a write forms a pipeline. Neither has a
/// timeout, and neither starts a command in a cancelled task.
extension Shell {
    /// The standard input of a running command.
    package struct Input: Sendable {
        fileprivate let writer: StandardInputWriter

        /// Throws if the command has exited. Let that error end the body of ``Shell/write``.
        package func write(_ bytes: [UInt8]) async throws {
            guard (try? await writer.write(bytes)) == bytes.count else { throw ClosedInput() }
        }

        package func write(_ text: String) async throws { try await write(Array(text.utf8)) }
    }

    private struct ClosedInput: Error {}

    /// Runs a command, and passes its output to `onBytes`. If that throws, the command is interrupted.
    ///
    /// - Returns: the exit status, or 128 + n after signal n.
    package static func read(
        from command: Command,
        onError: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 {
        try Task.checkCancellation()
        let environment = environment(of: command)
        let result = try await Subprocess.run(
            await executable(of: command, in: environment),
            arguments: Arguments(command.arguments),
            environment: environment,
            platformOptions: interrupting,
            input: .none,
            output: .sequence,
            error: .sequence
        ) { process -> Void in
            async let errors: Void = passLines(of: process.standardError, to: onError)
            for try await buffer in process.standardOutput { try await onBytes(bytes(of: buffer)) }
            try await errors
        }
        // Cancellation ends the output early, and the command may still exit with 0.
        try Task.checkCancellation()
        return status(of: result.terminationStatus)
    }

    /// Runs a command while `body` writes its input.
    ///
    /// - Parameter killsOnError: whether the command is killed if `body` throws. Otherwise it sees the end of its input,
    ///   so it must be able to recognise an incomplete one.
    /// - Returns: the exit status, or 128 + n after signal n.
    package static func write(
        to command: Command,
        killsOnError: Bool = false,
        onOutput: @escaping @Sendable (String) -> Void,
        onError: @escaping @Sendable (String) -> Void,
        _ body: (Input) async throws -> Void
    ) async throws -> Int32 {
        try Task.checkCancellation()
        ignoreBrokenPipes
        let environment = environment(of: command)
        let result = try await Subprocess.run(
            await executable(of: command, in: environment),
            arguments: Arguments(command.arguments),
            environment: environment,
            platformOptions: interrupting,
            input: .inputWriter,
            output: .sequence,
            error: .sequence
        ) { process -> Result<Void, any Error> in
            async let output: Void = passLines(of: process.standardOutput, to: onOutput)
            async let errors: Void = passLines(of: process.standardError, to: onError)
            let writing = await Result.of { try await body(Input(writer: process.standardInputWriter)) }
            if killsOnError, case .failure(let error) = writing, Task.isCancelled || !(error is ClosedInput) {
                try? process.send(signal: .kill)
            }
            try? await process.standardInputWriter.finish()
            _ = try await (output, errors)
            return writing
        }
        try Task.checkCancellation()
        let status = status(of: result.terminationStatus)
        do {
            try result.closureResult.get()
        } catch is ClosedInput {
            // A failed command explains itself better than the broken pipe does.
            if status == 0 { throw Failure(.failed, "\(command.title) ended before it had read all of its input") }
        }
        return status
    }

    /// Runs a command while `pieces` supplies its input, and passes its output to `onBytes`. The command need not read
    /// all of its input.
    ///
    /// - Parameter pieces: returns the next bytes, or nil at the end. Its error is thrown once the command has ended.
    /// - Returns: the exit status, or 128 + n after signal n.
    package static func filter(
        through command: Command,
        pieces: @escaping @Sendable () async throws -> [UInt8]?,
        onError: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 {
        try Task.checkCancellation()
        ignoreBrokenPipes
        let environment = environment(of: command)
        let result = try await Subprocess.run(
            await executable(of: command, in: environment),
            arguments: Arguments(command.arguments),
            environment: environment,
            platformOptions: interrupting,
            input: .inputWriter,
            output: .sequence,
            error: .sequence
        ) { process -> (any Error)? in
            async let errors: Void = passLines(of: process.standardError, to: onError)
            async let inputError: (any Error)? = pass(pieces, to: process.standardInputWriter)
            for try await buffer in process.standardOutput { try await onBytes(bytes(of: buffer)) }
            try await errors
            return await inputError
        }
        try Task.checkCancellation()
        if let error = result.closureResult { throw error }
        return status(of: result.terminationStatus)
    }

    /// Returns the error of `pieces`. A failed write means that the command has exited, which its status explains.
    private static func pass(_ pieces: @Sendable () async throws -> [UInt8]?, to writer: StandardInputWriter) async
        -> (any Error)?
    {
        var failure: (any Error)?
        do {
            while let piece = try await pieces(), (try? await writer.write(piece)) == piece.count {}
        } catch {
            failure = error
        }
        try? await writer.finish()
        return failure
    }

    /// Ends a command with SIGINT, on which restic removes its lock.
    private static var interrupting: PlatformOptions {
        var options = PlatformOptions()
        options.teardownSequence = [.send(signal: .interrupt, allowedDurationToNextStep: .seconds(5))]
        return options
    }

    private static func bytes(of buffer: SubprocessOutputSequence.Element) -> [UInt8] {
        unsafe buffer.withUnsafeBytes { unsafe Array($0) }
    }

    private static func passLines(of source: SubprocessOutputSequence, to onLine: @Sendable (String) -> Void)
        async throws
    {
        var splitter = LineSplitter()
        for try await buffer in source { splitter.lines(in: bytes(of: buffer)).forEach(onLine) }
        splitter.rest.map(onLine)
    }
}
