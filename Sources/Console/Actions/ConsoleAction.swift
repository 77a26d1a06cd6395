import EngineTypes
import Escaping
import Planning
import Platform
import Systems

/// An action that a console button starts. It runs a Trivet command, with the same locks, steps and events as on the
/// command line.
enum ConsoleAction: String, CaseIterable, Sendable {
    case restart, pause, resume, scale, move
    case update, skip, back
    case rollback
    case run
    case save, restore
    case drain, reboot
    case takeBack = "take-back"

    /// Returns the command-line arguments that perform the action.
    ///
    /// - Parameters:
    ///   - answer: the user's input for the action's ``question``, or the approval code of a risky update.
    ///   - isAgreed: whether the user has confirmed. If false, the command only shows its plan.
    func words(_ subject: String, _ answer: String, isAgreed: Bool = true) -> [String] {
        switch self {
        case .restart, .pause, .resume: ["service", rawValue, "--", subject]
        case .scale, .move: ["service", rawValue, "--", subject, answer]
        case .update where answer.isEmpty: ["update", "--now", "--", subject]
        case .update: ["update", "--now", "--approval", answer, "--", subject]
        case .rollback: ["rollback", "--to=\(answer)", "--", subject]
        case .run: ["jobs", "--run", "--", subject]
        case .skip, .back: ["update", rawValue, "--", subject]
        case .save: ["backup", "run", "--", subject]
        case .drain, .reboot: ["host", rawValue, "--", subject]
        case .takeBack: ["host", "resume", "--", subject]
        case .restore:
            ["restore"] + (isAgreed ? ["--yes"] : []) + (answer.isEmpty ? [] : ["--at=\(answer)"]) + ["--", subject]
        }
    }

    /// Returns the equivalent command line, for display.
    func command(_ subject: String, _ answer: String) -> String {
        let answer = answer.isEmpty ? question?.example ?? "" : answer
        return switch self {
        case .restore: "trivet restore \(subject)" + (answer.isEmpty ? "" : " --at \(answer)")
        // The request itself keeps `back` and `--now`, because an agent of `323c537a` accepts no other spelling.
        case .back: "trivet update rollback \(subject)"
        case .rollback: "trivet rollback \(subject) --to \(answer)"
        case .update: "trivet update apply \(subject)"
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
        case .back, .rollback: "Roll back"
        case .run: "Run now"
        case .save: "Back up now"
        case .restore: "Restore"
        case .drain: "Drain"
        case .reboot: "Reboot"
        case .takeBack: "Resume host"
        }
    }

    /// The description shown on the action's confirmation page.
    var meaning: String {
        switch self {
        case .restart: "The service's tasks restart one at a time, as in a rolling update."
        case .pause:
            "The service stays stopped until you resume it, even after applies and reboots. Its volumes are kept."
        case .resume: "The paused service starts again."
        case .scale: "The service runs this many tasks until the next apply. To stop it, pause it instead."
        case .move: "The service's tasks move to the selected host. If that host fails, they move again."
        case .update:
            "The service is updated to the new image now. If the update fails, the previous image returns, but changes to the data remain."
        case .skip: "This image is skipped permanently. Later images are still used."
        case .back: "The service returns to its previous image, and the newer one is skipped. Its data does not change."
        case .rollback:
            "The stack returns to the images, variables and mounted files of an earlier release. Its data does not change. The next apply deploys the stack's files again."
        case .run: "The job runs now, outside its schedule."
        case .save: "A host backs up this item now, outside the schedule."
        case .drain: "The host's tasks move to other hosts. No tasks start on it until you resume it."
        case .reboot:
            "The host is drained, rebooted and put back into service. This is refused if the estate is not fault-tolerant."
        case .takeBack: "The host can run services again."
        case .restore: "The backup is restored as a copy, with the date in its name. Nothing is replaced."
        }
    }

    struct Question {
        var label: String
        var example: String
    }

