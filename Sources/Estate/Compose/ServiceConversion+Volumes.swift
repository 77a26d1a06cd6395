import Escaping

extension ServiceConversion {
    /// Non-standard mount keys with which Coolify templates embed a file's content in the mount.
    private static let keysOfCoolify = ["content", "is_directory", "isDirectory", "mode"]

    func volumes(_ mapping: MappingCursor) {
        for item in mapping["volumes"]?.list("a list such as `- data:/var/lib/data`") ?? [] {
            if let mount = item.isMapping ? longVolume(item) : shortVolume(item) { mounts.append(mount) }
        }
        let converted: [YAMLValue] = oneOrMore(mapping["tmpfs"], "a list of directories").compactMap { temporary($0) }
        mounts += converted
        guard let size = mapping["shm_size"], let text = size.value(.size)?.text, let bytes = ByteCount.parse(text)
        else {
            return
        }
        size.note("converted to a tmpfs mount of \(text) at /dev/shm: Swarm has no `shm_size`")
        mounts.append(TemporaryMount.mount(at: "/dev/shm", bytes: bytes))
    }

    private func temporary(at target: String, bytes: Int?, options: [String]) -> YAMLValue {
        let mount = TemporaryMount.mount(at: target, bytes: bytes, options: options)
        // The old and the new task of an update would see the same files.
        if TemporaryMount.options(of: mount) != nil { sharesData = true }
        return mount
    }

    /// Parses a `tmpfs` entry such as `/run` or `/run:size=64m,mode=1777`.
    private func temporary(_ cursor: Cursor) -> YAMLValue? {
        guard let text = cursor.text("a directory such as `/run`") else { return nil }
        let halves = text.split(separator: ":", maxSplits: 1).map(String.init)
        guard let target = halves.first, Paths.isAbsolute(target) else {
            cursor.fault("`\(text)` is not an absolute path in the container", "use a path such as `/run`")
            return nil
        }
        let options = halves.count == 2 ? halves[1].split(separator: ",").map(String.init) : []
        let size = options.first { $0.hasPrefix("size=") }.flatMap { ByteCount.parse(String($0.dropFirst(5))) }
        if let unknown = options.first(where: { !TemporaryMount.isValid(option: $0) }) {
            cursor.fault(
                "`\(unknown)` is not a valid tmpfs option",
                "use options such as `size=64m,mode=1777,uid=33,exec`"
            )
            return nil
        }
        return temporary(at: target, bytes: size, options: options.filter { size == nil || !$0.hasPrefix("size=") })
    }

    /// Converts `tmpfs.mode` to a mount option. As in Compose, a number without a leading zero is decimal. The
    /// exception is 1777, which makes sense only in octal.
    private func modeOption(_ cursor: Cursor) -> String? {
        guard let text = cursor.text("a mode such as `0o1777`") else { return nil }
        let digits = text.trimmingBytePrefix("0o")
        let isOctal = text.hasBytePrefix("0") || text == "1777"
        guard let mode = Int(digits, radix: isOctal ? 8 : 10), (0...0o7777).contains(mode) else {
            cursor.fault("`\(text)` is not a valid mode", "use an octal number such as `0o1777`")
            return nil
        }
        return mode == 0 ? nil : "mode=\(String(mode, radix: 8))"
    }

    /// Parses a mount in Compose's short syntax, `[source:]target[:options]`.
    private func shortVolume(_ cursor: Cursor) -> YAMLValue? {
        guard let text = cursor.text("`data:/var/lib/data`") else { return nil }
        var parts = text.splitBytes(at: ":", keepingEmpty: true)
        let source = parts.count > 1 ? parts.removeFirst() : nil
        let target = parts.removeFirst()
        let options = (parts.first ?? "").split(separator: ",").map(String.init)
        let known: Set<String> = [
            "ro", "rw", "z", "Z", "nocopy", "cached", "delegated", "consistent", "rprivate", "private", "rshared",
            "shared", "rslave", "slave",
        ]
        guard Paths.isAbsolute(target), source != "", parts.count <= 1, options.allSatisfy(known.contains) else {
            cursor.fault("`\(text)` is not a valid volume mount", "use `name:/path`, or `/host/path:/path:ro`")
            return nil
        }
        let isBind = source.map { Paths.isAbsolute($0) || $0.hasBytePrefix(".") || $0.hasBytePrefix("~") } ?? false
        let isReadOnly = options.contains("ro")
        guard var mount = mount(isBind ? "bind" : "volume", source, target, isReadOnly, cursor) else { return nil }
        if let propagation = options.first(where: {
            $0.hasSuffix("private") || $0.hasSuffix("shared") || $0.hasSuffix("slave")
        }), mount["type"]?.text == "bind" {
            mount["bind"] = .mapping([.init(key: "propagation", value: .text(propagation))])
        }
        if options.contains("nocopy"), !isBind {
            mount["volume"] = .mapping([.init(key: "nocopy", value: .flag(true))])
        }
        return mount
    }

