/// The used and total amount of a resource. The unit is bytes, unless the property that holds it says otherwise.
package struct Amount: Sendable, Equatable, Codable {
    package var used: Int
    package var total: Int

    package init(used: Int, total: Int) {
        self.used = used
        self.total = total
    }
}
