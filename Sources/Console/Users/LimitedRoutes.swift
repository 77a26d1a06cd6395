/// The console's routes that a user who is limited to some stacks may open. All others are refused.
///
/// Their pages have only the data that the agent gives to that user, so this list protects no secret. It leaves out the
/// pages that would be empty or misleading.
enum LimitedRoutes {
    static let all: Set<String> = [
        "GET /trivet.css", "GET /trivet.js", "GET /favicon.ico", "GET /join", "POST /join", "POST /enter",
        "POST /leave", "GET /", "GET /alerts", "GET /events", "GET /services", "GET /services/{name}", "GET /jobs",
        "GET /jobs/{name}", "GET /updates", "GET /routes", "GET /logs", "GET /log", "GET /live", "GET /data",
        "GET /stacks", "GET /stacks/{name}", "GET /find", "GET /do/{action}", "POST /do/{action}", "GET /done/{number}",
    ]
}

extension Visitor {
    /// Whether the user's limit, if any, lets them open the page with this path.
    func mayOpen(_ path: String) -> Bool { stacks == nil || LimitedRoutes.all.contains("GET \(path)") }
}
