package import Planning
import Subprocess
import SystemPackage

extension Shell {
    /// Runs a command on this process's standard streams, without a timeout, and returns its exit status.
    package static func attach(_ command: Command) async throws -> Int32 {
        let checked = ProcessReplacement.writesFile ? ProcessReplacement.reportingWriteErrors(command) : command
        return try await attach(checked, input: .standardInput, output: .standardOutput)
    }

    /// Runs a command with a socket as its standard input and output, and closes the socket afterwards.
    package static func attach(_ command: Command, toSocket socket: Int32) async throws -> Int32 {
        let descriptor = FileDescriptor(rawValue: socket)
        defer { try? descriptor.close() }
        return try await attach(command, input: descriptor, output: descriptor)
    }

    private static func attach(_ command: Command, input: FileDescriptor, output: FileDescriptor) async throws -> Int32
    {
        var options = PlatformOptions()
        options.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(2))]
        let result = try await Subprocess.run(
            await executable(of: command),
            arguments: Arguments(command.arguments),
            environment: environment(of: command),
            platformOptions: options,
            input: FileDescriptorInput.fileDescriptor(input, closeAfterSpawningProcess: false),
            output: FileDescriptorOutput.fileDescriptor(output, closeAfterSpawningProcess: false),
            error: FileDescriptorOutput.currentStandardError
        )
        return status(of: result.terminationStatus)
    }
}