    /// The additional input that the action's form asks for, if any.
    var question: Question? {
        switch self {
        case .scale: Question(label: "Tasks", example: "2")
        case .move: Question(label: "Host", example: "HOST")
        case .rollback: Question(label: "Release", example: "RELEASE")
        case .restore: Question(label: "Point in time (leave empty for the newest backup)", example: "")
        default: nil
        }
    }

    /// Whether the action affects only services. The console on the hosts allows only these actions.
    private var isOfService: Bool {
        [.restart, .pause, .resume, .scale, .move, .update, .skip, .back, .rollback, .run].contains(self)
    }

    /// Whether the action is offered to a user who is limited to some stacks. ``StackScope`` decides in the agent.
    private var staysInStack: Bool {
        [.restart, .pause, .resume, .scale, .update, .skip, .back, .run, .rollback].contains(self)
    }

    /// The reports that the action's confirmation page needs.
    var needs: ConsoleDetails.Selection? {
        switch self {
        case .run: ConsoleDetails.Selection([.jobs])
        case .rollback: ConsoleDetails.Selection([.stacks])
        case .update: ConsoleDetails.Selection([.updates])
        default: nil
        }
    }

    /// Whether the action shows a plan that the user must confirm.
    var hasPlan: Bool { self == .restore }

    /// Whether the user may run the action on `subject` now. Input must match known names and formats, so that it
    /// cannot inject arguments into the command.
    func isPossible(_ subject: String, _ answer: String, _ snapshot: Snapshot) -> Bool {
        guard snapshot.visitor.rights == .all || (snapshot.visitor.rights == .services && isOfService) else {
            return false
        }
        guard snapshot.visitor.stacks == nil || staysInStack else { return false }
        // Moving and draining need another host for the services.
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
        case .rollback:
            let targets: [Int] = snapshot.details.stacks?[subject]?.rollbackTargets ?? []
            return targets.contains { answer.isEmpty || answer == String($0) }
        case .run: return snapshot.details.jobs?.contains { $0.name == subject } ?? false
        case .update, .skip, .back:
            guard answer.isEmpty || ConsoleUsers.isPlain(answer) else { return false }
            guard let images = snapshot.status.services.first(where: { $0.name == subject })?.images else {
                return false
            }
            return self == .back ? images.canGoBack : images.new != nil && images.refusal == nil
        case .drain, .reboot, .takeBack:
            let host = snapshot.status.hosts.first { $0.name == subject }
            let isDrained = snapshot.nodes.contains { $0.name == subject && $0.availability == .drain }
            return host?.answered == true && isDrained == (self == .takeBack) && (self != .drain || hasOthers)
        case .save, .restore:
            // Accept only absolute times, because a relative one would shift between the plan and its confirmation.
            guard answer.allSatisfy({ $0.isNumber || "-T:".contains($0) }) else { return false }
            return snapshot.backups?.items.contains { $0.rawValue == subject } ?? false
        }
    }

    func address(_ subject: String) -> String { "/do/\(rawValue)?on=\(Escape.url(subject))" }
    func link(_ subject: String) -> HTML { "<a class=\"button\" href=\"\(address(subject))\">\(title)</a>" }

    /// Renders the buttons of those actions that the user may run now.
    static func links(_ actions: [ConsoleAction], _ subject: String, _ snapshot: Snapshot) -> HTML {
        let buttons: [HTML] = actions.filter { $0.isPossible(subject, "", snapshot) }.map { $0.link(subject) }
        return buttons.isEmpty ? "" : "<div class=\"buttons\">\(buttons)</div>"
    }
}

/// The state and output of a command that a console button started, or of its dry run.
struct ActionRun: Sendable {
    var action: ConsoleAction
    var subject: String
    var answer: String
    var isPlan: Bool
    /// The user who started the action.
    var visitor = Visitor()
    var lines: [String] = []
    /// The exit code, or nil while the command is running.
    var status: Int32?

    /// The exit code of `trivet` when a command was not confirmed.
    static let declined: Int32 = 4
}
