/// The encoding of international host names, with the parameters of RFC 3492.
enum Punycode {
    private static let alphabet = Array("abcdefghijklmnopqrstuvwxyz0123456789".utf8)
    private static let base = 36
    private static let largestThreshold = 26
    private static let skew = 38
    private static let firstDamping = 700

    static func encode(_ codePoints: [Int]) -> String {
        var output: [UInt8] = codePoints.filter { $0 < 128 }.map { UInt8($0) }
        let asciiCount = output.count
        if asciiCount > 0 { output.append(UInt8(ascii: "-")) }
        var handled = asciiCount
        var next = 128
        var delta = 0
        var bias = 72
        for current in Set(codePoints).sorted() where current >= 128 {
            delta += (current - next) * (handled + 1)
            for point in codePoints {
                if point < current { delta += 1 }
                guard point == current else { continue }
                output += digits(of: delta, bias: bias)
                let damping = handled == asciiCount ? firstDamping : 2
                handled += 1
                bias = adaptedBias(after: delta / damping, handled: handled)
                delta = 0
            }
            delta += 1
            next = current + 1
        }
        return String(decoding: output, as: UTF8.self)
    }

    private static func digits(of delta: Int, bias: Int) -> [UInt8] {
        var output: [UInt8] = []
        var rest = delta
        var position = base
        while true {
            let threshold: Int = min(max(position - bias, 1), largestThreshold)
            if rest < threshold { return output + [alphabet[rest]] }
            let division = (rest - threshold).quotientAndRemainder(dividingBy: base - threshold)
            output.append(alphabet[threshold + division.remainder])
            rest = division.quotient
            position += base
        }
    }

    private static func adaptedBias(after dampedDelta: Int, handled: Int) -> Int {
        let divisor = base - 1
        let limit: Int = divisor * largestThreshold / 2
        var delta: Int = dampedDelta + dampedDelta / handled
        var bias = 0
        while delta > limit {
            delta /= divisor
            bias += base
        }
        let fraction: Int = base * delta / (delta + skew)
        return bias + fraction
    }
}
