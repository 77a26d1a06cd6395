import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Deploying {
    @Test func `a renamed stack gets a warning, and its advice keeps the files`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let estate = try lab.read("trivet.yaml")
            func list(_ stack: String) throws {
                try lab.write("trivet.yaml", estate + "\n  \(stack): { compose: stacks/diary.yaml }\n")
            }
            try lab.write(
                "stacks/diary.yaml",
                """
                services:
                  app: { image: "\(TestLab.images)/weather/almanac:1", volumes: ["entries:/entries"] }
                volumes:
                  entries: {}

                """
            )
            try list("diary")
            try await lab.trivet("apply", "--yes").expect(0)
            try await lab.on("merlin", "echo sunny > /srv/trivet/volumes/diary_entries/monday").expect(0)
            try list("logbook")
            try await lab.trivet("plan").expect(0).says(
                "logbook_entries is new and would start empty",
                "trivet volume replace logbook_entries diary_entries"
            )

            try lab.write("trivet.yaml", estate)
            try await lab.trivet("apply", "--yes").expect(0)
            try await lab.trivet("volume", "replace", "logbook_entries", "diary_entries", "--yes").expect(0)
            try list("logbook")
            try await lab.trivet("apply", "--yes").expect(0).doesNotSay("would start empty")
            let host = try #require(try await lab.places(of: "logbook_app").first)
            let read = "docker exec $(docker ps -qf name=logbook_app) cat /entries/monday"
            try await lab.on(host, read).expect(0).says("sunny")
        }
        try await eventually("the volume is removed", within: .seconds(60), every: .seconds(1)) {
            try await lab.trivet("volume", "remove", "logbook_entries", "--yes").succeeded
        }
    }

    @Test func `a changed registry login reaches a running service, and plans pull nothing`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try await lab.onAll("\(Self.accepting(Self.firstToken))\n\(Self.privateRegistry)")
            try lab.write(
                "stacks/private.yaml",
                """
                services:
                  app:
                    image: 10.77.255.1:5999/weather/almanac:1
                    deploy: { placement: { constraints: [node.hostname==merlin] } }

                """
            )
            let added = """

                  private: { compose: stacks/private.yaml }
                registries:
                  "10.77.255.1:5999": { user: ada, password: !secret token }

                """
            try await lab.trivet("secret", "set", "token", input: "first-token").expect(0)
            try lab.write("trivet.yaml", try lab.read("trivet.yaml") + added)
            try await lab.trivet("apply", "--yes").expect(0)
            let tasks = try await lab.on("merlin", "docker service ps -q private_app").expect(0).output

            try await lab.onAll("\(Self.accepting(Self.secondToken)); : > /tmp/private.log")
            try await lab.trivet("plan").expect(0).says("10.77.255.1:5999 refuses the login (401)")
            try await lab.trivet("secret", "set", "token", input: "second-token").expect(0)
            try await lab.trivet("apply", "--yes").expect(0).says("app: gets the current login for 10.77.255.1:5999")
            try await lab.trivet("plan", "--exit-code").expect(0).doesNotSay("(401")
            try await lab.onAll("! grep 'GET /v2/.*/manifests/' /tmp/private.log")
            #expect(try await lab.on("merlin", "docker service ps -q private_app").output == tasks)

            // The other host has never pulled from this registry, and gets only the login that Swarm has stored.
            let move =
                "--constraint-rm node.labels.trivet.host==merlin --constraint-add node.labels.trivet.host==osprey"
            try await lab.on("merlin", "docker service update -qd \(move) private_app").expect(0)
            try await eventually("the service runs on the other host", within: .seconds(60)) {
                try await lab.on("osprey", "docker ps -qf name=private_app | grep -q .").succeeded
            }
        }
        try await lab.onAll("systemctl stop private-registry; rm -r /etc/docker/certs.d/10.77.255.1:5999")
    }

    /// The bcrypt hashes of `first-token` and `second-token`.
    private static let firstToken = "$2b$04$auSNuDY.ixSMFp9uxgaOAu6GYcsvAAgGaGukKHd5urEhklvgg9Ygy"
    private static let secondToken = "$2b$04$uxDKNOIs9NbxCFW4oIZnVuNxpxl8FLPtjgsnX6wQo0cXptcixCtoa"

    private static func accepting(_ hash: String) -> String { "echo 'ada:\(hash)' > /tmp/private.htpasswd" }

    /// Serves the estate's images at each host's own service address, behind a login.
    private static let privateRegistry = """
        set -e; trusted=/etc/docker/certs.d/10.77.255.1:5999; mkdir -p $trusted
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=private -addext subjectAltName=IP:10.77.255.1 \\
            -keyout /tmp/private.key -out $trusted/ca.crt
        cat > /tmp/private.yaml <<END
        version: 0.1
        storage:
          filesystem: { rootdirectory: /srv/trivet/registry }
          maintenance: { readonly: { enabled: true }, uploadpurging: { enabled: false } }
        http: { addr: "10.77.255.1:5999", tls: { certificate: "$trusted/ca.crt", key: /tmp/private.key } }
        auth: { htpasswd: { realm: private, path: /tmp/private.htpasswd } }
        END
        systemd-run --collect --unit private-registry -p RuntimeMaxSec=600 -p StandardOutput=append:/tmp/private.log \\
            docker-registry serve /tmp/private.yaml
        curl -s --retry 10 --retry-connrefused --retry-delay 1 --cacert $trusted/ca.crt https://10.77.255.1:5999/v2/
        """
}
