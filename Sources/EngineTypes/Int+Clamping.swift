extension Int {
    /// Rounds towards zero, clamps to the range of `Int`, and maps NaN to 0. Use it for external numbers, because
    /// `Int(_:)` crashes on a value that does not fit.
    package init(clamping number: Double) {
        self = number.isNaN ? 0 : number >= 0x1p63 ? .max : number <= -0x1p63 ? .min : Int(number)
    }
}
