import FoundationEssentials
import Platform
import Systems

/// The confirmation page of an action, with its description and its form.
struct ActionPage: Page {
    static let path = "/do"
    static let title = "Action"
    let action: ConsoleAction
    let subject: String
    var command: String { action.command(subject, "") }
    var needs: ConsoleDetails.Selection? { action.needs }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard action.isPossible(subject, "", snapshot) else {
            return "<h1>\(action.title)</h1><p>This action is not available for <b>\(subject)</b> now.</p>"
        }
        return """
            <h1>\(action.title) \(subject)</h1>
            <p>\(action.meaning)</p>
            \(confirmation(snapshot))
            """
    }

    private func confirmation(_ snapshot: Snapshot) -> HTML {
        let plain = Self.form(action, subject, field(snapshot), action.hasPlan ? "Show what will happen" : action.title)
        guard action == .update, let update = snapshot.update(of: subject) else { return plain }
        guard let code = update.approvalCode else { return "\(UpdatesPage.state(update))\(plain)" }
        let approval: HTML = "<input type=\"hidden\" name=\"answer\" value=\"\(code)\">"
        return "\(UpdatesPage.state(update))\(Self.form(action, subject, approval, "Update anyway"))"
    }

    private func field(_ snapshot: Snapshot) -> HTML {
        guard let question = action.question else { return "" }
        if action == .move {
            let hosts = snapshot.status.hosts.map { "<option>\($0.name)</option>" as HTML }
            return "<label>\(question.label) <select name=\"answer\">\(hosts)</select></label> "
        }
        if action == .rollback {
            return "<label>\(question.label) <select name=\"answer\">\(releases(snapshot))</select></label> "
        }
        let kind: HTML =
            action == .restore ? "type=\"datetime-local\" step=\"1\"" : "type=\"number\" min=\"1\" max=\"100\" required"
        return "<label>\(question.label) <input name=\"answer\" \(kind)></label> "
    }

    /// Renders the releases to which the stack can return, beginning with the one before the live one.
    private func releases(_ snapshot: Snapshot) -> [HTML] {
        guard let record = snapshot.details.stacks?[subject] else { return [] }
        return record.rollbackTargets.map { (number: Int) -> HTML in
            let change: String = record.releases.first { $0.number == number }?.change ?? "-"
            return HTML.option("\(number)", label: change == "-" ? "\(number)" : "\(number): \(change)", chosen: "")
        }
    }

    static func form(_ action: ConsoleAction, _ subject: String, _ more: HTML, _ button: String) -> HTML {
        // The URL repeats the subject, so that a user whose session has expired returns here after logging in.
        """
        <form class="act" method="post" action="\(action.address(subject))"><input type="hidden" name="on" value="\(subject)">\(more)<button class="button main">\(button)</button></form>
        """
    }
}

/// The page that shows an action's live output and its result.
struct RunPage: Page {
    static let path = "/done"
    static let title = "Action"
    let run: ActionRun
    var command: String { run.action.command(run.subject, run.answer) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let isAsked = run.isPlan && run.status == ActionRun.declined
        // Show only the plan's lines, and drop the command's complaint that it could not prompt for confirmation.
        let lines = isAsked ? run.lines.filter { $0.hasPrefix("  ") && !$0.contains("→") } : run.lines
        return """
            <h1>\(run.action.title) \(run.subject)</h1>
            <p>\(state)</p>
            <pre class="steps">\(lines.joined(separator: "\n"))</pre>
            \(isAsked ? agreement : "")
            """
    }

    private var state: HTML {
        switch run.status {
        case nil: PageText.warning("running")
        case 0: PageText.good("done")
        case ActionRun.declined where run.isPlan: "This will happen:"
        case ActionRun.declined where run.action == .update:
            "\(PageText.warning("This update needs your approval.")) <a class=\"button\" href=\"\(run.action.address(run.subject))\">Review it</a>"
        case ActionRun.declined where run.action == .rollback:
            PageText.warning("Nothing was rolled back. To confirm this rollback, run `\(command)` in a terminal.")
        default: PageText.bad("failed")
        }
    }

    private var agreement: HTML {
        let more: HTML = """
            <input type="hidden" name="answer" value="\(run.answer)"><input type="hidden" name="sure" value="yes">
            """
        return ActionPage.form(run.action, run.subject, more, run.action.title)
    }
}
