import LogScan

/// All ways that a match can take through lines of a template, whatever their slots hold.
///
/// Where each of them passes a slot inside one loop that takes every byte the slot may have, the value decides nothing: with another in its place
/// there are the same ways, in the same order, and so the same match.
struct RegexWays {
    typealias States = RegexStates.States

    struct Passage {
        /// Those that may take bytes of the slot.
        var states: States
        /// The partial matches that may reach it, and ``RegexStates/before`` if another may still begin.
        var entering: States
        /// The value decides nothing.
        var isWhole: Bool
    }

    /// A character of the template, or a slot.
    private struct Step {
        /// States that take some of what may stand here, and those that take all of it.
        var possible: States
        var sure: States
        var slot: SlotBytes?
    }

    private let regex: RegexStates
    private var steps: [Step] = []

    private static let templateBytesMax = 2048

    /// Nil unless the template is ASCII, and short enough.
    init?(_ regex: RegexStates, template: [UInt8], slots: [SlotBytes]) {
        guard template.count <= Self.templateBytesMax, template.allSatisfy({ $0 < 0x80 }) else { return nil }
        self.regex = regex
        var slots = slots.makeIterator()
        for byte in template {
            guard byte == 0, let slot = slots.next() else {
                steps.append(Step(possible: regex.taking[Int(byte)], sure: regex.taking[Int(byte)]))
                continue
            }
            let taking = slot.ascii.map { regex.taking[Int($0)] }
            steps.append(
                Step(
                    possible: slot.isASCII ? taking.reduce(RegexStates.outside, |) : .max,
                    sure: slot.isASCII && !slot.mayBeEmpty ? taking.reduce(regex.loops, &) : RegexStates.outside, slot: slot))
        }
        // The first match counts: none begins behind one that every line has.
        // A leading loop that takes the whole line makes it begin at the first character.
        let lastStart = steps.allSatisfy { $0.sure & regex.leadingLoop != 0 } ? 0 : sureStart
        for at in lastStart..<steps.count { steps[at].possible &= ~RegexStates.before }
    }

    /// By slot, and the range of the template in which matches can lie.
    var passages: (bySlot: [Passage], span: Range<Int>) { passages(won: Array(repeating: 0, count: steps.count)) }

    /// The slots on which it depends whether a line matches at all. A way ends as soon as it is sure to lead to a match.
    var decidingSlots: [Int] {
        let all = States.max >> (States.bitWidth - regex.following.count)
        var (won, later) = ([States](), regex.last)
        for step in steps.reversed() {
            later = leading(all, to: step.sure & later)
            won.append(later)
        }
        return passages(won: won.reversed()).bySlot.enumerated().filter { !$0.element.isWhole }.map(\.offset)
    }

    /// - Parameter won: by step, the states before it that are not followed any further.
    private func passages(won: [States]) -> (bySlot: [Passage], span: Range<Int>) {
        var reached = RegexStates.before
        var forward: [(before: States, inside: States, won: States)] = []
        for (step, won) in zip(steps, won) {
            let ended = reached & won
            reached &= ~won
            let entered = RegexStates.union(reached) { regex.following[$0] } & step.possible
            let inside = RegexStates.closure(entered) { RegexStates.union($0) { following($0, inside: step) } }
            forward.append((reached, inside, ended))
            reached = inside | (step.slot?.mayBeEmpty == true ? reached : 0)
        }
        var (useful, passages): (States, [Passage]) = (reached & regex.last, [])
        var span: Range<Int>?
        for (at, reached) in forward.enumerated().reversed() {
            let step = steps[at]
            let inside = RegexStates.closure(useful & reached.inside) { later in
                RegexStates.union(reached.inside) { following($0, inside: step) & later == 0 ? 0 : 1 << $0 }
            }
            if inside & ~RegexStates.outside != 0 { span = at..<(span?.upperBound ?? at + 1) }
            let across = step.slot?.mayBeEmpty == true ? useful & reached.before : 0
            if step.slot != nil {
                let changes = RegexStates.union(inside) { following($0, inside: step) & inside & ~(1 << $0) }
                let isWhole = (inside | across) & ~step.sure == 0 && changes == 0
                passages.append(Passage(states: inside, entering: reached.before & ~RegexStates.behind, isWhole: isWhole))
            }
            useful = leading(reached.before, to: inside) | across | reached.won
        }
        return (passages.reversed(), span ?? 0..<0)
    }

    /// The first step at which every line has a match; their count where there is none.
    private var sureStart: Int {
        var (start, later) = (steps.count, States?.none)
        for at in steps.indices.reversed() {
            let ending = later.map { leading(steps[at].sure, to: $0) } ?? steps[at].sure & regex.last
            if ending & regex.following[0] & ~RegexStates.before != 0 { start = at }
            later = ending
        }
        return start
    }

    /// States that may take the next byte of the same value.
    private func following(_ state: Int, inside step: Step) -> States {
        if step.slot == nil { return 0 }
        return (regex.greedyEnds & step.sure) >> state & 1 == 1 ? 1 << state : regex.following[state] & step.possible
    }

    private func leading(_ states: States, to later: States) -> States {
        RegexStates.union(states) { regex.following[$0] & later == 0 ? 0 : 1 << $0 }
    }
}
