/// Command lines that show each command and option of `trivet` to work.
///
/// `Documented` runs those on the lab that no other test has run before. A new command or option wants a line here, or a place
/// in one that is here.
package struct CommandExample: Sendable {
    package enum Outcome: Sendable {
        /// Ends with code 0.
        case done
        /// Ends with code 0 or, when something is not well, with 1; either way it prints what it saw.
        case report
        /// Is refused with a reason: to do it would take long, or break something. Another test or a drill does it.
        case refusal
        /// Never run by itself, but by what the reason names.
        case elsewhere(String)
    }

    package var outcome: Outcome
    /// Without `trivet`, one after the other; no word has a space in it.
    package var lines: [String]

    private static func done(_ lines: String...) -> Self { Self(outcome: .done, lines: lines) }
    private static func report(_ line: String) -> Self { Self(outcome: .report, lines: [line]) }
    private static func refusal(_ line: String) -> Self { Self(outcome: .refusal, lines: [line]) }
    private static func elsewhere(_ line: String, _ reason: String) -> Self {
        Self(outcome: .elsewhere(reason), lines: [line])
    }

    package static let all = estate + services + images + volumes + databases + hosts + backups + labs + processes

    private static let estate = [
        done("init --name weather-watch"),
        refusal("add /nowhere --name tried --route tried.example --set A=b --allow-path /nowhere --yes --format json"),
        done("check --format json", "check --show site"),
        done(
            "plan --only base --skip firewall --host kestrel --allow-low-memory --exit-code --full --take-over --format json"
        ),
        done("apply --only base --skip firewall --host kestrel --allow-low-memory --take-over --yes --timeout 60"),
        done("deploy almanac --yes --timeout 60"),
        done("secret set tried --from /etc/hostname", "secret list --format json", "secret remove tried --force"),
        done("trust kestrel --replace --yes"),
        done("authority show"),
        elsewhere("authority renew --yes", "AgentAlive"),
        refusal("edge rotate --yes"),
        refusal("adopt root@127.0.0.1:9 --format json"),
        refusal("move nothing --from root@127.0.0.1:9 --back --warm --yes --timeout 5"),
        elsewhere("move --finish --from root@old.example", "MovingIn"),
        refusal("db check root@127.0.0.1:9 --fix --yes --format json"),
        refusal("db follow root@127.0.0.1:9:nothing --back --stop --yes"),
        refusal("volume copy nothing --from /nowhere --exact --yes"),
        refusal("server list --format json"),
        refusal("server delete nothing --confirm nothing"),
        refusal("server image --yes"),
        refusal("host replace merlin --new"),
        refusal("host install merlin --vlan 4000 --mtu 1400 --disk /dev/null --debian 13 --fingerprint none --yes"),
    ]

    private static let services = [
        report("status --format json"),
        done("console --port 9750 --people"),
        done("console --add tried --view", "console --remove tried"),
        report("routes weather.example --root /etc/ssl/certs/ca-certificates.crt --format json"),
        done("ps site --all --format json"),
        done("logs site_feeder --tail 1 --since 1h --until 1m --timestamps --format json"),
        elsewhere("logs site_web --follow", "Operating"),
        done("exec site_feeder --user 0 --workdir / --env A=b -- true"),
        refusal("service restart nothing --timeout 5"),
        refusal("service pause nothing --timeout 5"),
        refusal("service resume nothing --timeout 5"),
        refusal("service scale nothing 2 --timeout 5"),
        refusal("service move nothing merlin --timeout 5"),
        done("update list --check --format json", "update hook"),
        refusal("update list nothing --now --yes"),
        refusal("update skip nothing"),
        refusal("update back nothing --with-data --yes"),
        done("rebalance --yes --format json"),
        report("jobs --format json"),
        refusal("jobs nothing --run"),
        done("events --limit 1 --format json"),
        report("alerts list --format json"),
        done("alerts silence kestrel --for 2m --because tried", "alerts unsilence kestrel"),
        refusal("alerts test"),
        refusal("alerts chat --secret nothing --api http://127.0.0.1:9 --format json"),
    ]

    private static let images = [
        refusal("image build /nowhere --tag tried --file Dockerfile --build-arg A=b --target last --pull --no-cache"),
        refusal("image build /nowhere --host kestrel --format json"),
        refusal("image push nothing --tag tried --host kestrel --format json"),
        done("image list --format json"),
    ]

    private static let volumes = [
        done("volume list --removed --format json"),
        done("volume show site_readings --host kestrel --format json"),
        refusal("volume quota nothing 1G"),
        done(
            "volume snapshot site_readings --as tried",
            "volume snapshots site_readings --format json",
            "volume snapshot site_readings --remove tried"
        ),
        refusal("volume remove nothing --host kestrel --yes"),
        refusal("volume restore nothing --removed 2026-01-31T12:00:00Z --host kestrel"),
        refusal("volume replace nothing other --host kestrel --yes --timeout 5"),
        refusal("volume copy site_pages --from /nowhere --host kestrel"),
        refusal("volume copy nothing --from-volume kestrel:nothing"),
        report("storage --format json"),
    ]

    private static let databases = [
        report("db status --format json"),
        done("db top --all --once --every 2 --format json"),
        done("db shell blog --user blog --host kestrel"),
        done("db shell blog --root"),
        done("db users --format json"),
        done("db dump blog"),
        done("db load blog --root --yes"),
        refusal("db load blog --from mysql://blog@127.0.0.1:9/blog --password-secret nothing"),
        refusal("db replace blog nothing --table posts --yes"),
        refusal("db drop nothing --user --confirm nothing"),
        refusal("db restart nothing"),
        elsewhere("db restart --all", "DatabaseFailures"),
        refusal("db recover kestrel --yes"),
    ]

    private static let hosts = [
        done("host shell kestrel -- true"),
        refusal("host drain nothing --force --timeout 5"),
        refusal("host resume nothing"),
        refusal("host reboot nothing --force --timeout 5"),
        elsewhere("host reboot --all", "the same as with names"),
        refusal("host upgrade nothing --yes --force --timeout 5"),
        elsewhere("host upgrade --all", "the same as with names"),
        refusal("host replace nothing --yes --fingerprint SHA256:nothing --timeout 5"),
        refusal("host wipe nothing /dev/vdb --serial nothing"),
    ]

    /// The lab's estate saves nothing: `Backups` adds that, and takes it away again.
    private static let backups = [
        refusal("backup status --format json"),
        refusal("backup init --yes"),
        refusal("backup run blog"),
        refusal("backup list blog --format json"),
        refusal("backup check blog"),
        refusal("backup tidy 3d3dd757 --yes"),
        refusal("backup sheet --html"),
        refusal("backup sheet --check"),
        refusal("restore blog --at 2026-01-31 --as tried --table posts --yes"),
        refusal("restore blog --replace --yes"),
        refusal("restore --all --yes"),
        refusal("recover nowhere --into /tmp/trivet-nowhere --user nobody --yes"),
    ]

    private static let labs = [
        refusal("lab up --name test-nothing --hosts 9 --release trixie --plain --disk 1G --mtu 1400"),
        refusal("lab up --name test-nothing --estate /nowhere"),
        refusal("lab up --name test-nothing --hosts 1 --vm nothing --vm-memory 2048"),
        refusal("lab down --name test-nothing --bases"),
        done("lab status --name test-three --format json"),
        refusal("lab kill --name test-three nothing"),
        refusal("lab kill --name test-nothing --all"),
        done("lab start --name test-three --all"),
        refusal("lab start --name test-three kestrel --fresh"),
        refusal("lab start --name test-three kestrel --new-disk"),
        refusal("lab cut --name test-three nothing --from kestrel"),
        refusal("lab cut --name test-nothing --all --private"),
        refusal("lab cut --name test-nothing --all --outside"),
        refusal("lab cut --name test-nothing --all --both"),
        done("lab heal --name test-three --all --private"),
        done("lab heal --name test-three --all --outside"),
        done("lab heal --name test-three --all --both"),
        done("lab shell --name test-three kestrel -- true"),
    ]

    private static let processes = [
        refusal("agent --settings /nowhere.json"),
        refusal("router --config /nowhere.json"),
        elsewhere("host-session", "every command that speaks with a host"),
        elsewhere("volume-stand-in", "systemd on each host"),
        refusal("database-changes --domain 0 --after 1 --until 2 /nowhere"),
    ]
}
