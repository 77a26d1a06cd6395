import Escaping
package import Estate
package import Planning

/// Servers from an account. They come before any host can be asked, so they have a plan of their own. See docs/guides/provision-servers.md.
package enum ServersSystem: System {
    package static let name = SystemName("servers")
    private static let file = ShellFile(PackageResources.servers_sh)
    private static let installer = ShellFile(PackageResources.install_sh)

    /// How ``entering(_:waitingFor:seconds:)`` ends when something does not appear.
    package static let noInterface: Int32 = 81

    package static func resources(for host: Host, in design: Design) -> [Resource] { [] }

    /// The first host key is known before the first connection, so nobody compares fingerprints. cloud-init leaves `/etc/hosts` to Trivet.
    package static func userData(hostname: String, key: Secret, publicKey: String) -> Secret {
        Secret(
            """
            #cloud-config
            { "hostname": \(Quote.json(hostname)), "fqdn": \(Quote.json(hostname)), "manage_etc_hosts": false,
              "ssh_keys": { "ed25519_private": \(Quote.json(key.reveal())), "ed25519_public": \(Quote.json(publicKey)) } }

            """
        )
    }

    /// Its input is the lasting host key.
    package static func entering(_ server: CloudServer, waitingFor address: String?, seconds: Int) -> String {
        file.script(
            "enter",
            ["\(seconds)", address ?? ""] + server.volumes.enumerated().flatMap { [ServerSpec.disk($0), $1.device] }
        )
    }

    package static func preparingImage(_ packages: [String]) -> String { file.script("prepare_image", packages) }

    /// A function of the script that runs in a rescue system.
    package static func installing(
        _ function: String,
        _ arguments: [String],
        _ values: KeyValuePairs<String, String> = [:]
    ) -> String {
        installer.script(function, arguments, values: values)
    }
}
