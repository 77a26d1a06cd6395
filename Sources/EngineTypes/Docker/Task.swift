extension Docker {
    package struct Task: Decodable, Sendable, Equatable {
        package struct Port: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case target = "TargetPort"
                case published = "PublishedPort"
                case mode = "PublishMode"
                case transport = "Protocol"
            }
            package var target: Int?
            package var published: Int?
            package var mode: String?
            /// The protocol: `tcp`, `udp` or `sctp`.
            package var transport: String?
        }

        struct Spec: Decodable, Sendable, Equatable {
            struct Container: Decodable, Sendable, Equatable {
                enum CodingKeys: String, CodingKey { case image = "Image" }
                var image: String?
            }

            enum CodingKeys: String, CodingKey { case container = "ContainerSpec" }
            var container: Container?
        }

        package struct PortStatus: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey { case ports = "Ports" }
            package var ports: [Port]?
        }

        package struct ContainerStatus: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case id = "ContainerID"
                case exitCode = "ExitCode"
            }
            package var id: String?
            package var exitCode: Int?
        }

        package struct Status: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case timestamp = "Timestamp"
                case state = "State"
                case message = "Message"
                case error = "Err"
                case container = "ContainerStatus"
                case portStatus = "PortStatus"
            }
            package var timestamp: String?
            package var state: TaskState?
            package var message: String?
            package var error: String?
            package var container: ContainerStatus?
            package var portStatus: PortStatus?
        }

        enum CodingKeys: String, CodingKey {
            case id = "ID"
            case service = "ServiceID"
            case node = "NodeID"
            case created = "CreatedAt"
            case slot = "Slot"
            case spec = "Spec"
            case desiredState = "DesiredState"
            case status = "Status"
        }
        package var id: String
        package var service: String?
        package var node: String?
        package var created: String?
        package var slot: Int?
        var spec: Spec?
        package var desiredState: TaskState?
        package var status: Status?

        package var image: String? { spec?.container?.image }

        package var isServing: Bool { status?.state == .running && desiredState == .running }

        package var isComplete: Bool { status?.state == .complete }

        /// Docker's error if it could not start the container, whose program has then not run.
        private var startError: String? {
            guard status?.state == .failed || status?.state == .rejected, let error = status?.error else { return nil }
            // Docker removes a host's network with its last container, and can do so just as the next one needs it.
            let isOfNetwork: Bool = error.contains("error while removing network")
            return error.hasPrefix("starting container failed") || isOfNetwork ? error : nil
        }

        /// Whether the container could not be started for a reason other than a missing or unusable program.
        package var isFalseStart: Bool {
            let programFaults = [126, 127]
            return startError != nil && !programFaults.contains(status?.container?.exitCode ?? 0)
        }

        /// The reason why the task failed, or nil if it has succeeded or may still succeed.
        package var terminalFailure: String? {
            guard !isComplete else { return nil }
            // Docker makes up an exit code for such a task, which hides the cause.
            if let startError { return startError }
            if let code = status?.container?.exitCode, code > 0, status?.state == .failed {
                return "exit code \(code)"
            }
            if cause == .containerGone { return "its host or Docker was restarted" }
            if status?.state == .failed || status?.state == .rejected { return status?.error ?? "it failed" }
            return [.shutdown, .remove].contains(desiredState) ? "it was stopped, or its host was lost" : nil
        }
    }
}

extension [Docker.Task] {
    /// The newest task of each replica.
    package var newest: [Docker.Task] {
        Dictionary(grouping: self) { "\($0.service ?? "") \($0.slot.map(String.init) ?? $0.node ?? "")" }
            .values.compactMap { $0.max { $0.created ?? "" < $1.created ?? "" } }.sorted { $0.id < $1.id }
    }
}

extension Docker.Task {
    /// The task errors that Trivet distinguishes. Docker reports them only as text, which is parsed nowhere else.
    package enum Cause: String, CaseIterable, Sendable {
        case unhealthy
        case containerGone = "No such container"
        case constraintNoLongerMet = "no longer meets"
        case missingPlugin = "missing plugin"
        case addressOutsideSubnet = "no configured subnet"

        package init?(error: String) {
            guard let cause = Self.allCases.first(where: { $0.matches(error) }) else { return nil }
            self = cause
        }

        private func matches(_ error: String) -> Bool {
            self == .containerGone ? error.hasPrefix(rawValue) : error.contains(rawValue)
        }
    }

    /// The task's error for an operator. Swarm's own words for a host that has just started sound like a fault.
    package var explainedError: String? { cause == .missingPlugin ? Self.awaitsDriver : status?.error }

    package static let awaitsDriver =
        "no host has announced its volume or log driver yet, which takes up to 20 s after a start"

    package var cause: Cause? { status?.error.flatMap(Cause.init(error:)) }
}