    private func longVolume(_ cursor: Cursor) -> YAMLValue? {
        let known =
            ["type", "source", "target", "read_only", "bind", "volume", "tmpfs", "consistency"] + Self.keysOfCoolify
        guard let mapping = cursor.mapping("`{ type: volume, source: data, target: /data }`", known: known),
            let type = mapping.require("type", "add `type: volume`")?.choice(["volume", "bind", "tmpfs"]),
            let target = mapping.require("target", "add `target: /data`")?
                .text("an absolute path", as: "absolute", where: { Paths.isAbsolute($0) })
        else { return nil }
        if type == "tmpfs" {
            let options = mapping["tmpfs"]?.mapping("`{ size: 64M }`", known: ["size", "mode"])
            let mode: String? = options?["mode"].flatMap { modeOption($0) }
            let bytes: Int? = options?["size"]?.value(.size)?.text.flatMap(ByteCount.parse)
            return temporary(at: target, bytes: bytes, options: mode.map { [$0] } ?? [])
        }
        let isReadOnly = mapping["read_only"]?.flag() ?? false
        guard var mount = mount(type, mapping["source"]?.text("the volume's name"), target, isReadOnly, cursor) else {
            return nil
        }
        if type == "bind" {
            let options = mapping["bind"]?.mapping(
                "`{ propagation: rslave }`",
                known: ["propagation", "create_host_path", "selinux", "recursive"]
            )
            if let propagation = options?["propagation"]?.value(.text), mount["type"]?.text == "bind" {
                mount["bind"] = .mapping([.init(key: "propagation", value: propagation)])
            }
        } else {
            let options = mapping["volume"]?.mapping("`{ nocopy: true }`", known: ["nocopy", "subpath", "labels"])
            options?["subpath"]?.fault(
                "Swarm stacks do not support `subpath`",
                "use a separate volume for the subdirectory"
            )
            if let nocopy = options?["nocopy"]?.value(.flag) {
                mount["volume"] = .mapping([.init(key: "nocopy", value: nocopy)])
            }
        }
        return mount
    }

    func mount(_ type: String, _ source: String?, _ target: String, _ isReadOnly: Bool, _ cursor: Cursor)
        -> YAMLValue?
    {
        if type == "bind" {
            if let content = cursor.mappingValue("content")?.text("the file's content") {
                addConfig(Array(content.utf8), named: source ?? target, at: target, isReadOnly: true, cursor)
                return nil
            }
            if let source, !Paths.isAbsolute(source), !source.hasBytePrefix("~") {
                return volume(for: source, at: target, isReadOnly, cursor).flatMap {
                    self.mount("volume", $0, target, isReadOnly, cursor)
                }
            }
            guard checkBind(source, isReadOnly, cursor) else { return nil }
        } else if let source {
            guard parts.volumes.rendered[source] != nil else {
                undeclaredVolumes.append(source)
                let declared = parts.volumes.rendered.keys
                let meant = declared.count > 100 ? nil : Spelling.nearest(to: source, among: declared.sorted())
                let guess = meant.map { "did you mean `\($0)`? Otherwise, " } ?? ""
                cursor.fault(
                    "the volume `\(source)` is not declared",
                    "\(guess)add `volumes: { \(source): {} }` at the top level"
                )
                return nil
            }
            usedVolumes.insert(source)
            volumeUses.append(VolumeUse(volume: source, isReadOnly: isReadOnly, cursor: cursor))
            // Record that the service writes to a volume, so that an update stops the old task before it starts the new
            // one. Volumes with `exclusive: false` are exempt, because they allow concurrent writers.
            if !isReadOnly, parts.volumes.own[source]?.exclusive != false { sharesData = true }
        }
        var mount = YAMLValue.mapping([.init(key: "type", value: .text(type))])
        mount["source"] = source.map(YAMLValue.text)
        mount["target"] = .text(target)
        if isReadOnly { mount["read_only"] = .flag(true) }
        return mount
    }

    private func checkBind(_ source: String?, _ isReadOnly: Bool, _ cursor: Cursor) -> Bool {
        guard let source, Paths.isAbsolute(source) else {
            cursor.fault(
                "`\(source ?? "")` is a path on this machine, but the service runs on the hosts",
                "use a path relative to the Compose file such as `./data`, a named volume, or an absolute path on the hosts"
            )
            return false
        }
        let allowsConcurrentWriters =
            [
                "/etc/localtime", "/etc/timezone", "/var/run/docker.sock", "/run/docker.sock", "/proc", "/sys", "/dev",
                "/dev/null", "/",
            ].contains(source) || source.hasBytePrefix("/sys/") || source.hasBytePrefix("/proc/")
        if !isReadOnly, !allowsConcurrentWriters { sharesData = true }
        return true
    }
}
