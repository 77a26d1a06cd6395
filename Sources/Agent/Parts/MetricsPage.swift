import Escaping

/// Builds a page in the Prometheus text format.
struct MetricsPage {
    private(set) var text = ""
    private var name = ""

    mutating func family(_ name: String, _ type: String, _ help: String) {
        self.name = name
        text += "# HELP \(name) \(help)\n# TYPE \(name) \(type)\n"
    }

    /// Appends complete metric families that another program has formatted.
    mutating func add(_ page: String) { text += page }

    mutating func sample(_ labels: [(String, String)], _ value: Int) {
        let inside = labels.map { "\($0.0)=\(Quote.prometheusLabel($0.1))" }.joined(separator: ",")
        text += inside.isEmpty ? "\(name) \(value)\n" : "\(name){\(inside)} \(value)\n"
    }
}
