import EngineTypes
import Escaping
import Estate
import FoundationEssentials

/// Carries over the volumes, files, configs and secrets that an old service mounts.
extension Application {
    /// Docker names an anonymous volume with this many hexadecimal digits.
    private static let anonymousVolumeNameLength = 64

    /// Returns the entries of the service's `volumes` key.
    mutating func mounts(of service: OldService, _ old: OldServer) -> [String] {
        guard service.obstacle == nil else { return [] }
        return service.mounts.filter { !$0.isTimeZone }.compactMap { mount in
            let isDirectory = old.size(of: mount.path) != nil
            return isDirectory ? volumeMount(mount, of: service) : fileMount(mount, of: service, old)
        }
    }

    private mutating func volumeMount(_ mount: OldService.Mount, of service: OldService) -> String {
        var wanted = Paths.name(of: mount.target)
        if let oldName = mount.volume, oldName.count != Self.anonymousVolumeNameLength {
            wanted = String(oldName.trimmingPrefix(service.group + "_"))
        }
        let source = volume(for: mount.path, called: wanted, isDatabase: service.isDatabase)
        return "\(source):\(mount.target)\(mount.isReadOnly ? ":ro" : "")"
    }

    private mutating func fileMount(_ mount: OldService.Mount, of service: OldService, _ old: OldServer) -> String? {
        guard let content = old.bytes("file", mount.path), mount.isReadOnly || old.text("file", mount.path) != nil
        else {
            obstacles.append(
                "\(service.name) mounts \(mount.path), which is neither a directory nor a small configuration file"
            )
            return nil
        }
        let file = "\(Paths.slug(service.name))-\(files.count + binaryFiles.count)-\(Paths.name(of: mount.target))"
        addFile(content, named: file)
        decide(
            MoveDecision.name("file", for: mount.path),
            "\(mount.path) was copied to \(file) and is mounted read-only; check it for passwords before you commit it"
        )
        return "./\(file):\(mount.target):ro"
    }

    private mutating func addFile(_ content: [UInt8], named file: String) {
        if let text = String(validating: content, as: UTF8.self) {
            files[file] = text
        } else {
            binaryFiles[file] = content
        }
    }

    mutating func addConfigsAndSecrets(of service: OldService, _ old: OldServer, _ document: inout YAMLValue) {
        let configs = old.docker("configs")
        for (kind, key) in [("Config", "configs"), ("Secret", "secrets")] {
            for use in service.swarm["TaskTemplate"]["ContainerSpec"]["\(kind)s"].items {
                let name = Paths.slug(use["\(kind)Name"].text ?? "")
                let config = configs.first { $0["ID"] == use["ConfigID"] }
                if let encoded = config?["Spec"]["Data"].text, let data = Data(base64Encoded: encoded) {
                    addFile(Array(data), named: "config-\(name)")
                    document.set([key, name, "file"], to: .text("./config-\(name)"))
                } else if let value = Self.secretValue(in: use["File"], of: service, old) {
                    let wanted = name.uppercased().replacingBytes("-", with: "_")
                    document.set([key, name, "environment"], to: .text(variable(wanted, holding: value)))
                } else {
                    obstacles.append(
                        "the secret \(name) cannot be imported: it must be a text file in /run/secrets of a task on this node"
                    )
                }
                let earlier = document["services"]?[service.name]?[key]?.items ?? []
                let reference = Self.reference(to: name, mountedAs: use["File"])
                document.set(["services", service.name, key], to: .list(earlier + [reference]))
            }
        }
    }

    /// Returns a Swarm secret's value as it was read from a running task on the old server, since Swarm's API does not
    /// reveal secrets.
    private static func secretValue(in file: JSONValue, of service: OldService, _ old: OldServer) -> String? {
        let fileName = (file["Name"].text ?? "").trimmingBytePrefix("/run/secrets/")
        return old.text("secret", "\(service.swarm["Name"].text ?? "")/\(fileName)")
    }

    private static func reference(to source: String, mountedAs file: JSONValue) -> YAMLValue {
        var entry = YAMLValue.texts([
            "source": source, "target": file["Name"].text ?? "", "uid": file["UID"].text ?? "0",
            "gid": file["GID"].text ?? "0",
        ])
        entry["mode"] = file["Mode"].integer.map { .number("\($0)") }
        return entry
    }
}
