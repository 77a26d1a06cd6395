import EngineTypes
import Estate
import Foundation
import Planning
import Platform
import Testing

@testable import Console
@testable import Systems

struct PagesTests {
    private static let now = Date(timeIntervalSince1970: 1_800_000_000)
    private static let hostile = #"<script>alert("1")</script>"#

    /// All that can be foreign is hostile: names, images, words of engines.
    private static let snapshot: Snapshot = {
        var kestrel = HostStatus(name: "kestrel", address: "10.0.0.2", answered: true, problem: hostile)
        kestrel.memory = .init(used: 1 << 33, total: 1 << 34)
        kestrel.containersRunning = 2
        let hosts: [HostStatus] = [kestrel, .silent(name: "merlin", address: "10.0.0.3", problem: hostile)]
        let services = [
            ServiceStatus(
                id: "1",
                stack: "site",
                service: "web",
                image: hostile,
                running: 1,
                desired: 2,
                problem: hostile
            ),
            ServiceStatus(id: "2", stack: "", service: "alone", image: "x", running: 1, desired: 1),
        ]
        let containers = [
            ContainerStatus(
                host: "kestrel",
                stack: "site",
                service: "web",
                id: "a1",
                name: hostile,
                image: "x",
                state: .running,
                since: now
            ),
            ContainerStatus(
                host: "kestrel",
                stack: "",
                service: "",
                id: "b2",
                name: hostile,
                image: hostile,
                state: .exited
            ),
        ]
        let routes = [RouteStatus(host: "weather.example", service: "site_web", upstreams: 0, problem: hostile)]
        let alert = AlertsReport.Alert(name: "x", severity: "critical", summary: hostile, next: hostile, since: now)
        let silence = AlertsReport.Silence(id: "1", what: hostile, who: hostile, why: hostile, until: now)
        let watch = AlertsReport.Watch(name: hostile, isWell: false, now: hostile, last: now)
        var snapshot = Snapshot(
            status: EstateStatus(estate: "weather-watch", at: now, hosts: hosts, services: services, routes: routes),
            containers: containers,
            events: [
                JournalEntry(
                    time: now,
                    host: "kestrel",
                    who: hostile,
                    what: "died",
                    subject: "site_web",
                    detail: hostile
                )
            ],
            alerts: AlertsReport(alerts: [alert], silences: [silence], watches: [watch]),
            backups: EstateBackups(
                hosts: [
                    HostBackups(
                        host: "kestrel",
                        offers: [BackupItem(.volume, hostile)],
                        listing: .init(at: now, snapshots: [], problem: hostile)
                    )
                ],
                settings: BackupSettings(BackupSpec(target: .directory("/mnt/nas")), estate: "weather-watch")
            ),
            volumes: EstateVolumes(
                engine: .directory,
                volumes: [VolumeStatus(name: hostile, host: hostile, problem: hostile)],
                removed: [RemovedVolume(name: hostile, removed: now, purged: now)]
            ),
            at: now
        )
        var history = ReleaseHistory(stack: "site")
        var release = Release(of: "site", by: ReleaseOrigin(.deployment, who: hostile), at: now)
        release.changes = [hostile]
        history.begin(release, over: [])
        var record = StackRecord(databases: [BackupItem(.database, hostile)], mounts: [hostile], history: history)
        record.rollbackTargets = [1]
        snapshot.details.stacks = ["site": record]
        return snapshot
    }()

    private static let pages: [any Page] = [
        StatusPage(), ServicesPage(), ServicePage(name: "site_web"), ServicePage(name: "b2"), HostsPage(), RoutesPage(),
        AlertsPage(), EventsPage(), BackupsPage(), DataPage(), HostPage(name: "kestrel"), HostPage(name: "merlin"),
        FindPage(query: "s"), FindPage(query: hostile), FindPage(query: ""), TerminalsPage(),
        TerminalPage(
            screen: Screen(
                name: hostile,
                hasEnded: false,
                cursor: Screen.Position(column: 0, row: 0),
                lines: [hostile[...]]
            )
        ),
        StacksPage(), StackPage(name: "site"), StackPage(name: hostile), ActionPage(action: .rollback, subject: "site"),
        ActionPage(action: .move, subject: "site_web"),
        ActionPage(action: .restore, subject: "volume/\(hostile)"), ActionPage(action: .scale, subject: hostile),
        RunPage(
            run: ActionRun(
                action: .restore,
                subject: hostile,
                answer: hostile,
                isPlan: true,
                lines: ["  + \(hostile)"],
                status: 4
            )
        ),
    ]

