import Planning
import Testing

extension EndToEnd.PowerAndCables {
    @Test func `nodes that a failover has paused resume without any agent, unless the operator has drained them`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let nodes =
            #"docker node inspect -f '{{index .Spec.Labels "trivet.host"}} {{.Spec.Availability}}' $(docker node ls -q)"#
        try await lab.restoring {
            try await lab.onAll("systemctl stop trivet-agent")
            for (host, availability) in ["kestrel": "pause", "merlin": "pause", "osprey": "drain"] {
                let change = "--label-add trivet.routes-first=yes --availability \(availability)"
                try await lab.on("kestrel", "docker node update \(change) \(TestLab.node(host))").expect(0)
            }
            try await lab.on("kestrel", "systemctl restart trivet-resume-nodes").expect(0)
            try await eventually("the labels are gone", within: .seconds(45)) {
                try await lab.on("kestrel", "docker node ls -q -f node.label=trivet.routes-first").lines.isEmpty
            }
            try await lab.on("kestrel", nodes).says("kestrel active", "merlin active", "osprey drain")
            try await lab.on("kestrel", "docker node update --availability active \(TestLab.node("osprey"))").expect(0)
            try await lab.onAll("systemctl start trivet-agent")
        }
    }

    @Test func `a task whose service gets a label while all nodes are paused starts after they resume`() async throws {
        let lab = try await Labs.shared.weather()
        func setAvailability(_ value: String) async throws {
            for host in lab.names {
                try await lab.on(host, "docker node update --availability \(value) \(TestLab.node(host))").expect(0)
            }
        }
        try await lab.restoring {
            try await setAvailability("pause")
            let image = "$(docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Image}}' trivet-anchor)"
            let create = "docker service create -d --no-resolve-image --name waiting \(image) /usr/bin/sleep 600"
            try await lab.on("kestrel", "\(create) && sleep 1").expect(0)
            try await lab.on("kestrel", "docker service update -d --no-resolve-image --label-add a=b waiting").expect(0)
            try await setAvailability("active")
            try await eventually("the task runs", within: .seconds(60)) {
                try await lab.on("kestrel", "docker service ps waiting --format '{{.CurrentState}}'").words.contains(
                    "Running"
                )
            }
            try await lab.on("kestrel", "docker service rm waiting").expect(0)
        }
    }
}
