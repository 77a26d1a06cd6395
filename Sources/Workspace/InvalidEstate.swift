package import Estate

/// The validation errors in the estate file and its Compose files.
package struct InvalidEstate: Error {
    package var faults: [Fault]

    package init(faults: [Fault]) {
        self.faults = faults
    }
}
