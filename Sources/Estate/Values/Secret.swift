/// A confidential value. It prints as `[secret]` and cannot be encoded.
package struct Secret: Sendable, Equatable, CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    private let value: String

    package init(_ value: String) { self.value = value }

    /// Returns the plain value. Call it only where the value is passed to the program that needs it.
    package func reveal() -> String { value }

    package var description: String { "[secret]" }
    package var debugDescription: String { "[secret]" }
    package var customMirror: Mirror { Mirror(self, children: [:]) }
}

/// A reference to a secret by name, written as `!secret NAME` in the estate file.
package struct SecretReference: Sendable, Equatable, Hashable {
    package var name: String
    package init(_ name: String) { self.name = name }
}
