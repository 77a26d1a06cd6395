import EngineTypes
import Escaping
import Planning
import Platform
import Systems

/// What a button does: a command of Trivet's, with the same locks, steps and notes in the journal as when somebody types it.
enum ConsoleAction: String, CaseIterable, Sendable {
    case restart, pause, resume, scale, move
    case update, skip, back
    case save, restore
    case drain, reboot
    case takeBack = "take-back"

    /// - Parameters:
    ///   - answer: to the action's ``question``.
    ///   - isAgreed: it is not only to tell what would happen.
    func words(_ subject: String, _ answer: String, isAgreed: Bool = true) -> [String] {
        switch self {
        case .restart, .pause, .resume: ["service", rawValue, "--", subject]
        case .scale, .move: ["service", rawValue, "--", subject, answer]
        case .update: ["update", "--now", "--", subject]
        case .skip, .back: ["update", rawValue, "--", subject]
        case .save: ["backup", "run", "--", subject]
        case .drain, .reboot: ["host", rawValue, "--", subject]
        case .takeBack: ["host", "resume", "--", subject]
        case .restore:
            ["restore"] + (isAgreed ? ["--yes"] : []) + (answer.isEmpty ? [] : ["--at=\(answer)"]) + ["--", subject]
        }
    }

    /// As somebody types it.
    func command(_ subject: String, _ answer: String) -> String {
        let answer = answer.isEmpty ? question?.example ?? "" : answer
        return switch self {
        case .restore: "trivet restore \(subject)" + (answer.isEmpty ? "" : " --at \(answer)")
        default: "trivet " + words(subject, answer).filter { $0 != "--" }.joined(separator: " ")
        }
    }

    var title: String {
        switch self {
        case .restart: "Restart"
        case .pause: "Pause"
        case .resume: "Resume"
        case .scale: "Scale"
        case .move: "Move"
        case .update: "Update now"
        case .skip: "Skip update"
        case .back: "Go back"
        case .save: "Save now"
        case .restore: "Bring back"
        case .drain: "Drain"
        case .reboot: "Reboot"
        case .takeBack: "Use again"
        }
    }

    /// What it means, for who thinks about it.
    var meaning: String {
        switch self {
        case .restart: "Its tasks restart one after the other, as in an update."
        case .pause: "Nothing of it runs until it is resumed, through applies and reboots too. Its volumes stay."
        case .resume: "It runs again as before."
        case .scale: "It runs that many tasks until the next apply. To stop it, pause it."
        case .move: "Its tasks run on that host from now on. When the host fails, they leave it again."
        case .update: "It gets the new image without waiting. If that fails, the image before comes back."
        case .skip: "This image is never taken. A newer one is."
        case .back: "It gets the image before its last update, and the newer one is skipped. Its data stays as it is."
        case .save: "A host saves it now, out of its turn."
        case .drain: "What it runs moves to the other hosts, and nothing starts there any more, until it is used again."
        case .reboot:
            "What it runs moves away first and comes back after it. It is refused while the estate cannot do without the host."
        case .takeBack: "It runs services again."
        case .restore: "It comes back beside what is there, under a name with its day. Nothing is replaced."
        }
    }

    struct Question {
        var label: String
        var example: String
    }

    /// What it needs to know besides.
    var question: Question? {
        switch self {
        case .scale: Question(label: "Tasks", example: "2")
        case .move: Question(label: "Host", example: "HOST")
        case .restore: Question(label: "As it was at (empty: in its newest backup)", example: "")
        default: nil
        }
    }

    /// What may be done from outside too.
    private var isOfService: Bool { [.restart, .pause, .resume, .scale, .move, .update, .skip, .back].contains(self) }

    /// Tells what will happen before it is asked to do it.
    var hasPlan: Bool { self == .restore }

    /// Whether there is such a thing: words from outside choose among what is known, and are never a command's own.
    func isPossible(_ subject: String, _ answer: String, _ snapshot: Snapshot) -> Bool {
        guard snapshot.visitor.rights == .all || (snapshot.visitor.rights == .services && isOfService) else {
            return false
        }
        // To which services could go.
        let hasOthers = snapshot.status.hosts.count > 1
        switch self {
        case .restart, .pause, .resume, .scale, .move:
            guard let service = snapshot.status.services.first(where: { $0.name == subject }) else { return false }
            return switch self {
            case .resume: service.paused != nil && service.hold == nil
            case .scale: answer.isEmpty || (Int(answer).map((1...100).contains) ?? false)
            case .move: hasOthers && (answer.isEmpty || snapshot.status.hosts.contains { $0.name == answer })
            default: service.paused == nil
            }
        case .update, .skip, .back:
            guard let images = snapshot.status.services.first(where: { $0.name == subject })?.images else {
                return false
            }
            return self == .back ? images.canGoBack : images.new != nil && images.refusal == nil
        case .drain, .reboot, .takeBack:
            let host = snapshot.status.hosts.first { $0.name == subject }
            let isDrained = snapshot.nodes.contains { $0.name == subject && $0.availability == .drain }
            return host?.answered == true && isDrained == (self == .takeBack) && (self != .drain || hasOthers)
        case .save, .restore:
            // A day and a time, which mean the same when the plan is agreed to.
            guard answer.allSatisfy({ $0.isNumber || "-T:".contains($0) }) else { return false }
            return snapshot.backups?.items.contains { $0.rawValue == subject } ?? false
        }
    }

    func address(_ subject: String) -> String { "/do/\(rawValue)?on=\(Escape.url(subject))" }
    func link(_ subject: String) -> HTML { "<a class=\"button\" href=\"\(address(subject))\">\(title)</a>" }
}

/// A command that a button began, or only its plan.
struct ActionRun: Sendable {
    var action: ConsoleAction
    var subject: String
    var answer: String
    var isPlan: Bool
    /// Who asked for it.
    var visitor = Visitor()
    var lines: [String] = []
    /// Nil while it runs.
    var status: Int32?

    /// What `trivet` ends with when it was not told to go on.
    static let declined: Int32 = 4
}
