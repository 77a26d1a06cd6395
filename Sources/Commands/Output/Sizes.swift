import Systems

/// Formats used and total bytes, such as `1.5/8.0 GiB`.
enum Sizes {
    static func share(_ memory: Amount?) -> String {
        guard let memory, memory.total > 0 else { return "-" }
        return "\(gibibytes(memory.used))/\(gibibytes(memory.total)) GiB"
    }

    private static func gibibytes(_ bytes: Int) -> String { "\(Double(bytes / 1_048_576 * 10 / 1024) / 10)" }
}
