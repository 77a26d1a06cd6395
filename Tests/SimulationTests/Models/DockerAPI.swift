import AsyncHTTPClient
import EngineTypes
import Estate
import Foundation
import NIOCore
import NIOHTTP1

/// Serves Docker's HTTP API on one host from the models.
struct DockerAPI {
    let host: SimulatedHost

    private var swarm: SwarmModel { host.world.swarm }

    /// Returns nil for a request that hangs, because it needs a leader that this host does not reach.
    func respond(to request: SimulatedRequest, of agent: AgentProcess) -> HTTPClientResponse? {
        guard request.path != "/version" else { return .init(json: #"{"Version":"26.1.5","ApiVersion":"1.45"}"#) }
        let path: [String] = request.path.split(separator: "/").dropFirst().map { String($0) }
        switch path[0] {
        case "info": return .init(json: #"{"Plugins":{"Volume":["trivet"]},"Swarm":{"NodeID":"\#(host.name)"}}"#)
        case "events":
            host.docker.eventStream = ResponseStream(from: host, to: agent)
            return host.docker.eventStream?.open()
        case "containers" where request.isRead:
            return .init(json: host.docker.containers.filter(\.isListed).jsonList(json))
        case "containers" where path.last == "kill":
            host.docker.containers.first { $0.task.id == path[1] }.map(host.docker.kill)
            return .init(json: "")
        default:
            guard swarm.serves(host) else { return nil }
            return request.isRead ? read(path, query: request.query).map { .init(json: $0) } : update(path, request)
        }
    }

    private func read(_ path: [String], query: String) -> String? {
        switch (path[0], path.dropFirst().first) {
        case ("nodes", nil): return swarm.nodes.jsonList(json)
        case ("nodes", let id?): return swarm.nodes.first { $0.host.name == id }.map(json)
        case ("services", nil):
            return swarm.services.filter { !query.contains("shop") || $0.image != nil }.jsonList(json)
        case ("services", let id?): return swarm.services.first { $0.name == id }.map(json)
        case ("tasks", nil): return tasks(matching: query).jsonList(json)
        case ("configs", nil):
            let filter = JSONValue(parsing: String(query.removingPercentEncoding?.drop { $0 != "{" } ?? ""))["label"]
            let wanted: String = filter.items.first?.text ?? filter.members.keys.first ?? ""
            let specs: [String] = swarm.configs.values.sorted().filter { spec in
                JSONValue(parsing: spec)["Labels"].members.contains { [$0, "\($0)=\($1.text ?? "")"].contains(wanted) }
            }
            return specs.jsonList { #"{"Spec":\#($0)}"# }
        default:
            host.world.fail("The simulation has no model of Docker's \(path).")
            return nil
        }
    }

    /// The agents select either the wanted tasks, or those of some services.
    private func tasks(matching query: String) -> [SwarmTask] {
        if query.isEmpty { return swarm.tasks }
        if query.contains("desired") { return swarm.tasks.filter(\.isWanted) }
        return swarm.tasks.filter { query.contains($0.service.name) }
    }

    /// Performs `docker node update`, whose last argument is the node.
    func updateNode(_ arguments: [String]) {
        guard let node = swarm.nodes.first(where: { $0.host.name == arguments.last }) else { return }
        var labels = node.labels
        for (option, value) in zip(arguments, arguments.dropFirst()) {
            let key = String(value.prefix { $0 != "=" })
            switch option {
            case "--label-add": labels[key] = String(value.dropFirst(key.count + 1))
            case "--label-rm": labels[key] = nil
            case "--availability": swarm.setAvailability(.init(rawValue: value) ?? .active, of: node)
            default: break
            }
        }
        swarm.setLabels(labels, of: node)
    }

    private func update(_ path: [String], _ request: SimulatedRequest) -> HTTPClientResponse {
        let body = String(buffer: request.body)
        let spec = JSONValue(parsing: body)
        if path == ["configs", "create"] {
            let name: String = spec["Name"].text ?? ""
            guard swarm.configs[name] == nil else { return .init(json: #"{"message":"exists"}"#, status: .conflict) }
            swarm.configs[name] = body
        } else if path[0] == "configs" {
            swarm.configs[path[1]] = nil
        } else if let service = swarm.services.first(where: { $0.name == path[1] }),
            request.query == "version=\(service.version)"
        {
            update(service, to: spec)
        } else if let node = swarm.nodes.first(where: { $0.host.name == path[1] }),
            request.query == "version=\(node.version)"
        {
            swarm.setAvailability(.init(rawValue: spec["Availability"].text ?? "") ?? .active, of: node)
            swarm.setLabels(spec["Labels"].members.compactMapValues(\.text), of: node)
        } else {
            return .init(json: #"{"message":"update out of sequence"}"#, status: .internalServerError)
        }
        return .init(json: "")
    }

    private func update(_ service: SwarmService, to spec: JSONValue) {
        if let shop = host.world.shop, service === shop.service { return shop.update(to: spec, through: host) }
        let replicas = Int(spec["Mode"]["Replicated"]["Replicas"].integer ?? 0)
        if replicas != service.replicas { host.world.note("\(service.name) has \(replicas) replicas") }
        if replicas > service.replicas { host.reach(.addingReplica) }
        service.replicas = replicas
        service.labels = spec["Labels"].members.compactMapValues(\.text)
        service.constraints = spec["TaskTemplate"]["Placement"]["Constraints"].items.compactMap(\.text)
        // The model never reports this counter, so a spec has it only if the sender has just raised it.
        if spec["TaskTemplate"]["ForceUpdate"].integer != nil { swarm.restart(service.name) }
        swarm.didChange(service)
    }

    private func json(_ node: SwarmNode) -> String {
        let reachability = swarm.serves(node.host) ? "reachable" : "unreachable"
        return """
            {"ID":"\(node.host.name)","Version":{"Index":\(node.version)},"Description":{"Hostname":"\(node.host.name)"},
            "Spec":{"Role":"manager","Availability":"\(node.availability.rawValue)","Labels":\(node.labels.isEmpty ? "{}" : node.labels.json)},
            "Status":{"State":"\(node.state.rawValue)","Addr":"\(node.host.address)"},
            "ManagerStatus":{"Leader":\(node.host === swarm.leader),"Reachability":"\(reachability)"}}
            """
    }

    private func json(_ service: SwarmService) -> String {
        if let shop = host.world.shop, service === shop.service { return shop.json }
        let mount = service.volume.map { #"{"Type":"volume","Source":"\#($0)"}"# } ?? ""
        let running: Int = swarm.wantedTasks(of: service).count { $0.state == .running }
        let labels = service.labels.isEmpty ? "{}" : service.labels.json
        let order = service.isSpread ? "start-first" : "stop-first"
        return """
            {"ID":"\(service.name)","Version":{"Index":\(service.version)},
            "ServiceStatus":{"DesiredTasks":\(service.replicas),"RunningTasks":\(running)},
            "Spec":{"Name":"\(service.name)","Labels":\(labels),"UpdateConfig":{"Order":"\(order)"},
            "Mode":{"Replicated":{"Replicas":\(service.replicas)}},"TaskTemplate":{
            "ContainerSpec":{"Mounts":[\(mount)]},"Placement":{"Constraints":\(service.constraints.jsonList { "\"\($0)\"" })}}}}
            """
    }

    private func json(_ task: SwarmTask) -> String {
        let error = task.state == .pending ? "no suitable node (scheduling constraints not satisfied on 3 nodes)" : ""
        let ports = #","PortStatus":{"Ports":[{"TargetPort":80,"PublishedPort":\#(task.port),"PublishMode":"host"}]}"#
        let image: String = task.image.map { #""Spec":{"ContainerSpec":{"Image":"\#($0)"}},"# } ?? ""
        return """
            {\(image)"ID":"\(task.id)","ServiceID":"\(task.service.name)","NodeID":"\(task.node?.host.name ?? "")","Slot":1,
            "CreatedAt":"\(task.created)","DesiredState":"\(task.isWanted ? "running" : "shutdown")",
            "Status":{"State":"\(task.state.rawValue)","Err":"\(error)"\(task.image == nil ? "" : ports)}}
            """
    }

    private func json(_ container: DockerModel.Container) -> String {
        let mount = container.volume.map { #"{"Type":"volume","Driver":"trivet","Name":"\#($0)"}"# } ?? ""
        return #"{"Id":"\#(container.task.id)","State":"\#(container.state.rawValue)","Mounts":[\#(mount)]}"#
    }
}
