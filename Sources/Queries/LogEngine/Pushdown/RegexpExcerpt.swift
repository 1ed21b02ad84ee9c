import LogScan

/// Removes the bytes of a value that can change neither the match of a regular expression nor the groups that are read.
///
///     | regexp `:443/(?P<section>[a-z]+)`       GET https://shop.example:443/cart/7 HTTP/2.0   →   :443/cart/
///     | regexp `"(?P<method>\S+) \S+ [^"]*"`    GET /cart/7 HTTP/2.0                           →   GET / H
///
/// Those are the stretches in which all partial matches fail, and the bytes that leave every partial match in its loop. It finds them
/// with a deterministic automaton whose states are sets of ``RegexStates`` (the subset construction).
final class RegexpExcerpt: SlotExcerpt {
    typealias States = RegexStates.States

    /// A transition that drops its byte. All its bits are set, so that an AND tests several at once.
    private static let skip: UInt8 = 0xFF
    /// A byte beyond ASCII, from which on the value is kept.
    private static let unknown: UInt8 = 0xFE
    private static let setsMax = 64

    let mayReject = false
    /// By set and byte, the next set.
    private let transitions: [UInt8]
    /// By set, whether it has no partial match, and whether a match may end in it.
    private let kinds: [(isIdle: Bool, isMatch: Bool)]

    /// Nil if the automaton is too large, or would keep nearly every byte, as it does around `\b`.
    ///
    /// - Parameters:
    ///   - entering: see ``RegexWays/Passage/entering``.
    ///   - read: the states of the groups that are read.
    init?(_ regex: RegexStates, entering: States, read: States) {
        guard regex.boundaries == 0 else { return nil }
        var sets = [entering]
        var transitions: [UInt8] = []
        while transitions.count < sets.count << 8 {
            let active = sets[transitions.count >> 8]
            for taking in regex.taking {
                var staysInLoops = active & read == 0
                let next = RegexStates.union(active) { state in
                    let next = (regex.greedyEnds & taking) >> state & 1 == 1 ? 1 << state : regex.following[state] & taking
                    if next != 1 << state { staysInLoops = false }
                    return next & ~RegexStates.behind
                }
                let number = sets.firstIndex(of: next) ?? sets.count
                if number == Self.setsMax { return nil }
                if number == sets.count { sets.append(next) }
                transitions.append(staysInLoops ? Self.skip : UInt8(number))
            }
            transitions += repeatElement(Self.unknown, count: 256 - regex.taking.count)
        }
        self.transitions = transitions
        let searching = regex.following[0] & RegexStates.before
        kinds = sets.map { (isIdle: $0 & ~searching == 0, isMatch: $0 & regex.last != 0) }
    }

    func write(_ value: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int? {
        precondition(output.count >= value.count)
        return transitions.withUnsafeBufferPointer { transitions in
            var set = 0
            var at = 0
            var end = 0
            // The output from here on is removed if no partial match of it succeeds.
            var stretch = 0
            var isKept = !kinds[0].isIdle
            while true {
                let row = set << 8
                @inline(__always) func next(_ offset: Int) -> UInt8 { transitions[row | Int(value[at &+ offset])] }
                while at &+ 4 <= value.count && next(0) & next(1) & next(2) & next(3) == Self.skip { at &+= 4 }
                while at < value.count && next(0) == Self.skip { at &+= 1 }
                if at == value.count { return end }
                guard next(0) != Self.unknown else {
                    output.append(value[at...], at: &end)
                    return end
                }
                set = Int(next(0))
                output[end] = value[at]
                end &+= 1
                at &+= 1
                isKept = isKept || kinds[set].isMatch
                guard kinds[set].isIdle else { continue }
                if isKept { stretch = end }
                end = stretch
                isKept = false
            }
        }
    }
}
