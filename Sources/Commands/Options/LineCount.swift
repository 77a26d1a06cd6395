import ArgumentParser

/// The value of `--tail`: a number of lines, or `all`.
enum LineCount: ExpressibleByArgument, Equatable {
    case all, last(Int)

    init?(argument: String) {
        if argument == "all" {
            self = .all
        } else {
            guard let count = Int(argument), count >= 0 else { return nil }
            self = .last(count)
        }
    }

    var number: Int? { if case .last(let number) = self { number } else { nil } }
}
