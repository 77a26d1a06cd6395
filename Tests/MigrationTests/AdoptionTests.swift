import Engines
import Estate
import Foundation
import Testing

@testable import Migration

extension Adoption {
    var files: [String: String] { contents.mapValues { String(decoding: $0, as: UTF8.self) } }
}

struct AdoptionTests {
    static let text = "estate: tern\nhosts: { box: local }\n"
    static let compose = """
        # mine
        services:
          web:
            image: wiki:2
            environment: { DB_HOST: 172.17.0.1, DB_NAME: wiki, DB_PASSWORD: "${PASS}", API_TOKEN: inline-token }
            volumes: [./data:/data]
            ports: ["127.0.0.1:8001:80"]
        """

    static func adopted(text: String = text, _ edit: (inout JSONValue, inout OldServer) -> Void = { _, _ in }) throws
        -> Adoption
    {
        var container: JSONValue = ["Name": "/wiki-web-1", "Image": "sha256:1", "State": ["Running": true]]
        container["Config"] = [
            "Image": "wiki:2", "Cmd": ["serve"],
            "Env": ["PATH=/bin", "DB_HOST=172.17.0.1", "DB_NAME=wiki", "DB_PASSWORD=123456", "API_TOKEN=inline-token"],
        ]
        for (key, value) in ["project": "wiki", "service": "web", "project.config_files": "/opt/wiki/compose.yml"] {
            container["Config"]["Labels"]["com.docker.compose.\(key)"] = .string(value)
        }
        container["HostConfig"]["PortBindings"]["80/tcp"] = [["HostIp": "127.0.0.1", "HostPort": "8001"]]
        container["Mounts"] = [["Type": "bind", "Source": "/opt/wiki/data", "Destination": "/data"]]
        var old = OldServer(found: [
            "file": ["/opt/wiki/compose.yml": compose, "/opt/wiki/.env": "PASS=123456\r\n"],
            "directory": ["/opt/wiki/data": "2048 10"], "host": ["addresses": "172.17.0.1"],
            "web": ["nginx": "server { server_name wiki.example; location / { proxy_pass http://127.0.0.1:8001; } }"],
            "sql": [
                "all":
                    "wiki\tsize\t\t100\nwiki\tuser\twiki@%\t*6BB4837EB74329105EE4568DDA7DC67ED2CA2AD9\nwiki\tkey\tlog\tNULL"
            ],
            "cron": ["/etc/crontab": "*/5 * * * * root docker exec wiki-web-1 tidy --all"],
        ])
        edit(&container, &old)
        let image =
            #"[{"Id":"sha256:1","RepoDigests":["wiki@sha256:\#(String(repeating: "a", count: 64))"],"Config":{"Cmd":["serve"],"Env":["PATH=/bin"]}}]"#
        old.found["docker"] = [
            "containers": String(decoding: try JSONEncoder().encode([container]), as: UTF8.self), "images": image,
        ]
        return Adoption(
            old,
            login: "root@old",
            estate: try #require(EstateReader.read(text, file: "").value),
            text: text,
            source: FileSource([:]),
            secrets: [:]
        )
    }

    @Test func `a cron job keeps its user, and the report names its time zone`() throws {
        let adoption = try Self.adopted { _, old in
            old.found["cron"] = ["/etc/crontab": "0 8,20 * * * root docker exec -u www-data wiki-web-1 tidy"]
            old.found["host"]?["zone"] = "Europe/Stockholm"
        }
        #expect(EstateReader.read(adoption.estateText, file: "").value?.jobs.first?.user == "www-data")
        #expect(adoption.report.contains("timezone: Europe/Stockholm"))
    }

    @Test func `the nginx of a Discourse learns its visitors' addresses from the edge`() throws {
        let adoption = try Self.adopted { container, _ in
            container["Config"]["Env"] = ["DISCOURSE_HOSTNAME=wiki.example"]
        }
        let settings: String = adoption.files["stacks/wiki/real-ip.conf"] ?? ""
        #expect(settings.hasSuffix("set_real_ip_from 172.30.0.0/16;\nreal_ip_header X-Real-IP;\n"))
        let all: String = adoption.files.values.joined()
        #expect(all.contains("./real-ip.conf:/etc/nginx/conf.d/outlets/server/real-ip-header.conf:ro"))
    }

