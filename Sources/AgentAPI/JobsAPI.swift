package import Systems

package enum JobsAPI {
    package static let host = AgentRoute<NoContent, [JobStatus]>(.get, "/v1/jobs")
    package static let estate = AgentRoute<NoContent, [JobStatus]>(.get, "/v1/estate/jobs")
    package static let run = AgentRoute<NoContent, JobRun>(.post, "/v1/jobs/:name/run")
    package static let startOneOff = AgentRoute<OneOffRun, NoContent>(.post, "/v1/one-offs")
    package static let renewOneOff = AgentRoute<NoContent, OneOffRun.State>(.post, "/v1/one-offs/:id/renew")
    package static let removeOneOff = AgentRoute<NoContent, NoContent>(.post, "/v1/one-offs/:id/remove")
}
