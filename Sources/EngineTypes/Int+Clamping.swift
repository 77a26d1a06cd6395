extension Int {
    /// The nearest whole number towards zero; 0 of what is no number. Where a number of somebody else does not fit, `Int(_:)` ends
    /// the process.
    package init(clamping number: Double) {
        self = number.isNaN ? 0 : number >= 0x1p63 ? .max : number <= -0x1p63 ? .min : Int(number)
    }
}
