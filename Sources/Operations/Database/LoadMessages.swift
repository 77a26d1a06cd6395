import DataStores
import Engines
import Planning

/// The errors of `trivet db load` for MariaDB. Each says what state the database is in.
struct LoadMessages {
    private static let fixing = "fix the error, then run the same command again"
    private static let direct = "add --direct to load without a trial"

    let job: MariaDBLoad
    let source: String
    /// The amount of SQL so far, such as `12 MiB in 3 s`.
    let progress: String

    /// Whether the database is certainly as it was.
    func isUntouched(after error: any Error) -> Bool {
        if case .prepare = job.action { return true }
        guard let reason = (error as? MariaDBLoad.Fault)?.reason else { return false }
        let harmless: [MariaDBLoad.Fault.Reason] = [.unprepared, .busy, .noRoom, .notSwapped, .halfReplaced]
        return harmless.contains(reason)
    }

    func failure(for error: any Error, isInterrupted: Bool) -> Failure {
        let isUntouched = self.isUntouched(after: error)
        let again =
            isUntouched
            ? Self.fixing
            : "run the same command to start over (the data loaded so far stays, and a dump replaces its own tables)"
        let fault = error as? MariaDBLoad.Fault
        var failure = Failure.of(error, while: "the load")
        let words: String? = fault?.words ?? failure.words
        if let fault, !isInterrupted || fault.reason != .cutOff {
            failure = inputFailure(fault.reason, again) ?? loadFailure(fault.reason, again)
        } else if case .commit = job.action, failure.isLostResponse {
            failure = Failure(
                isInterrupted ? .interrupted : .unreachable,
                "the result of the load into \(job.database) is unknown, because it continues on the host",
                next: "check the data. Until the load has succeeded, the host keeps the previous data in "
                    + "\(job.previousData) or in the database \(job.replacedTables)"
            )
        } else if isInterrupted {
            let next = isUntouched ? "run the same command to start over" : again
            failure = Failure(.interrupted, "interrupted after \(progress)", next: next)
        } else if failure.isLostResponse {
            failure = Failure(.unreachable, "the connection was lost after \(progress)", next: again)
        }
        let what = isUntouched ? "\(failure.what); \(job.database) was not changed" : failure.what
        return Failure(failure.kind, what, words: words, next: failure.next ?? again)
    }

    /// Returns the errors that say nothing about the SQL's statements.
    private func inputFailure(_ reason: MariaDBLoad.Fault.Reason, _ again: String) -> Failure? {
        switch reason {
        case .cutOff: Failure(.failed, "the transfer to the host was cut off after \(progress)")
        case .noSource: Failure(.refused, "\(source) could not be read after \(progress)")
        case .damaged:
            Failure(.invalid, "\(source) is damaged after \(progress), or its format does not match its file extension")
        case .unfinished:
            Failure(
                .invalid,
                "\(source) is an incomplete dump, because its last lines are missing",
                next: "dump the database again. To load a part of a dump on purpose, add --direct"
            )
        case .notUTF8:
            Failure(
                .invalid,
                "\(source) is not UTF-8 text, and names no other character set",
                next: "save it as UTF-8 instead of UTF-16 or Latin-1, or start it with `SET NAMES latin1;`"
            )
        case .noDump:
            Failure(
                .invalid,
                "\(source) is not an SQL dump",
                next: "give the output of `mariadb-dump`. A compressed file's name must end in .gz or .zst"
            )
        case .longLine:
            Failure(
                .invalid,
                "\(source) has a line of more than \(DumpGuard.mariaDBLine >> 20) MiB, the limit of a statement",
                next: "check that it is an SQL dump, and make it with shorter statements"
            )
        case .noZstd:
            Failure(
                .refused,
                "zstd is missing on the host, so the dump cannot be decompressed",
                next: "run `trivet apply` to install it, or decompress the file locally: "
                    + "zstd -dc FILE | trivet db load \(job.database)"
            )
        case .noRoom:
            Failure(.refused, "the host has no room to try the SQL", next: "free disk space there, or \(Self.direct)")
        case .busy: Failure(.locked, "another load is under way", next: "wait for it, then run the same command again")
        case .noTrial: Failure(.failed, "copying the database for a trial failed", next: "\(again), or \(Self.direct)")
        case .unprepared: Failure(.failed, "preparing the load failed")
        default: nil
        }
    }

    private func loadFailure(_ reason: MariaDBLoad.Fault.Reason, _ again: String) -> Failure {
        let definer = "\(again); if a DEFINER clause was refused and you trust the dump, add --root"
        let failed = "the SQL passed its trial, but failed in \(job.database)"
        let saved =
            "\(job.previousData) on that host has all previous data. Fix the error, then run the same command again"
        switch reason {
        case .rejectedInTrial:
            return Failure(
                .refused,
                "MariaDB rejected the SQL in a trial on a copy",
                next: "\(definer). If the dump names another database, make it again without --databases or "
                    + "--all-databases. Add --root --direct only if the SQL is meant to change those other databases or accounts"
            )
        case .undone:
            let state = "the tables that it dropped are back, but its other changes remain"
            return Failure(.refused, "\(failed); \(state)", next: saved)
        case .notUndone:
            return Failure(.failed, "\(failed), and not all that it dropped or altered could be put back", next: saved)
        case .halfReplaced: return Failure(.refused, "an earlier replacement of \(job.database) has not finished")
        case .notSwapped: return Failure(.refused, "the loaded tables could not be put in place")
        case .swapUnknown:
            return Failure(
                .failed,
                "the swap of the tables was not confirmed, so \(job.database) has either all old or all new ones",
                next: "check `trivet db status`, and run the same command again"
            )
        case .dropped:
            return Failure(
                .failed,
                "the SQL dropped the database \(job.database), which Trivet has created again without any data",
                next: "load a complete dump, or run `trivet restore`"
            )
        case .unchecked:
            return Failure(
                .failed,
                "the SQL has run, but Trivet could not confirm that \(job.database) and its user are intact",
                next: "run `trivet apply`, then check the data"
            )
        default: return Failure(.refused, "MariaDB rejected the SQL", next: definer)
        }
    }
}
