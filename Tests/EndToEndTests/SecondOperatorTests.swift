import Escaping
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

extension EndToEnd.Updates {
    @Test func `a second operator joins with one command and deploys, and loses an open connection on leaving`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let ann = try ScratchDirectory()
        let asAnn = ["TRIVET_ESTATE": ann["estate/trivet.yaml"], "TRIVET_KEY": ann["age.key"]]
        func fetch() async throws {
            try await Shell.check(Command("cp", ["-a", "\(lab.directory)/.", ann["estate"]]))
            try ann.write(["estate/ssh_config": "IdentityFile \(ann["id"])\nIdentitiesOnly yes\n"])
        }
        try await lab.restoring {
            try await Shell.check(Command("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", ann["id"]]))
            let key = try await lab.trivet("operator", "key", "ann", "--ssh-key", ann["id.pub"], environment: asAnn)
            let ageKey = try #require(key.expect(0).output.bytes(after: "--age-key ")).bytes(before: " ")
            try await fetch()
            try await lab.trivet("secret", "list", environment: asAnn).expect(1).says("trivet operator add")

            let keys = ["--age-key", ageKey, "--ssh-key", ann["id.pub"]]
            try await lab.run(["operator", "add", "ann", "--from", "198.51.100.9", "--yes"] + keys).expect(0)
            try await lab.onAll("nft list ruleset | grep -qF 198.51.100.9")
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await lab.trivet("operator", "list", "--format", "json").expect(0).says(ageKey)
            try await fetch()
            let compose = try lab.read("stacks/almanac.yaml")
            let image = try #require(compose.splitBytes(at: "\n").first { $0.contains(" image: ") })
            for (setting, status) in ["working_dir: /": 0, "entrypoint: 'false'": 1] as KeyValuePairs<String, Int32> {
                try ann.write(["estate/stacks/almanac.yaml": compose.replacing(image, with: "\(image)\n    \(setting)")]
                )
                try await lab.trivet("deploy", "almanac", "--yes", environment: asAnn).expect(status)
            }

            try await lab.trivet("operator", "remove", "ann", "--ssh-key", ann["id.pub"], "--yes").expect(0)
                .says("trivet authority renew", "blog-db")
            try await lab.trivet("status", environment: asAnn).expect(1).says("refuses the key")
            try await fetch()
            try await lab.trivet("secret", "list", environment: asAnn).expect(1)
            try FileManager.default.removeItem(atPath: "\(lab.directory)/recipients.txt")
        }
    }

    @Test func `the wrapper plans, applies and serves the console with a host's Docker, as an ordinary user`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let files = try ScratchDirectory()
        let packing = """
            scripts/packaging/image "$(scripts/package --into \(files.path))" \(files.path)
            cd \(files.path) && rm *.deb && mkdir -p .config/trivet
            cp -a \(lab.directory) "my estate" && rm "my estate/ssh_config"
            cp \(lab.directory)/../id_ed25519 agent-key && cp \(lab.directory)/../age.key .config/trivet/
            tar -c . | \(lab.command(["lab", "shell", "--name", lab.name, "osprey", "--", "tar", "-x", "-C", "/home/ann"]))
            """
        @discardableResult func asAnn(_ script: String) async throws -> CommandResult {
            // Only the agent has the SSH key, and the estate's path has a space.
            let session = "ssh-add -q ~/agent-key && cd 'my estate/stacks' && \(script)"
            let login = "ssh-agent bash -c \(Quote.shell(session))"
            return try await lab.on("osprey", "runuser -l ann -c \(Quote.shell(login))", timeout: 300)
        }
        try await lab.restoring {
            try lab.edit("trivet.yaml", "admin: [", "admin: [\(try lab.host("osprey").outside), ")
            try await lab.trivet("apply", "--yes").expect(0)
            try await lab.on("osprey", "useradd --create-home --groups docker ann").expect(0)
            let script = "cd \(UnderTest.project)\n\(packing)"
            try await Shell.check(
                Command("sh", ["-ec", script], environment: TestLab.surroundings(lab.name), timeout: 900)
            )
            try await lab.on("osprey", "chown -R ann: /home/ann").expect(0)
            try await asAnn("~/trivet-docker plan").expect(1).says("docker load")
            try await asAnn("docker load --input ~/trivet_*.image.tar.gz").expect(0)
            try await asAnn("~/trivet-docker plan --exit-code").expect(0)
            try await asAnn("echo new | ~/trivet-docker secret set station-key && ~/trivet-docker apply --yes").expect(
                0
            )
            .says("Done.")
            try await asAnn("stat --format %U ../secrets.yaml.age").says("ann")
            // A host's firewall keeps containers on the bridge from SSH, so that console has no data to show.
            for (network, words) in ["host": "weather-watch", "bridge": "No host has responded yet"] {
                try await asAnn(Self.consoleVisit(network: network)).expect(0).says(words)
            }
            try await lab.on("osprey", "userdel --force --remove ann && docker rmi $(docker images -q trivet)").expect(
                0
            )
        }
    }

    private static func consoleVisit(network: String) -> String {
        """
        { TRIVET_NETWORK=\(network) ~/trivet-docker console --port 9751 2> ~/link < /dev/null & }
        trap "kill $!; wait" EXIT
        for _ in $(seq 100); do grep -q http ~/link && break; sleep 0.3; done
        address=http://127.0.0.1:9751
        curl -sS -m 30 -c ~/cookies -H "Origin: $address" -d "code=$(sed -n 's/.*#//p' ~/link | head -n 1)" $address/enter
        sleep 3; curl -sS -m 30 -b ~/cookies $address/
        """
    }
}
