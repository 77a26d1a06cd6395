package import Estate
import FoundationEssentials

/// Docker's `config.json`, which carries the logins of registries (docs.docker.com/reference/cli/docker/login).
package enum Logins {
    package static func configuration(_ registries: [RegistryLogin], secrets: [String: Secret]) -> SealedText? {
        guard !registries.isEmpty else { return nil }
        let entries = registries.map { login -> SealedText.Part in
            let password = secrets[login.password.name]?.reveal() ?? ""
            let token = Data("\(login.user):\(password)".utf8).base64EncodedString()
            let key = login.server == ImageReference.hub ? ImageReference.hubLoginKey : login.server
            return .secret(name: login.password.name, Secret("\"\(key)\":{\"auth\":\"\(token)\"}"))
        }
        let separated = entries.enumerated().flatMap { index, part in index == 0 ? [part] : [.text(","), part] }
        return SealedText(parts: [.text(#"{"auths":{"#)] + separated + [.text("}}")])
    }
}