    @Test(arguments: pages.indices) func `untrusted text is escaped, and all HTML tags are closed`(
        index: Int
    ) {
        func render(_ page: some Page) -> String { Frame.render(page, Self.snapshot, now: Self.now).text }
        let text = render(Self.pages[index])
        #expect(!text.contains("<script>"))
        #expect(text.contains("weather-watch"))
        #expect(Self.unclosed(text) == [], "\(text)")
    }

    @Test func `a command in a problem is shown as code`() {
        let text = BackupsPage().body(Self.snapshot, Self.now).text
        #expect(text.contains("<code>trivet backup init</code>"))
        #expect(!text.contains("`"))
    }

    /// An estate of one server, with what its watch says.
    private static func single(_ alerts: [AlertsReport.Alert] = [], routes: [RouteStatus] = []) -> Snapshot {
        var host = HostStatus(name: "kestrel", address: "10.0.0.2", answered: true)
        host.docker = "26.1"
        let watches = [
            AlertsReport.Watch(name: "front page", isWell: alerts.isEmpty, now: "responds with 500"),
            AlertsReport.Watch(name: "mail", isWell: true, now: "responds"),
        ]
        var status = EstateStatus(estate: "weather-watch", at: now, hosts: [host], services: [], routes: routes)
        status.verdict.well = alerts.isEmpty
        status.verdict.problems = alerts.map(\.summary)
        let report = AlertsReport(alerts: alerts, silences: [], watches: watches)
        return Snapshot(status: status, containers: [], events: [], alerts: report, at: now)
    }

    @Test func `a failure appears once on the first page, with the next command`() {
        let words = "front page: the check of https://weather.example/ fails"
        let alert = AlertsReport.Alert(
            name: "x",
            severity: "critical",
            summary: words,
            next: "trivet alerts",
            since: Self.now
        )
        let text = Self.single([alert]).firstPage
        let main = text.split(separator: "<main>").last ?? ""
        #expect(main.components(separatedBy: "front page").count == 2)
        #expect(main.contains("<div class=\"plate ill long\">"))
        #expect(main.contains("<a href=\"/alerts\"><code>trivet alerts</code></a>"))
        #expect(main.contains(">mail<"))
    }

    @Test func `an estate with one host gets no warning about fault tolerance`() {
        let text = Self.single().firstPage
        #expect(!text.contains("may cause an outage"))
        #expect(!text.contains("fault-tolerant"))
        #expect(!text.contains("survive the loss"))
        #expect(text.contains("Everything runs on one host."))
        #expect(text.contains("trivet host add LOGIN LOGIN"))
        #expect(text.contains("Nothing runs yet."))
    }

    @Test func `a route opens its site in a tab of its own, which cannot reach the console`() {
        var snapshot = Self.single(
            routes: ["a.example", "b.example"].map { .init(host: $0, service: "s", upstreams: 1) }
        )
        snapshot.sites = ["b.example": "http://b.example.lab.localhost:8001/"]
        for text in [snapshot.firstPage, Frame.render(RoutesPage(), snapshot, now: Self.now).text] {
            for address in ["https://a.example/", "http://b.example.lab.localhost:8001/"] {
                #expect(text.contains("href=\"\(address)\" target=\"_blank\" rel=\"noopener noreferrer\""))
            }
        }
    }

    @Test func `a page says how old it is when no host answers`() {
        let text = Frame.render(StatusPage(), Self.snapshot, now: Self.now + 90).text
        #expect(text.contains("last updated 1 minute ago: no host responds"))
        #expect(text.contains("No host responds."))
    }

    @Test func `an old page is greyed out, and its clocks stand still`() {
        let text = Frame.render(ServicePage(name: "site_web"), Self.snapshot, now: Self.now + 1800).text
        #expect(text.contains("<main class=\"stale\">"))
        #expect(text.contains("running, 0 seconds"))
    }

