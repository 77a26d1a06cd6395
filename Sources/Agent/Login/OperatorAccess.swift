import Escaping
import Estate
import Systems

/// Signs the links and passes with which an operator opens unpublished routes. Each is tied to one host name.
struct OperatorAccess: Sendable {
    let seal: TokenSigner
    let now: Int

    /// Returns one link for each name of each unpublished stack, to its shortest path.
    func links(in table: RoutingTable) -> [OperatorLink] {
        var seen: Set<[String]> = []
        let closed = table.routes.filter { table.rules.options(of: $0.host).isUnpublished == true }
        return closed.sorted { $0.host < $1.host }.filter { seen.insert([$0.stack, $0.key.name]).inserted }.map {
            route in
            let key = route.key
            let token = seal.write("operator link \(key.name)", ["\(now + OperatorLink.lifetimeSeconds)"])
            let query = Escape.query([("key", token)] + (key.path.isEmpty ? [] : [("to", key.path + "/")]))
            let url = "https://\(key.probedName)\(OperatorLink.path)\(query)"
            return OperatorLink(stack: route.stack, name: key.name, url: url)
        }
    }

    /// Returns a pass, or nil unless the key belongs to this name and has not expired.
    func pass(for name: String, key: String) -> String? {
        // The link to a wildcard route works on each of its names.
        let names = [name, "*." + (name.bytes(after: ".") ?? "")]
        guard names.contains(where: { isValid(key, as: "operator link \($0)") }) else { return nil }
        return seal.write("operator pass \(name)", ["\(now + LoginPass.lifetimeSeconds)"])
    }

    func admits(_ pass: String, to name: String) -> Bool { isValid(pass, as: "operator pass \(name)") }

    private func isValid(_ token: String, as purpose: String) -> Bool {
        seal.read(purpose, token)?.first.flatMap { Int($0) }.map { $0 > now } ?? false
    }
}
