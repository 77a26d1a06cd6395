package import Estate

/// Faults in what the operator wrote.
package struct InvalidEstate: Error {
    package var faults: [Fault]

    package init(faults: [Fault]) {
        self.faults = faults
    }
}