    @Test func `tasks that may be on a silent host do not count as running`() {
        var snapshot = Self.snapshot
        snapshot.status.services[0].running = 2
        let list = Frame.render(ServicesPage(), snapshot, now: Self.now).text
        #expect(list.contains("<span class=\"warn\">1 of 2 confirmed</span>"))
        #expect(list.contains("title=\"does not respond\">merlin<"))
        #expect(list.contains("without merlin"))
        #expect(ServicePage(name: "site_web").body(snapshot, Self.now).text.contains("1 more task may be on a host"))
    }

    @Test func `without a quorum the last known services are shown with their age`() {
        var lost = Self.snapshot
        lost.status.services = []
        lost.status.isPartial = true
        lost.at = Self.now + 300
        let whole = lost.completed(by: lost.completed(by: Self.snapshot))
        #expect(whole.status.services == Self.snapshot.status.services)
        #expect(Frame.render(ServicesPage(), whole, now: lost.at).text.contains("was their state 5 minutes ago"))
    }

    @Test func `the first page lists the stacks, and those with problems come first`() {
        var snapshot = Self.snapshot
        snapshot.status.hosts.removeLast()
        snapshot.status.services = (1...300).map { number in
            let running = number == 250 ? 0 : 1
            return ServiceStatus(id: "", stack: "n\(number)", service: "web", image: "", running: running, desired: 1)
        }
        let text = snapshot.firstPage
        let links: [String] = Array(text.components(separatedBy: "href=\"/stacks/").dropFirst())
        #expect(text.utf8.count < 100_000)
        #expect(links.count == 300)
        #expect(links.first?.contains("n250_web runs 0 of 1 replicas") == true)
    }

    @Test func `a stack's page has its parts, and a rollback that the hosted console may run`() {
        let text = StackPage(name: "site").body(Self.snapshot, Self.now).text
        for part in ["Services", "Routes", "Volumes", "Databases", "Backups", "Releases"] {
            #expect(text.contains("<h2>\(part)</h2><table"), "\(part)")
        }
        #expect(text.contains("/do/rollback?on=site"))
        #expect(!text.contains("alone"))
        #expect(ConsoleCommandRequest(session: "", words: ConsoleAction.rollback.words("site", "1")).isAllowed)
        #expect(!ConsoleCommandRequest(session: "", words: ["rollback", "--with-data", "--", "site"]).isAllowed)
    }

    @Test func `an alert that has ended is marked as resolved before its text`() {
        let event = JournalEntry(time: Self.now, host: "kestrel", what: "alert over", subject: "a.example is down")
        #expect(EventsPage.row(event).text.contains("Resolved</span>: <s>a.example is down</s>"))
    }

    @Test func `an overflowing log buffer keeps the newest lines`() {
        var lines = LogLineBuffer()
        func add(_ range: ClosedRange<Int>) {
            for number in range { lines.add(LogEntry(source: "", host: "", stream: "", time: "", text: "\(number)")) }
        }
        add(1...3000)
        #expect(lines.take().count == 3000)
        add(1...50_000)
        let taken = lines.take().map(\.text)
        #expect(taken.count <= 501)
        #expect(taken.last == "50000")
        #expect(taken.first == "… \(50_000 - taken.count + 1) lines left out")
        add(50_001...50_002)
        #expect(lines.take().map(\.text) == ["50001", "50002"])
    }

