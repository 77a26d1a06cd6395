import Escaping

/// Mounts files that hold a private key. See docs/guides/secrets.md, "Mount a private key".
extension ServiceConversion {
    /// Mounts a secret with mode 0400 if its reader is known. Otherwise it stays readable for all users of the
    /// container, because the image may run as any of them.
    func mountPrivateKey(_ secret: String, named source: String, at target: String, _ cursor: Cursor) {
        let owner = readerOfKey(at: target)
        let mode: Int = owner == nil ? 0o444 : 0o400
        var mount = YAMLValue.texts(["source": secret, "target": target])
        if let owner { mount["uid"] = .text(String(owner)) }
        mount["mode"] = .number(String(mode))
        keyMounts.append(mount)
        usedSecrets.insert(secret)
        parts.remarks.insert("\(source) becomes a secret")
        if let owner {
            cursor.note("converted to a read-only Swarm secret with mode 0400, which belongs to user \(owner)")
        } else {
            cursor.note(
                "this private key is mounted with mode 0444, because Trivet cannot tell which user reads it; if the program requires 0400, see docs/guides/secrets.md#mount-a-private-key"
            )
        }
    }

    /// The ID of the user who reads the key. A container that starts as root may switch to another user first, so root
    /// is assumed only for SSH host keys and for its own home directory.
    private func readerOfKey(at target: String) -> UInt32? {
        let user = (output["user"]?.text ?? "").bytes(before: ":")
        guard ["", "0", "root"].contains(user) else { return UInt32(user) }
        let isForRoot = target.hasBytePrefix("/etc/ssh/") || target.hasBytePrefix("/root/")
        return isForRoot ? 0 : nil
    }
}

extension StackConversion {
    /// Warns about a private key that is stored in the estate's directory, which is meant for version control.
    func warnOfPlainKey(in content: [UInt8], named source: String, _ cursor: Cursor) {
        guard Paths.staysInside(resolvePath(source, at: cursor)), let text = String(validating: content, as: UTF8.self),
            let key = PrivateKeyText.find(in: text), !secrets.seal(key).hasSecrets
        else { return }
        cursor.warn(
            "`\(source)` holds a private key in plain text; store it with `trivet secret set`, as in docs/guides/secrets.md#mount-a-private-key"
        )
    }
}
