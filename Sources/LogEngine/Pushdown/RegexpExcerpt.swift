import LogScan

/// Keeps the stretches of a value in which a match of a regular expression without assertions may lie.
///
///     | regexp `:443/(?P<section>[a-z]+)`      GET https://shop.example:443/cart/7 HTTP/2.0   →   :443/cart/
///
/// A stretch ends with the byte at which no partial match is left, so removing one without a match changes no other.
final class RegexpExcerpt: SlotExcerpt {
    typealias States = RegexStates.States

    let mayReject = false
    private let regex: RegexStates
    /// The partial matches that may reach the slot.
    private let entering: States
    /// By byte, whether a match may begin with it. Any byte beyond ASCII may.
    private let isFirst: [Bool]

    init(_ regex: RegexStates, entering: States) {
        self.regex = regex
        self.entering = entering
        let first = regex.following[0] & ~RegexStates.outside
        isFirst = regex.taking.map { $0 & first != 0 } + repeatElement(true, count: 256 - regex.taking.count)
    }

    func write(_ value: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int? {
        var active = entering
        var at = 0
        var end = 0
        while true {
            var isKept = active != 0
            if !isKept { isFirst.withUnsafeBufferPointer { while at < value.count && !$0[Int(value[at])] { at += 1 } } }
            if at == value.count { return end }
            let start = at
            repeat {
                guard value[at] < regex.taking.count else {
                    output.append(value[start...], at: &end)
                    return end
                }
                let next = RegexStates.union(active | RegexStates.before) { regex.following[$0] }
                active = next & regex.taking[Int(value[at])] & ~RegexStates.outside
                isKept = isKept || active & regex.last != 0
                at += 1
            } while active != 0 && at < value.count
            if isKept || active != 0 { output.append(value[start..<at], at: &end) }
        }
    }
}
