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
    /// Those that take any number of characters in only one way: `\d+`.
    private(set) var loops = outside
    /// Loops that end the pattern, and take all they can.
    private(set) var greedyEnds: States = 0
    /// The loop of a pattern that begins as `.*` does; else empty.
    private(set) var leadingLoop: States = 0
    /// Those of each named group.
    private(set) var groups: [String: States] = [:]
    /// Whether it has `^`, `$` or `\b`.
    private(set) var hasAssertions = false
    /// One for each `\b`. They take no character, and no state leads to them once the pattern is complete.
    private(set) var boundaries: States = 0
    private var work = 0

    /// What a piece of the pattern begins and ends with.
    private struct Piece {
        var first: States = 0
        var last: States = 0
        var mayBeEmpty = true
    }

    private struct Unknown: Error {}

    /// Nil: it is too long, matches or repeats the empty text, or has a place other than `\b`, a leading `^` and a trailing `$`.
    init?(_ pattern: String) {
        guard let node = RegexParser.parse(pattern) else { return nil }
        self.init(node)
    }

    init?(_ node: RegexNode) {
        var parts = if case .concatenation(let parts) = node { parts } else { [node] }
        let (isAtStart, isAtEnd) = (parts.first == .place(.start), parts.last == .place(.end))
        if isAtStart { parts.removeFirst() }
        if isAtEnd { parts.removeLast() }
        if case .repetition(let inner, least: 0, most: nil, _)? = parts.first, inner.isCharacter { leadingLoop = 1 << following.count }
        guard let whole = try? add(.concatenation(parts)), !whole.mayBeEmpty else { return nil }
        hasAssertions = isAtStart || isAtEnd || boundaries != 0
        greedyEnds = Self.union(greedyEnds & loops & whole.last) { following[$0] == 1 << $0 ? 1 << $0 : 0 }
        following[0] = whole.first | (isAtStart ? 0 : Self.before)
        if !isAtEnd { link(whole.last, to: Self.behind) }
        last = whole.last | Self.behind
        do throws(Unknown) { if boundaries != 0 { try resolveBoundaries() } } catch { return nil }
    }

    /// Replaces each way across a `\b` with one from a word character to another character, and one in the opposite direction. The states
    /// on both sides get two copies for that, so that a loop beside a boundary still takes a whole value.
    private mutating func resolveBoundaries() throws(Unknown) {
        if following[0] & boundaries != 0 && following[0] & Self.before != 0 {
            // From here on, `before` is only the start of the line.
            let skipped = try addState { _ in true }.first
            loops |= skipped
            following[0] = following[0] & ~Self.before | skipped
            link(skipped, to: following[0])
        }
        let originals = following.indices.dropFirst().filter { boundaries >> $0 & 1 == 0 }
        var words: States = 0
        var others: States = 0
        for state in originals where following[state] & boundaries != 0 {
            let exits = try addCopies(of: state, words: &words, others: &others)
            link(predecessors(of: state), to: exits)
            link(exits, to: following[state] & boundaries)
            following[state] &= ~boundaries
        }
        for state in originals where predecessors(of: state) & boundaries != 0 {
            let entries = try addCopies(of: state, words: &words, others: &others)
            link(predecessors(of: state) & boundaries, to: entries)
            link(entries, to: following[state])
            if last >> state & 1 == 1 { last |= entries }
        }
        for state in following.indices where boundaries >> state & 1 == 0 {
            let crossed = Self.closure(following[state] & boundaries) { Self.union($0) { following[$0] & boundaries } }
            let isWord = words >> state & 1 == 1
            following[state] = following[state] & ~boundaries | Self.union(crossed) { following[$0] } & (isWord ? others : words)
            if isWord && crossed & last != 0 { last |= 1 << state }
        }
    }

    /// Returns two states that take what this one does: one its word characters, and one the others.
    private mutating func addCopies(of state: Int, words: inout States, others: inout States) throws(Unknown) -> States {
        let word = try addState { [taking] in taking[Int($0)] >> state & 1 == 1 && Bytes.isNameByte($0) }.first
        let other = try addState { [taking] in taking[Int($0)] >> state & 1 == 1 && !Bytes.isNameByte($0) }.first
        words |= word
        others |= other
        for (name, states) in groups where states >> state & 1 == 1 { groups[name] = states | word | other }
        return word | other
    }

    private func predecessors(of state: Int) -> States {
        following.indices.reduce(0) { $0 | (following[$1] >> state & 1) << $1 }
    }

    /// The states, and all that `more` adds to them repeatedly.
    static func closure(_ states: States, _ more: (States) -> States) -> States {
        var all = states
        var added = states
        while added != 0 {
            added = more(added) & ~all
            all |= added
        }
        return all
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
        case .place(.wordBoundary):
            let piece = try addState { _ in false }
            boundaries |= piece.first
            return piece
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
        let piece = try add(node)
        if piece.mayBeEmpty { throw Unknown() }
        link(piece.last, to: piece.first)
        guard node.isCharacter else {
            // In `(\w+)+` either loop may take the next character.
            loops &= ~(piece.first & piece.last)
            return piece
        }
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
