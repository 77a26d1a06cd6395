import Escaping
package import Estate
package import Planning

/// Provisions servers from a cloud account. They must exist before any host can be inspected, so they have a separate
/// plan. See docs/guides/provision-servers.md.
package enum ServersSystem: System {
    package static let name = SystemName("servers")
    private static let file = ShellFile(PackageResources.servers_sh)
    private static let installer = ShellFile(PackageResources.install_sh)

    /// The exit code of the ``entering(_:waitingFor:seconds:)`` script when the private address does not appear in
    /// time.
    package static let noInterface: Int32 = 81

    package static func resources(for host: Host, in design: Design) -> [Resource] { [] }

    /// Renders the cloud-init user data. It presets the SSH host key, so that the operator need not verify a
    /// fingerprint, and leaves `/etc/hosts` to Trivet.
    package static func userData(hostname: String, key: Secret, publicKey: String) -> Secret {
        Secret(
            """
            #cloud-config
            { "hostname": \(Quote.json(hostname)), "fqdn": \(Quote.json(hostname)), "manage_etc_hosts": false,
              "ssh_keys": { "ed25519_private": \(Quote.json(key.reveal())), "ed25519_public": \(Quote.json(publicKey)) } }

            """
        )
    }

    /// Returns the setup script for a new server. The script reads the permanent SSH host key from standard input.
    package static func entering(_ server: CloudServer, waitingFor address: String?, seconds: Int) -> String {
        file.script(
            "enter",
            ["\(seconds)", address ?? ""] + server.volumes.enumerated().flatMap { [ServerSpec.disk($0), $1.device] }
        )
    }

    package static func preparingImage(_ packages: [String]) -> String { file.script("prepare_image", packages) }

    /// Returns a script that calls one function of `install.sh` in a rescue system.
    package static func installing(
        _ function: String,
        _ arguments: [String],
        _ values: KeyValuePairs<String, String> = [:]
    ) -> String {
        installer.script(function, arguments, values: values)
    }
}
