/// Command lines that must succeed in one test on the lab. A refusal does not count.
///
/// Every command and option of `trivet` needs a place in an example, or in ``withoutSuccess``.
package struct CommandExample: Sendable {
    package let test: String
    /// The arguments after `trivet`. None of them contains a space.
    let lines: [String]

    package var commands: [[String]] { lines.map { line in line.split(separator: " ").map(String.init) } }

    package static let all = runAsWritten + runByOtherTests

    package static func commands(of test: String) -> [[String]] { all.filter { $0.test == test }.flatMap(\.commands) }

    /// The commands and options that no test sees end with exit code 0, each with the reason.
    package static let withoutSuccess = [
        "logs --follow": "Only a signal ends it. The suite Operating checks its output.",
        "host replace --fingerprint": "The suite Replacing kills that run half-way, after the key was accepted.",
        "lab down --bases": "It would remove the base systems that the other tests need.",
        "recover --user": "It needs a REST or S3 server, and the lab's backup server speaks SFTP.",
    ]

    /// The suite `Documented` runs these lines in order.
    private static let runAsWritten = [
        Self(
            test: "the examples for the estate and its reports succeed",
            lines: [
                "status --format json", "storage --format json", "jobs --format json", "alerts list --format json",
                "version --format json",
                "events site --since 1d --until 1s --limit 1 --format json", "init --name weather-watch",
                "check --format json",
                "requests --status 2xx --path / --since 1h --until 1s --limit 5 --format json", "requests --summary",
                "check --show site", "check --notes", "metrics up --since 1h --step 10m --format json",
                "plan --only base --skip firewall --host kestrel --allow-low-memory --exit-code --full --take-over --format json",
                "apply --only base --skip firewall --host kestrel --allow-low-memory --take-over --yes --allow-removals --timeout 60",
                "deploy almanac --yes --allow-removals --timeout 60", "secret set tried --from /etc/hostname",
                "secret list --format json", "secret remove tried --force", "trust kestrel --replace --yes",
                "authority show", "console --port 9750 --users", "console --add tried --read-only",
                "console --add tried --guest",
                "console --remove tried", "alerts silence kestrel --for 2m --reason tried", "alerts unsilence kestrel",
                "update list --check --format json", "update hook", "host shell kestrel -- true",
                "add LAB/tried.yaml --name tried --route blog.weather.example/tried=app:80 --login admin --set TAG=1 --passwords replace --estate-database --yes --format json",
            ]
        ),
        Self(
            test: "the examples for services succeed",
            lines: [
                "ps site --all --format json",
                "logs --grep get --ignore-case --since 1h --timeout 120",
                "maintenance on almanac.weather.example --message Soon", "maintenance list --format json",
                "maintenance off almanac.weather.example",
                "logs site_feeder --tail 1 --since 1h --until 1m --timestamps --format json",
                "exec site_feeder --user 0 --workdir / --env A=b -- true", "rebalance --yes --format json",
                "service restart almanac_app --timeout 120", "service pause almanac_app --timeout 120",
                "service resume almanac_app --yes --timeout 120", "service scale almanac_app 2 --timeout 120",
                "service scale almanac_app 1", "service move almanac_app merlin --timeout 120",
            ]
        ),
        Self(
            test: "the examples for images succeed",
            lines: [
                "image build LAB/tools --tag built:1 --file Other --build-arg NAME=a --target first --pull --no-cache --host kestrel --format json",
                "image push own --tag pushed:1 --host kestrel --format json", "image list --format json",
            ]
        ),
        Self(
            test: "the examples for volumes succeed",
            lines: [
                "volume copy second --from LAB/estate/stacks --host kestrel --exact --yes", "volume quota second 1G",
                "volume show second --host kestrel --format json", "volume snapshot second --as tried",
                "volume snapshots second --format json", "volume snapshot second --remove tried",
                "volume replace first second --host kestrel --yes --timeout 60",
                "volume remove first --host kestrel --yes", "volume list --removed --format json",
                "volume restore first --host kestrel",
            ]
        ),
        Self(
            test: "the examples for databases succeed",
            lines: [
                "db status --format json", "db top --all --once --every 2 --format json",
                "db shell blog --user blog --host kestrel", "db shell blog --root", "db users --format json",
                "db dump blog", "db load blog --root --yes", "db load blog --direct --yes",
                "db drop tried --user --confirm tried",
            ]
        ),
        Self(
            test: "the examples that restart every host and every database server succeed",
            lines: [
                "db restart --all", "host reboot --all --force --timeout 600",
                "host drain osprey --force --timeout 300", "host resume osprey",
            ]
        ),
        Self(
            test: "the examples for labs succeed",
            lines: [
                "lab up --name test-examples --hosts 2 --release trixie --plain --disk 1G --mtu 1400",
                "lab status --name test-examples --format json", "lab cut --name test-examples kestrel --from merlin",
                "lab cut --name test-examples --all --private", "lab heal --name test-examples --all --private",
                "lab cut --name test-examples --all --outside", "lab heal --name test-examples --all --outside",
                "lab cut --name test-examples --all --both", "lab heal --name test-examples --all --both",
                "lab kill --name test-examples --all", "lab start --name test-examples kestrel --fresh",
                "lab start --name test-examples merlin --new-disk", "lab start --name test-examples --all",
                "lab shell --name test-examples kestrel -- true", "lab down --name test-examples",
            ]
        ),
    ]

    /// Only the commands and options count here, because the tests choose their own values.
    private static let runByOtherTests = [
        Self(
            test: "a copy has the stack's files and rows, reaches nothing live, and leaves nothing behind",
            lines: [
                "copy NAME --detach --format json", "copy NAME --port 80", "copy NAME --remove",
                "db shell NAME --copy NAME",
            ]
        ),
        Self(
            test:
                "Redmine's upgrade is rehearsed on a copy under writes, and a deleted project returns with its attachment",
            lines: ["copy NAME --image IMAGE --database NAME --detach", "copy NAME --at TIME --yes --detach"]
        ),
        Self(
            test: "a build runs only after a change, and a failed or broken one leaves the old page",
            lines: ["deploy shop --yes --rebuild"]
        ),
        Self(
            test: "MediaWiki goes through good and bad releases and back, by apply and by a token",
            lines: ["rollback NAME --list --format json", "rollback NAME --to 3", "rollback NAME --with-data --yes"]
        ),
        Self(
            test: "the guide's pipelines release a good image, and fail for one that is rolled back",
            lines: ["token create shop --name ci --format text", "token list --format json", "token revoke ci"]
        ),
        Self(
            test: "a second operator joins with one command and deploys, and loses an open connection on leaving",
            lines: [
                "operator key ann --ssh-key FILE", "operator add ann --from ADDRESS --yes --age-key KEY --ssh-key FILE",
                "operator list --format json", "operator remove ann --ssh-key FILE --yes",
            ]
        ),
        Self(
            test: "one server grows to two and then to three, and keeps its database",
            lines: ["host add --yes LOGIN"]
        ),
        Self(
            test: "init proposes files and a mesh, and a plan finds a blocked port before anything changes",
            lines: ["lab up --name test-plain --hosts 3 --rented", "init --yes --name plain LOGIN"]
        ),
        Self(
            test: "keys are replaced, and a host restores its interface and routes",
            lines: ["host rotate merlin --yes"]
        ),
        Self(
            test: "a port is forwarded, and a one-off container runs while its stack is paused",
            lines: ["forward site_station 19780:80", "run almanac_app --user 0 --workdir / --env A=b -- env"]
        ),
        Self(
            test: "images that nothing needs are removed, and can be pushed again",
            lines: ["image prune --dry-run", "image prune --format json", "image remove NAME --yes --format json"]
        ),
        Self(
            test: "every host serves every route over HTTPS, and redirects HTTP to it",
            lines: ["routes --root FILE --format json"]
        ),
        Self(
            test: "an estate moves behind Cloudflare with no port open, and leaves it again",
            lines: ["edge rotate --yes"]
        ),
        Self(
            test: "a Compose file for one machine runs after add and apply, with its files, its migration and a job",
            lines: ["jobs NAME --run"]
        ),
        Self(
            test: "the plan marks the privileges that a service gains or loses, and names paths outside the estate",
            lines: ["add SOURCE --allow-path PATH"]
        ),
        Self(
            test: "a removed stack takes its data along, spares other edits, and comes back",
            lines: ["remove NAME --yes", "remove NAME --undo --removed TIME"]
        ),
        Self(
            test: "the estate is healthy after its certificate authority is replaced",
            lines: ["authority renew --yes"]
        ),
        Self(
            test: "a volume in use is not removed; an unused one goes to the trash and comes back with its files",
            lines: ["volume restore NAME --removed TIME"]
        ),
        Self(
            test: "the first copy creates a stack's volume, and every kind of source is copied unchanged",
            lines: ["volume copy NAME --from-volume SOURCE"]
        ),
        Self(
            test: "files go into a volume and come out again while its service runs",
            lines: [
                "volume upload NAME SOURCE --owner 33:34", "volume upload NAME SOURCE PATH --host kestrel --yes",
                "volume download NAME PATH DESTINATION --host kestrel --yes",
            ]
        ),
        Self(
            test: "a database loads from a plain dump, a compressed dump and another server",
            lines: ["db load NAME --from URL --password-secret NAME"]
        ),
        Self(
            test: "a lone member needs manual recovery, which sets the other members' newer data aside",
            lines: ["db recover HOST --yes"]
        ),
        Self(
            test: "a member becomes the primary by order if the only one with all commits is lost",
            lines: ["db recover HOST --postgres --yes"]
        ),
        Self(
            test: "a client on any host verifies the router under the databases' host name",
            lines: ["db status --postgres"]
        ),
        Self(
            test: "a password changes, members restart, and a removed database is dropped",
            lines: [
                "db restart --all --postgres", "db top --all --once --postgres", "db shell --root --postgres",
                "db drop --postgres --user NAME --confirm NAME",
            ]
        ),
        Self(
            test: "Miniflux moves from its own PostgreSQL to the estate's, and back with its new rows",
            lines: [
                "db move SERVICE --yes",
                "db move SERVICE NAME --back --name postgres --yes --allow-removals --timeout 200",
            ]
        ),
        Self(
            test: "packages are upgraded one host at a time, and the writer is switched first",
            lines: ["host upgrade --all --yes --force --timeout SECONDS"]
        ),
        Self(
            test: "a test alert reaches the phone",
            lines: ["alerts test", "alerts chat --secret NAME --api URL --format json"]
        ),
        Self(
            test: "hosts make backups, and lost data is restored beside the current data",
            lines: [
                "backup init --yes", "backup run", "backup status --format json", "backup list --format json",
                "backup sheet --html", "restore NAME --at TIME --as OTHER --yes",
                "restore NAME --table TABLE --replace", "db replace NAME OTHER --table TABLE --yes",
            ]
        ),
        Self(
            test: "a stack's own MariaDB and PostgreSQL are restored from their dumps",
            lines: ["backup dump NAME --at TIME", "backup run NAME --accept-smaller"]
        ),
        Self(
            test: "a whole stack is restored to one moment, and the restore is undone",
            lines: ["restore NAME --undo"]
        ),
        Self(
            test: "a rotation ends the old access to the backups, and the hosts and the sheet keep theirs",
            lines: ["backup rotate --yes"]
        ),
        Self(
            test: "a limited user tries every address of the console, and finds no other stack",
            lines: ["console --add NAME --stack NAME"]
        ),
        Self(test: "a new key for logins ends an invitation on every host", lines: ["console --rotate-key --yes"]),
        Self(
            test: "a completely lost estate is restored from its recovery sheet",
            lines: [
                "backup check", "backup prune --yes", "backup sheet --check",
                "recover PLACE --into PATH --fingerprint SHA256 --yes",
                "restore --all",
            ]
        ),
        Self(
            test: "one host pulls from an external registry, and can roll back to an image that was deleted there",
            lines: ["update skip NAME", "update apply NAME --yes --format json"]
        ),
        Self(
            test: "a slow start without a health check is awaited, and an outdated copy cannot remove the stack",
            lines: ["update list NAME --now --yes"]
        ),
        Self(
            test: "a bad migration is undone with its database, and a volume that two stacks share",
            lines: ["update rollback NAME --with-data --yes"]
        ),
        Self(
            test: "a dead host is replaced by a new machine, interrupted half-way, and nothing acknowledged is lost",
            lines: ["host replace HOST --yes --timeout SECONDS"]
        ),
        Self(
            test: "a container moves in with its files, and the old server forwards its visitors",
            lines: [
                "adopt LOGIN --format json", "move NAME --rehearse --format json",
                "move NAME --accept NAME --yes --timeout SECONDS", "move --finish --from LOGIN",
            ]
        ),
        Self(
            test: "an old server's six applications move in through failures, and visitors lose nothing",
            lines: [
                "move NAME --copy-only", "move NAME --back", "db check SOURCE --fix --yes",
                "db check SOURCE --format json",
                "db follow SOURCE --back --yes", "db follow SOURCE --stop",
            ]
        ),
        Self(
            test: "a service stays with its host path through a drain and a removal, and moves with a copy",
            lines: ["service move SERVICE HOST --files copied"]
        ),
        Self(
            test: "apply orders a server and sets it up, and a second apply orders nothing",
            lines: ["server list --format json"]
        ),
        Self(
            test: "a token and one file become three serving hosts, and a killed server is replaced by one command",
            lines: ["server image --yes", "host replace HOST --new", "server delete NAME --confirm NAME"]
        ),
        Self(
            test: "a rescue system with old arrays gets Debian on one disk, and the other stays as it is",
            lines: ["host install HOST --vlan ID --mtu BYTES --disk DEVICE --debian 13 --fingerprint KEY --yes"]
        ),
        Self(
            test: "a fourth host's disk is added, drained, added again and removed with its host",
            lines: ["host wipe HOST DEVICE --serial SERIAL"]
        ),
        Self(
            test: "a storage host takes a used disk only after a wipe, and finds it again under another name",
            lines: ["lab up --vm HOST --vm-memory SIZE"]
        ),
    ]
}
