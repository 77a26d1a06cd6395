import ArgumentParser

/// The value of the `--format` option.
enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json
}
