package import Estate

extension JobRecord {
    /// Describes the problem of a job whose runs are unevenly spaced, or returns nil if it is healthy. Such a job is
    /// measured against the first run that was due after its last sign of life.
    ///
    /// - Parameter applied: when the schedule took effect. No run was due before that time.
    package func problem(of job: Job, applied: Int, zone: ZoneRules, now: Int) -> String? {
        let success = succeeded ?? 0
        let start = started ?? 0
        if let failure { return failure }
        let longestRun = job.timeout ?? Periods.day
        let isRunning = start > success
        if isRunning, now - start > longestRun + 600 {
            return "has been running for more than \(Periods.text(longestRun))"
        }
        if isRunning, job.timeout != nil { return nil }
        let due = job.schedule.next(after: max(since, applied, start, success), zone: zone)
        let grace = Job.grace(forInterval: job.schedule.next(after: due, zone: zone) - due)
        return now > due + grace ? "has missed a scheduled run" : nil
    }
}
