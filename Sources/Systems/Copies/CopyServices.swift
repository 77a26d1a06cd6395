package import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Planning

/// Derives the Swarm network and services of a copy from those of its stack.
///
/// The only network is internal, and every mount is replaced. The services lack the stack's label, so the edge, backups,
/// jobs and alerts ignore them.
package struct CopyServices: Sendable {
    /// The capabilities that Docker gives every container. Any other could lead out of the copy.
    private static let usualCapabilities: Set<String> = [
        "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "NET_RAW",
        "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
    ]
    private static let gatewayProgram = "/trivet"

    private let copy: StackCopy
    private let node: String

    package init(_ copy: StackCopy, node: String) {
        self.copy = copy
        self.node = node
    }

    /// Swarm tries to pull even a local image. The name `localhost` keeps that attempt on the host.
    package static func gatewayImage(of name: String) -> String { "localhost:1/trivet-gate:\(name)" }

    /// Whether a service takes part. A deployment's job does if its image changes, because it may migrate the data.
    package func includes(_ service: Docker.Service) -> Bool {
        service.isJob ? copy.images[service.spec.name] != nil : service.usualReplicas != 0
    }

    /// Returns the request that creates the network, or nil if all address ranges are taken.
    ///
    /// An internal network has no default route, so it must contain the databases' usual address. Swarm lets networks
    /// share a subnet if they assign addresses from different parts of it.
    package func network(beside others: [JSONValue]) -> JSONValue? {
        var request: JSONValue = [
            "Name": .string(StackCopy.network(of: copy.name)), "Driver": "overlay", "Internal": true,
            "CheckDuplicate": true, "Labels": labels,
        ]
        let parts: [Int] = copy.databases?.address.splitBytes(at: ".").compactMap { Int($0) } ?? []
        guard parts.count == 4 else { return request }
        let taken: [String] = others.flatMap { $0["IPAM"]["Config"].items }.compactMap { $0["IPRange"].text }
        func address(_ offset: Int) -> String {
            "\(parts[0]).\(parts[1]).\(parts[2] / 4 * 4 + offset / 256).\(offset % 256)"
        }
        let own: Int = (parts[2] % 4 * 256 + parts[3]) / 64 * 64
        guard
            let start = stride(from: 0, to: 1024, by: 64).first(where: {
                $0 != own && !taken.contains("\(address($0))/26")
            })
        else { return nil }
        let range: JSONValue = [
            "Subnet": .string("\(address(0))/22"), "IPRange": .string("\(address(start))/26"),
            "Gateway": .string(address(start + 1)),
        ]
        request["IPAM"] = ["Driver": "default", "Config": [range]]
        return request
    }

    /// - Parameter program: Trivet's program on the host.
    package func gateway(running program: String) throws -> JSONValue {
        let settings = String(decoding: try JSONEncoder().encode(CopyLinks(copy)), as: UTF8.self)
        let mount: JSONValue = [
            "Type": "bind", "Source": .string(program), "Target": .string(Self.gatewayProgram), "ReadOnly": true,
        ]
        let container: JSONValue = [
            "Image": .string(Self.gatewayImage(of: copy.name)),
            "Command": [.string(Self.gatewayProgram), .string(CopyLinks.command), .string(settings)],
            "User": "65534:65534", "ReadOnly": true, "CapabilityDrop": ["ALL"], "Mounts": [mount],
        ]
        // The databases listen in this container's network namespace, so a replacement would be of no use.
        let task: JSONValue = [
            "ContainerSpec": container, "RestartPolicy": ["Condition": "on-failure", "MaxAttempts": 2],
        ]
        var spec = spec(named: StackCopy.gateway(of: copy.name), task: task, aliases: [])
        let snapshots: [String] = [copy.snapshot] + copy.past.compactMap(\.snapshot.cephSnapshot)
        spec["Labels"][Labels.copySnapshots] = .string(snapshots.unique.joined(separator: " "))
        return spec
    }

    /// - Parameter places: the copy's file or directory for each source of a mount.
    package func spec(like model: JSONValue, places: [String: String]) -> JSONValue {
        let live: String = model["Name"].text ?? ""
        var task = model["TaskTemplate"]
        let aliases: [JSONValue] = task["Networks"].items.flatMap { $0["Aliases"].items } + [model["Name"]]
        var container: JSONValue = task["ContainerSpec"]
        container["Mounts"] = .array(container["Mounts"].items.compactMap { Self.isolated($0, places: places) })
        container["CapabilityAdd"] = .array(
            container["CapabilityAdd"].items.filter {
                Self.usualCapabilities.contains($0.text?.trimmingBytePrefix("CAP_") ?? "")
            }
        )
        if let image = copy.images[live] { container["Image"] = .string(image) }
        // Nothing restarts a container that is slow to migrate its data, and no probe's delay holds up the start.
        container["Healthcheck"] = ["Test": ["NONE"]]
        task["ContainerSpec"] = container
        task["Resources"]["Reservations"] = .null
        // The services start at once, so one may fail until its dependency is ready.
        let isLasting: Bool =
            task["RestartPolicy"]["Condition"].text ?? "any" == "any" && model["Labels"][Labels.run] == .null
        task["RestartPolicy"] = ["Condition": .string(isLasting ? "any" : "on-failure"), "Delay": 2_000_000_000]
        // A broken copy must not keep its host busy for a day.
        task["RestartPolicy"]["MaxAttempts"] = 30
        return spec(named: copy.name(ofService: live), task: task, aliases: aliases.compactMap(\.text).unique)
    }

    private var labels: JSONValue {
        [
            Labels.copyOf: .string(copy.stack), Labels.oneOff: .string(copy.name), Labels.copyHost: .string(copy.host),
            Labels.copyEnds: .string("\(Int(copy.ends.timeIntervalSince1970))"),
        ]
    }

    private func spec(named name: String, task: JSONValue, aliases: [String]) -> JSONValue {
        var task = task
        task["ContainerSpec"]["Labels"] = labels
        task["ContainerSpec"]["StopSignal"] = "SIGKILL"
        // Older versions of Docker pass an internal network's DNS queries on to the host's resolver.
        task["ContainerSpec"]["DNSConfig"] = ["Nameservers": ["127.0.0.1"]]
        // Another driver would send the copy's lines to the live application's log server.
        task["LogDriver"] = .null
        let network: String = StackCopy.network(of: copy.name)
        task["Networks"] = [["Target": .string(network), "Aliases": .array(aliases.map(JSONValue.string))]]
        task["Placement"] = ["Constraints": [.string("node.id==\(node)")]]
        var labels = labels
        labels[Labels.run] = .string(copy.purpose.rawValue)
        return [
            "Name": .string(name), "Labels": labels, "TaskTemplate": task, "Mode": ["Replicated": ["Replicas": 1]],
            "EndpointSpec": ["Mode": "dnsrr"],
        ]
    }

    /// Returns a mount through which the copy reaches nothing that is live. A volume without a copy starts empty.
    private static func isolated(_ mount: JSONValue, places: [String: String]) -> JSONValue? {
        if mount["Type"].text == "tmpfs" { return mount }
        guard let place = mount["Source"].text.flatMap({ places[$0] }) else {
            return mount["Type"].text == "volume" ? ["Type": "volume", "Target": mount["Target"]] : nil
        }
        return ["Type": "bind", "Source": .string(place), "Target": mount["Target"], "ReadOnly": mount["ReadOnly"]]
    }
}

extension CopyServices {
    /// Whether a service or a network belongs to a copy that has had its time, or whose host is gone.
    package static func isAbandoned(labels: [String: String], now: Int, readyHosts: Set<String>) -> Bool {
        guard labels[Labels.copyOf] != nil else { return false }
        let ends: Int = labels[Labels.copyEnds].flatMap { Int($0) } ?? 0
        return ends < now || !readyHosts.contains(labels[Labels.copyHost] ?? "")
    }
}
