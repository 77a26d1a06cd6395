package import Estate

extension Stack {
    /// The reason why a deployment leaves a service without tasks.
    package enum Pause: Sendable {
        /// The estate file pauses the stack. A deployment without that setting resumes the service.
        case byFile
        /// The operator, a migration or a rollback has paused the service. No deployment resumes it.
        case byCommand
    }

    /// Returns why a service is paused after a deployment, or nil if it runs.
    package func pause(of service: Service, among running: [Observed.Service]) -> Pause? {
        let deployed = running.first { $0.name == service.name }
        // A skipped job has no Swarm service to read its state from, so derive it from the stack's other services.
        let awaitsMove = beginsPaused && running.allSatisfy(\.isPausedByCommand)
        if deployed?.isPausedByCommand ?? awaitsMove { return .byCommand }
        let awaitsRollback = deployed?.isPaused == true && deployed?.hold?.hasRollback == true
        return (isPausedInFile == true || awaitsRollback) ? .byFile : nil
    }

    /// The services that a deployment creates or updates. A paused stack's jobs wait until it is resumed.
    package var deployedServices: [Service] { isPausedInFile == true ? services.filter { !$0.isJob } : services }
}

extension Stack.Observed.Service {
    fileprivate var isPausedByCommand: Bool { isPaused && isPausedByFile != true }
}
