import Planning

extension UpdateStatus {
    /// Identifies the new image together with its warning, or is nil if the update needs no approval. The console sends
    /// it back, so that a confirmation never applies to an image or a warning that the user has not seen.
    package var approvalCode: String? {
        guard state != .refused, let new, let caution = new.caution else { return nil }
        return String(Digest.sha256("\(new.image) \(caution)").prefix(16))
    }

    /// Throws unless `code` is the current ``approvalCode``.
    package func checkApproval(_ code: String) throws {
        guard code != approvalCode else { return }
        throw Failure(
            .declined,
            "\(name) was not updated, because its new image or its warning has changed",
            next: "trivet update \(name)"
        )
    }
}