    @Test func `a Compose project keeps its file, and gets its route, database and job, with no password in any file`()
        throws
    {
        let adoption = try Self.adopted()
        #expect(adoption.entries.flatMap(\.obstacles) == [])
        let estate = try #require(EstateReader.read(adoption.estateText, file: "").value)
        #expect(estate.stacks.map(\.from) == ["root@old"])
        #expect(estate.stacks.flatMap(\.routes).map(\.hostName) == ["wiki.example"])
        #expect(estate.jobs.map(\.command) == [["sh", "-c", "tidy --all"]])
        #expect(adoption.secrets[estate.database?.databases.first?.owner.password.name ?? ""]?.reveal() == "123456")
        #expect(adoption.files["stacks/wiki/compose.yml"]?.hasPrefix("# mine") == true)
        let all = adoption.files.values.joined() + adoption.estateText + adoption.report
        #expect(!all.contains("123456"))
        #expect(!all.contains("inline-token"))
        #expect(all.contains("trivet-db.internal"))
        #expect(all.contains("wiki:2@sha256:a"))
        #expect(all.contains("Galera needs a primary key"))
        let again = try Self.adopted(text: adoption.estateText)
        #expect(again.estateText == adoption.estateText)
        #expect(again.files.isEmpty)
    }

    @Test func `an outdated Compose file is rebuilt from the containers, without the image's defaults`() throws {
        let adoption = try Self.adopted { container, _ in
            container["Config"]["Env"] = ["PATH=/bin", "PRICE=$5"]
            container["HostConfig"]["CapAdd"] = ["NET_ADMIN"]
        }
        let text = try #require(adoption.files["stacks/wiki/compose.yaml"])
        #expect(text.contains("$$5"))
        #expect(text.contains("NET_ADMIN"))
        #expect(!text.contains("PATH"))
        #expect(!text.contains("serve\n"))
        #expect(adoption.report.contains("does not match them"))
    }

    @Test func `the file of a stack is found in the volume of Portainer`() throws {
        let adoption = try Self.adopted { _, old in
            old.found["file"] = [
                "/portainer/compose/7/docker-compose.yml": Self.compose.replacing("${PASS}", with: "${DB_PASSWORD}")
            ]
        }
        #expect(adoption.entries.map(\.origin) == ["/portainer/compose/7/docker-compose.yml"])
    }

    @Test func `a site behind a login gets no route`() throws {
        let adoption = try Self.adopted { _, old in
            old.found["web"]?["nginx"]?.replace("location", with: "auth_basic on; location")
        }
        #expect(adoption.entries.map(\.routes) == [[]])
        #expect(adoption.report.contains("restricts access to this site"))
    }

    @Test func `a privileged application or one that shares files is reported and not added`() throws {
        let privileged = try Self.adopted { container, _ in container["HostConfig"]["Privileged"] = true }
        let shared = try Self.adopted { _, old in
            old.found["web"]?["apache"] =
                "<VirtualHost *:80>\nServerName a.example\nDocumentRoot /opt/wiki/data\n</VirtualHost>"
        }
        #expect(privileged.estateText == Self.text)
        #expect(privileged.report.contains("is privileged"))
        #expect(shared.files.isEmpty)
        #expect(shared.report.contains("the application shares /opt/wiki/data with wiki"))
    }

    @Test(arguments: [
        ("* * * * *", "* * * * *"), ("7 */6 * * *", "7 */6 * * *"), ("5 3 * * 7", "5 3 * * 7"),
        ("@daily", "@daily"), ("0 0 1 * *", "0 0 1 * *"), ("0 9 * * 1-5", "0 9 * * 1-5"), ("@reboot", ""),
    ])
    func `a cron schedule becomes a job schedule, unless it runs at reboot`(times: String, schedule: String) {
        #expect(CronLine("\(times)\troot  true", user: nil).map { $0.schedule ?? "" } == schedule)
    }
}
