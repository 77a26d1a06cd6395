/// How far an estate's authority is replaced by the next one. Pure: what there is goes in, the next step comes out.
///
/// Between two steps all hosts are brought to what the estate says, so that each certificate is trusted wherever it is shown.
/// See docs/internals/security.md, "Replacing the authority".
package struct AuthorityRenewal: Sendable, Equatable {
    /// The next authority is trusted besides the old one.
    package var isBegun: Bool
    /// The next authority signs.
    package var isSigning: Bool
    /// One authority is trusted, and no other.
    package var isAlone: Bool

    package enum Step: Sendable, Equatable {
        case trustNext, signByNext, distrustOld, finish
    }

    package init(isBegun: Bool, isSigning: Bool, isAlone: Bool) {
        self.isBegun = isBegun
        self.isSigning = isSigning
        self.isAlone = isAlone
    }

    package var step: Step {
        if !isBegun { return .trustNext }
        if !isSigning { return .signByNext }
        return isAlone ? .finish : .distrustOld
    }
}
