/// Reads the PromQL query of a rule or a watch.
enum QuerySyntax {
    /// Reads a query, and records an error if it cannot be valid.
    static func read(_ cursor: Cursor) -> String? {
        guard let query = cursor.text("a PromQL query in quotes, such as `\"queue_length > 100\"`") else { return nil }
        guard let mistake = PromQL.problem(in: query) else { return query }
        cursor.fault("the query \(mistake)", "correct the query, and try it with `trivet metrics QUERY`")
        return nil
    }
}
