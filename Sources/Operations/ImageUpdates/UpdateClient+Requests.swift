import Planning
package import Systems

extension UpdateClient {
    /// Updates the services that `unit` describes to their new image now, and waits for the result.
    package func take(_ unit: UpdateStatus) async throws -> UpdateStatus {
        if unit.state == .unknown {
            throw Failure(
                .unreachable,
                "\(unit.name): \(unit.reason ?? "")",
                next: "trivet update \(unit.name) --check"
            )
        }
        guard let new = unit.new else { return unit }
        say("\(unit.name): \(new.change)")
        if unit.state != .updating {
            if let rehearsal = new.rehearsal { say("  rehearsal: \(rehearsal)") }
            if let caution = unit.state == .refused ? unit.reason : new.caution {
                say("  ! \(caution)")
                try dialogue.agree(
                    "Update it anyway?",
                    otherwise: "\(unit.name) was not updated"
                )
            }
            try await submit(.now, unit.name, image: new.image)
        }
        let after = try await follow(unit.name)
        guard after.image != new.image else { return after }
        let attempt = after.last?.to == new.image ? after.last : nil
        throw Failure(
            .failed,
            "\(unit.name) was not updated",
            words: attempt == nil ? after.reason : attempt?.outcome,
            next: attempt?.advice(for: unit.name) ?? "trivet update \(unit.name)"
        )
    }

    package func skip(_ name: String) async throws {
        let unit = try await unit(name, otherwise: "no pending update") {
            $0.new != nil && $0.state != .updating
        }
        try await submit(.skip, unit.name, image: unit.new?.image ?? "")
        say(
            "\(unit.name) skips \(unit.new?.change ?? ""); run `trivet update \(unit.name) --check` to look for another image"
        )
    }
}
