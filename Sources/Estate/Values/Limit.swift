/// The limits on the size of one stack's files, or of the estate file. A test compares them with
/// docs/reference/compose.md, "Limits".
package enum Limit: Sendable, CaseIterable {
    case fileBytes, yamlBytes, depth, keyBytes, keys, values, bytes, attachedBytes, composeFiles, paths, pathBytes,
        services, jobs, ports, faults,
        additions

    package var maximum: Int {
        switch self {
        case .fileBytes: 2 << 20
        case .yamlBytes: 1 << 20
        case .bytes: 4 << 20
        case .attachedBytes: 16 << 20
        case .depth, .jobs: 100
        case .composeFiles: 500
        case .keyBytes, .paths, .pathBytes, .services, .faults, .additions: 1000
        case .keys, .ports: 10_000
        case .values: 100_000
        }
    }

    /// The maximum formatted for display, such as `16 MiB`.
    package var amount: String { maximum < 1 << 20 ? "\(maximum)" : "\(maximum >> 20) MiB" }

    package var problem: String {
        switch self {
        case .fileBytes, .yamlBytes: "the file is larger than \(amount)"
        case .depth: "the file is nested more than \(amount) levels deep"
        case .keyBytes: "this key and its parent keys are longer than \(amount) bytes together"
        case .keys: "the mapping has more than \(amount) keys"
        case .values: "there are more than \(amount) keys and values once aliases and env files are expanded"
        case .bytes: "the text is larger than \(amount) once aliases, variables and env files are expanded"
        case .attachedBytes: "the configs, secrets and mounted files are larger than \(amount) together"
        case .pathBytes: "a path is longer than \(amount) bytes"
        case .composeFiles: "the stack is made of more than \(amount) Compose files"
        case .paths: "the stack names more than \(amount) files and directories"
        case .services: "the stack has more than \(amount) services"
        case .jobs: "the stack has more than \(amount) jobs"
        case .ports: "the stack has more than \(amount) ports"
        case .additions: "the source needs more than \(amount) variables, routes or files from a template"
        case .faults: "there are more than \(amount) errors, so the rest was not read"
        }
    }

    package var remedy: String {
        switch self {
        case .fileBytes, .attachedBytes, .paths: "mount a directory instead, which becomes a volume"
        case .yamlBytes, .faults, .additions: "check that this is the right file"
        case .depth: "use fewer levels of nesting"
        case .keyBytes, .pathBytes: "use shorter names"
        case .values, .bytes:
            "look for an alias (`*name`) or a variable that is repeated many times, or split the stack"
        case .composeFiles: "use fewer `include` and `extends`"
        case .keys, .services, .jobs: "split it into smaller ones"
        case .ports: "publish fewer ports, or use `network_mode: host`"
        }
    }
}
