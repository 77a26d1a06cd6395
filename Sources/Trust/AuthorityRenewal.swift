/// The state of a rotation of the certificate authority (CA), from which the next step follows.
///
/// The estate is applied to all hosts between steps, so that every certificate is trusted wherever it is presented.
/// See docs/internals/security.md, "Replacing the authority".
package struct AuthorityRenewal: Sendable, Equatable {
    /// Whether the new CA has been added to the trusted ones.
    package var isBegun: Bool
    /// Whether the new CA signs the certificates.
    package var isSigning: Bool
    /// Whether exactly one CA is trusted.
    package var isAlone: Bool

    package enum Step: Sendable, Equatable {
        case trustNext, signByNext, distrustOld, finish
    }

    package var step: Step {
        if !isBegun { return .trustNext }
        if !isSigning { return .signByNext }
        return isAlone ? .finish : .distrustOld
    }
}
