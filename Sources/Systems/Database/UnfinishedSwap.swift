import Escaping
import FoundationEssentials
import Planning

/// A replacement of a database's tables in steps that has begun and not ended. The database lacks tables meanwhile.
package struct UnfinishedSwap: Sendable, Equatable {
    /// A query that prints one line for each swap.
    package static let listing = """
        SELECT JSON_ARRAY(schema_name, schema_comment) AS unfinished_swap FROM information_schema.schemata AS swap
        WHERE \(DatabaseNames.isSwapRecord);
        """

    package let name: String
    package let other: String
    /// The database that receives the old tables, and whose comment records the swap.
    package let aside: String

    /// Reads a line of ``listing``. Returns nil if the comment is not a record of a swap.
    package init?(line: String) throws {
        let record: [String] = try JSONDecoder().decode([String].self, from: Data(line.utf8))
        let fields: [String] = (record.last ?? "").splitBytes(at: "/", keepingEmpty: true)
        guard fields.count == 4 else { return nil }
        (name, other, aside) = (fields[1], fields[2], record[0])
    }

    package var problem: String {
        "the database \(name) is unavailable, because its replacement by \(other) has not finished".visible
    }

    /// The command that finishes the swap after an interruption.
    package var command: String { "trivet db replace \(name) \(other)".visible }
}
