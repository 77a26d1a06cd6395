package import Systems

package enum JobsAPI {
    package static let host = AgentRoute<NoContent, [JobStatus]>(.get, "/v1/jobs")
    package static let estate = AgentRoute<NoContent, [JobStatus]>(.get, "/v1/estate/jobs")
    package static let run = AgentRoute<NoContent, JobRun>(.post, "/v1/jobs/:name/run")
}
