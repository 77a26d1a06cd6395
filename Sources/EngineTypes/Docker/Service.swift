extension Docker {
    package struct Service: Decodable, Sendable, Equatable {
        package struct ContainerSpec: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case image = "Image"
                case mounts = "Mounts"
                case health = "Healthcheck"
                case environment = "Env"
                case hostname = "Hostname"
                case hosts = "Hosts"
            }
            package var image: String?
            package var mounts: [Mount]?
            package var health: HealthCheck?
            package var environment: [String]?
            package var hostname: String?
            /// The extra lines of `/etc/hosts`, each an address and a name.
            package var hosts: [String]?
        }

        package struct HealthCheck: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case timeout = "Timeout"
                case startPeriod = "StartPeriod"
                case test = "Test"
                case interval = "Interval"
                case retries = "Retries"
            }
            /// The health check's timeout, in nanoseconds.
            package var timeout: Int?
            package var startPeriod: Int?
            /// The command after `CMD` or `CMD-SHELL`, or `NONE`. Without it, the image's own check applies.
            package var test: [String]?
            package var interval: Int?
            package var retries: Int?
        }

        package struct Mount: Decodable, Sendable, Equatable {
            package struct VolumeOptions: Decodable, Sendable, Equatable {
                package struct Driver: Decodable, Sendable, Equatable {
                    enum CodingKeys: String, CodingKey { case name = "Name" }
                    package var name: String?
                }
                enum CodingKeys: String, CodingKey { case driver = "DriverConfig" }
                package var driver: Driver?
            }
            enum CodingKeys: String, CodingKey {
                case kind = "Type"
                case source = "Source"
                case target = "Target"
                case isReadOnly = "ReadOnly"
                case volume = "VolumeOptions"
            }
            package var kind: String?
            package var source: String?
            package var target: String?
            package var isReadOnly: Bool?
            package var volume: VolumeOptions?
        }

        package struct TaskTemplate: Decodable, Sendable, Equatable {
            package struct RestartPolicy: Decodable, Sendable, Equatable {
                enum CodingKeys: String, CodingKey {
                    case delay = "Delay"
                    case condition = "Condition"
                }
                /// The restart condition: `none`, `on-failure` or `any`.
                package var condition: String?
                /// The delay between restart attempts, in nanoseconds.
                package var delay: Int?
            }
            enum CodingKeys: String, CodingKey {
                case containerSpec = "ContainerSpec"
                case restart = "RestartPolicy"
                case placement = "Placement"
                case resources = "Resources"
                case networks = "Networks"
            }
            package var containerSpec: ContainerSpec?
            package var restart: RestartPolicy?
            package var placement: Placement?
            package var resources: JSONValue?
            package var networks: [JSONValue]?
        }

        package struct Placement: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case constraints = "Constraints"
                case preferences = "Preferences"
                case mostPerHost = "MaxReplicas"
            }

            package var constraints: [String]?
            package var preferences: [JSONValue]?
            package var mostPerHost: Int?
        }

        package struct Spec: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case name = "Name"
                case labels = "Labels"
                case taskTemplate = "TaskTemplate"
                case update = "UpdateConfig"
                case mode = "Mode"
            }
            package var name: String
            package var labels: [String: String]?
            package var taskTemplate: TaskTemplate?
            package var update: UpdateConfig?
            package var mode: Mode?
        }

        package struct UpdateConfig: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case order = "Order"
                case failureAction = "FailureAction"
                case delay = "Delay"
            }
            /// The update order: `start-first` or `stop-first`.
            package var order: String?
            package var failureAction: String?
            /// The delay between task updates, in nanoseconds.
            package var delay: Int?
        }

        package struct Mode: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey { case replicated = "Replicated" }
            package struct Replicated: Decodable, Sendable, Equatable {
                enum CodingKeys: String, CodingKey { case replicas = "Replicas" }
                package var replicas: Int?
            }
            package var replicated: Replicated?
        }

        package struct UpdateStatus: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case state = "State"
                case message = "Message"
                case startedAt = "StartedAt"
                case completedAt = "CompletedAt"
            }
            package var state: UpdateState?
            package var message: String?
            package var startedAt: String?
            package var completedAt: String?
        }

        package struct Tasks: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case running = "RunningTasks"
                case desired = "DesiredTasks"
            }
            package var running: Int?
            package var desired: Int?
        }

        /// The ports that Swarm has allocated to the service, which may lag behind its spec.
        package struct Endpoint: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey { case ports = "Ports" }
            package var ports: [Docker.Task.Port]?
        }

        enum CodingKeys: String, CodingKey {
            case id = "ID"
            case created = "CreatedAt"
            case updated = "UpdatedAt"
            case spec = "Spec"
            case endpoint = "Endpoint"
            case previousSpec = "PreviousSpec"
            case updateStatus = "UpdateStatus"
            case tasks = "ServiceStatus"
        }
        package var id: String
        package var created: String?
        package var updated: String?
        package var spec: Spec
        package var endpoint: Endpoint?
        /// The spec that a rollback restores.
        package var previousSpec: Spec?
        package var updateStatus: UpdateStatus?
        package var tasks: Tasks?

        package var image: String { spec.taskTemplate?.containerSpec?.image ?? "" }

        package var mounts: [Mount] { spec.taskTemplate?.containerSpec?.mounts ?? [] }

        /// Whether Swarm leaves a task stopped after it exits successfully.
        package var mayEnd: Bool { ["none", "on-failure"].contains(spec.taskTemplate?.restart?.condition) }
    }
}
