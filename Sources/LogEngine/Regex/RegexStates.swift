import LogModel

/// A pattern as states, one for each character that it names, and which may follow which (Glushkov, "The abstract theory of automata", 1961).
///
/// Two more take what stands before a match and behind it, so that a way through them takes a whole line.
struct RegexStates: Sendable {
    /// A bit for each state.
    typealias States = UInt128

    static let before: States = 1
    static let behind: States = 2
    static let outside = before | behind

    /// By state those that may take the next character.
    private(set) var following: [States] = [0, behind]
    /// By ASCII character those that take it.
    private(set) var taking = [States](repeating: outside, count: 128)
    /// Those with which a line may end.
    private(set) var last: States = 0
    /// Those that take any number of characters: `\d+`.
    private(set) var loops = outside
    /// Loops that end the pattern, and take all they can.
    private(set) var greedyEnds: States = 0
    /// The loop of a pattern that begins as `.*` does; else empty.
    private(set) var leadingLoop: States = 0
    /// Those of each named group.
    private(set) var groups: [String: States] = [:]
    /// Whether it has `^`, `$` or `\b`.
    private(set) var hasAssertions = false
    private var work = 0

    /// What a piece of the pattern begins and ends with.
    private struct Piece {
        var first: States = 0
        var last: States = 0
        var mayBeEmpty = true
    }

    private struct Unknown: Error {}

    /// Nil: it is too long, matches the empty text, repeats a group without end, or has a place other than `^`, `$` or `\b` at its ends.
    init?(_ pattern: String) {
        guard let node = RegexParser.parse(pattern) else { return nil }
        self.init(node)
    }

    init?(_ node: RegexNode) {
        var parts = if case .concatenation(let parts) = node { parts } else { [node] }
        let (isAtStart, isAtEnd) = (parts.first == .place(.start), parts.last == .place(.end))
        if isAtStart { parts.removeFirst() }
        if isAtEnd { parts.removeLast() }
        let startsWord = !isAtStart && parts.first == .place(.wordBoundary)
        if startsWord { parts.removeFirst() }
        let endsWord = !isAtEnd && parts.last == .place(.wordBoundary)
        if endsWord { parts.removeLast() }
        hasAssertions = isAtStart || isAtEnd || startsWord || endsWord
        // Only a loop of one character gets states.
        if case .repetition(_, least: 0, most: nil, _)? = parts.first { leadingLoop = 1 << following.count }
        guard let whole = try? add(.concatenation(parts)), !whole.mayBeEmpty else { return nil }
        greedyEnds = Self.union(greedyEnds & whole.last) { following[$0] == 1 << $0 ? 1 << $0 : 0 }
        following[0] = whole.first | (isAtStart ? 0 : Self.before)
        if !isAtEnd && !endsWord { link(whole.last, to: Self.behind) }
        last = whole.last | Self.behind
        do throws(Unknown) {
            if startsWord { try addWordStart(before: whole.first) }
            if endsWord { try addWordEnd(after: whole.last) }
        } catch { return nil }
    }

    /// Before a word character, `\b` is `^` or `^.*\W`.
    private mutating func addWordStart(before first: States) throws(Unknown) {
        let separator = try addSeparator(beside: first)
        let skipped = try addState { _ in true }.first
        loops |= skipped
        link(skipped, to: skipped | separator)
        link(separator, to: first)
        following[0] = first | skipped | separator
    }

    /// After a word character, `\b` is `$` or `\W`.
    private mutating func addWordEnd(after ends: States) throws(Unknown) {
        let separator = try addSeparator(beside: ends)
        link(ends, to: separator)
        link(separator, to: Self.behind)
        last |= separator
        greedyEnds = 0
    }

    /// Returns a state for `\W`. The states on the other side of the boundary must take only word characters.
    private mutating func addSeparator(beside states: States) throws(Unknown) -> States {
        guard taking.indices.allSatisfy({ Bytes.isNameByte(UInt8($0)) || taking[$0] & states == 0 }) else { throw Unknown() }
        return try addState { !Bytes.isNameByte($0) }.first
    }

    /// All that `body` answers for the states of a set.
    static func union(_ states: States, _ body: (_ state: Int) -> States) -> States {
        var (rest, all): (States, States) = (states, 0)
        while rest != 0 {
            all |= body(rest.trailingZeroBitCount)
            rest &= rest - 1
        }
        return all
    }

    private mutating func add(_ node: RegexNode) throws(Unknown) -> Piece {
        // Empty groups take no state, however often they are repeated.
        work += 1
        if work > 8 * States.bitWidth { throw Unknown() }
        switch node {
        case .literal(let bytes, let folds), .oneOf(let bytes, let folds):
            return try addState { byte in bytes.contains(byte) || folds && (byte | 0x20) &- 97 < 26 && bytes.contains(byte ^ 0x20) }
        case .something(let pattern):
            guard let regex = try? Regex2(pattern) else { throw Unknown() }
            return try addState { byte in withUnsafeBytes(of: byte) { regex.matches($0) } }
        case .place: throw Unknown()
        case .concatenation(let parts):
            var all = Piece()
            for part in parts { all = joined(all, try add(part)) }
            return all
        case .alternation(let branches):
            var all = Piece(mayBeEmpty: false)
            for branch in branches {
                let one = try add(branch)
                all = Piece(first: all.first | one.first, last: all.last | one.last, mayBeEmpty: all.mayBeEmpty || one.mayBeEmpty)
            }
            return all
        case .named(let name, let inner):
            let start = following.count
            let piece = try add(inner)
            for state in start..<following.count { groups[name, default: 0] |= 1 << state }
            return piece
        case .repetition(let inner, let least, let most, let isGreedy):
            var all = Piece()
            let count = most ?? max(1, least)
            for number in 0..<count {
                var one = most == nil && number == count - 1 ? try addLoop(inner, isGreedy: isGreedy) : try add(inner)
                if number >= least { one.mayBeEmpty = true }
                all = joined(all, one)
            }
            return all
        }
    }

    private mutating func addLoop(_ node: RegexNode, isGreedy: Bool) throws(Unknown) -> Piece {
        switch node {
        case .literal, .oneOf, .something: break
        case .place, .concatenation, .alternation, .repetition, .named: throw Unknown()
        }
        let piece = try add(node)
        link(piece.last, to: piece.first)
        loops |= piece.first
        if isGreedy { greedyEnds |= piece.first }
        return piece
    }

    private mutating func addState(_ takes: (UInt8) -> Bool) throws(Unknown) -> Piece {
        if following.count == States.bitWidth { throw Unknown() }
        let state: States = 1 << following.count
        following.append(0)
        for byte in taking.indices where takes(UInt8(byte)) { taking[byte] |= state }
        return Piece(first: state, last: state, mayBeEmpty: false)
    }

    private mutating func joined(_ a: Piece, _ b: Piece) -> Piece {
        link(a.last, to: b.first)
        return Piece(
            first: a.first | (a.mayBeEmpty ? b.first : 0), last: b.last | (b.mayBeEmpty ? a.last : 0),
            mayBeEmpty: a.mayBeEmpty && b.mayBeEmpty)
    }

    private mutating func link(_ states: States, to next: States) {
        for state in following.indices where states >> state & 1 == 1 { following[state] |= next }
    }
}