    @Test(arguments: [
        (ConsoleAction.restart, "site_web", "", true), (.restart, "site_other", "", false),
        (.restart, "--help", "", false),
        (.resume, "site_web", "", false), (.scale, "site_web", "3", true), (.scale, "site_web", "0", false),
        (.move, "site_web", "merlin", true), (.move, "site_web", "--yes", false),
        (.rollback, "site", "1", true), (.rollback, "site", "2", false), (.rollback, "site_web", "", false),
        (.save, "volume/\(hostile)", "", true),
        (.restore, "volume/other", "", false), (.restore, "volume/\(hostile)", "2026-12-20T14:03:27", true),
        (.restore, "volume/\(hostile)", "3m --yes", false),
    ])
    func `an action is possible only with an existing subject and valid input`(
        action: ConsoleAction,
        subject: String,
        answer: String,
        isPossible: Bool
    ) { #expect(action.isPossible(subject, answer, Self.snapshot) == isPossible) }

    @Test func `a service has the buttons of an update only while they can do something`() {
        var snapshot = Self.snapshot
        let name = snapshot.status.services[0].name
        func buttons() -> [ConsoleAction] { [.update, .skip, .back].filter { $0.isPossible(name, "", snapshot) } }
        snapshot.status.services[0].images = .init()
        #expect(buttons() == [])
        snapshot.status.services[0].images?.new = "1.0 → 1.1"
        #expect(buttons() == [.update, .skip])
        snapshot.status.services[0].images?.refusal = "it crashed"
        snapshot.status.services[0].images?.canGoBack = true
        #expect(buttons() == [.back])
    }

    @Test func `a restore gets the yes flag only after confirmation`() {
        let words = [false, true].map { ConsoleAction.restore.words("db/forum", "2026-12-20T14:03", isAgreed: $0) }
        #expect(
            words == [
                ["restore", "--at=2026-12-20T14:03", "--", "db/forum"],
                ["restore", "--yes", "--at=2026-12-20T14:03", "--", "db/forum"],
            ]
        )
    }

    /// Tags without their end, or ends without a beginning.
    private static func unclosed(_ text: String) -> [String] {
        let alone = ["meta", "link", "input", "br", "path", "!doctype"]
        var open: [String] = []
        for piece in text.split(separator: "<").dropFirst(text.hasPrefix("<") ? 0 : 1) {
            let name = String(piece.prefix { !" >/\n".contains($0) || ($0 == "/" && piece.hasPrefix("/")) })
            if alone.contains(name) { continue }
            guard name.hasPrefix("/") else { open.append(name); continue }
            guard open.last == String(name.dropFirst()) else { return ["\(name) after \(open)"] }
            open.removeLast()
        }
        return open
    }
}

struct LocalVisitorsTests {
    @Test func `a login link works once and expires after two minutes`() {
        var login = LocalSessions()
        let links = [login.open("secret", now: 100), login.open("other", now: 102)]
        #expect(links == ["secret", nil])
        let words = [("guess", "a", 110.0), ("secret", "b", 110), ("secret", "c", 111)]
        let entries = words.map { login.enter($0, as: $1, now: $2) }
        #expect(entries == [false, true, false])
        #expect(!login.knows("a"))
        #expect(login.knows("b"))
        #expect(!login.knows("c"))
        #expect(!login.knows(nil))
        let late = (login.open("late", now: 200), login.enter("late", as: "d", now: 320))
        #expect(late == ("late", false))
    }

    @Test(arguments: [
        ("localhost:9743", true), ("127.0.0.1:9743", true), ("localhost", false), ("evil.example:9743", false),
        (nil, false),
    ])
    func `the local console accepts only a loopback Host header with its port`(host: String?, isOwn: Bool) {
        #expect(LocalSessions.isOwn(host, port: 9743) == isOwn)
    }

    @Test(arguments: [(51234, 1000), (51235, 0), (51236, nil), (51237, nil)])
    func `the user of an established connection is read from the kernel's TCP table`(port: Int, owner: Int?) {
        let table = """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
               0: 0100007F:260E 0100007F:C822 01 00000000:00000000 00:00000000 00000000     0        0 2
               1: 0100007F:C822 0100007F:260E 01 00000000:00000000 00:00000000 00000000  1000        0 3
               2: 0100007F:C823 0100007F:260E 01 00000000:00000000 00:00000000 00000000     0        0 4
               3: 0100007F:C824 0100007F:0050 01 00000000:00000000 00:00000000 00000000  1000        0 5
               4: 0100007F:C825 0100007F:260E 05 00000000:00000000 00:00000000 00000000     0        0 0
            """
        #expect(LocalSessions.owner(of: port, to: 9742, in: table) == owner)
    }

    @Test func `a visitor's cookie is found among others`() {
        #expect(LocalSessions.cookie("trivet", in: "a=1; trivet=xyz; nottrivet=2") == "xyz")
        #expect(LocalSessions.cookie("trivet", in: "nottrivet=2") == nil)
        #expect(LocalSessions.cookie("trivet", in: nil) == nil)
    }
}
