import AsyncHTTPClient
import Engines
import FoundationEssentials
import Logging
import NIOCore
import RouterProtocol
import Systems

/// A client for the control socket of this host's database router. See docs/internals/database.md.
struct RouterClient: Sendable {
    struct Failure: Error, CustomStringConvertible {
        var description: String
    }

    var http: any HTTPTransport = HTTPClient.shared
    let socket: String

    /// The connection to the router. Its timeout is shorter than the time for which peers wait for this agent.
    private var wire: Wire { Wire(http: http, socket: socket, deadline: .seconds(1)) }

    /// Lists the router's client sessions.
    func sessions() async throws -> [DatabaseSession] {
        do {
            let answer = try await wire.send(.get, "/v1/sessions")
            guard answer.status == 200 else {
                throw Failure(description: "the database router returned an error: \(answer.text)")
            }
            return try JSONDecoder().decode([DatabaseSession].self, from: Data(answer.body))
        } catch Wire.Failure.timedOut {
            throw Failure(
                description: "the database router does not respond; see `systemctl status trivet-router` on that host"
            )
        } catch Wire.Failure.unreachable(let words) {
            throw Failure(
                description:
                    "the database router cannot be reached: \(words); see `systemctl status trivet-router` on that host"
            )
        }
    }

    /// Returns the router's metrics in Prometheus text format, or nil if it does not respond.
    func metrics() async -> String? {
        guard let answer = try? await wire.send(.get, "/metrics"), answer.status == 200 else { return nil }
        return answer.text
    }

    /// Streams the database router's reports of which member it writes to, starting with the current one. Returns when
    /// the router exits.
    func follow(heard: (RouterReport) async -> Void) async throws {
        let response = try await wire.open("/v1/writer?follow")
        guard response.status == 200 else { return }
        try await response.body.forEachLine { line in
            if let report = try? JSONDecoder().decode(RouterReport.self, from: Data(line)) { await heard(report) }
        }
    }

    /// Notifies the database router of the member that should receive writes. Errors are only logged, because the
    /// router's next report shows whether the assignment arrived.
    func tell(_ assignment: WriterAssignment) async {
        guard let body = try? JSONEncoder().encode(assignment) else { return }
        await Logger.agent.attempt("sending the writer assignment to the router") {
            try await wire.send(.put, "/v1/writer", body: Array(body))
        }
    }

    /// Makes the router run a health check on all database members now.
    func probeMembers() async {
        await Logger.agent.attempt("requesting a member health check from the router") {
            try await wire.send(.post, "/v1/look")
        }
    }
}
