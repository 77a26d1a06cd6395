/// How much of something there is, and is used. The unit is bytes, unless the property says otherwise.
package struct Amount: Sendable, Equatable, Codable {
    package var used: Int
    package var total: Int

    package init(used: Int, total: Int) {
        self.used = used
        self.total = total
    }
}
