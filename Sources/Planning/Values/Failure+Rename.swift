extension Failure {
    /// The estate file has another name for a host than the estate's engines have.
    package static func renamed(host: String, from former: String, words: String? = nil) -> Failure {
        Failure(
            .refused,
            "this host is called \(former) in this estate, and cannot be renamed in place",
            host: host,
            words: words,
            next:
                "write `\(former)` again under `hosts:` in the estate file. If \(host) is another machine, correct its addresses. See \"Renaming a host\" in docs/guides/provision-servers.md"
        )
    }
}
