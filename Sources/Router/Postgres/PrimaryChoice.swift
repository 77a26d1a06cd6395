/// Chooses the member that gets the applications' sessions, from what each member says about itself.
///
/// A primary that is cut off remains one for some seconds. Its successor has a later timeline.
struct PrimaryChoice {
    struct Primary: Equatable {
        var member: String
        var timeline: Int
    }

    private var timelines: [String: Int] = [:]
    /// The members that still act as primaries although a successor has been seen.
    private var superseded: Set<String> = []

    /// - Parameter timeline: the timeline on which the member writes, or nil if it is a standby or does not respond.
    mutating func note(_ member: String, timeline: Int?) {
        timelines[member] = timeline
        if timeline == nil { superseded.remove(member) }
        let latest = timelines.values.max() ?? 0
        superseded.formUnion(timelines.filter { $0.value < latest }.keys)
    }

    var primary: Primary? {
        let candidates = timelines.filter { !superseded.contains($0.key) }
        return candidates.min { $0.key < $1.key }.map { Primary(member: $0.key, timeline: $0.value) }
    }
}
