/// A regular expression as a tree, as far as finding literals and following it through templates need it (syntax: pkg.go.dev/regexp/syntax).
indirect enum RegexNode: Equatable {
    enum Place { case start, end, wordBoundary, other }

    /// Text that stands for itself; `folds`: under `(?i)`.
    case literal([UInt8], folds: Bool)
    /// One character of a few, given by their bytes; `folds`: under `(?i)`.
    case oneOf([UInt8], folds: Bool)
    /// Some character, with the pattern that tells which: `.`, `\d`, `[^x]`.
    case something(String)
    /// No text, but a place: `^`, `$`, `\b`.
    case place(Place)
    case concatenation([RegexNode])
    case alternation([RegexNode])
    /// At least `least` times, at most `most` (nil: no end).
    case repetition(RegexNode, least: Int, most: Int?, isGreedy: Bool)
    /// `(?P<name>…)`
    case named(String, RegexNode)

    var isCharacter: Bool {
        switch self {
        case .literal, .oneOf, .something: true
        case .place, .concatenation, .alternation, .repetition, .named: false
        }
    }
}
