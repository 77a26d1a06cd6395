import FoundationEssentials
package import Planning
import Systems

extension HostAccess {
    /// What an agent answers, decoded. Where an answer is lost the next host is asked.
    ///
    /// - Parameter chosen: the hosts that may answer; all when nil.
    package func ask<Value: Decodable & Sendable>(
        _ request: AgentRequest,
        of chosen: [String]? = nil,
        as type: Value.Type,
        within seconds: Double = 10
    ) async throws -> Value {
        var first: Failure?
        for host in chosen ?? reachable {
            let text: String
            do { text = try await agent(request, on: host, within: seconds) } catch let failure as Failure
                where failure.isLostAnswer
            {
                first = first ?? failure
                continue
            }
            do { return try StatusCoding.read(type, from: Data(text.utf8)) } catch {
                let what = "the agent has another version"
                throw Failure(.failed, what, host: host, words: "\(error)", next: "trivet apply")
            }
        }
        throw first ?? Failure(.unreachable, "no host of the estate can be reached", next: "trivet status")
    }
}
