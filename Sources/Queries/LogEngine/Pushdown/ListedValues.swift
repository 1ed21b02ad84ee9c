import LogModel
import LogQL

extension LabelFilter {
    /// For a filter on one label, the only values that may pass: those of `id="a" or id="b"`, and of Grafana's `id=~"(a|b)"`.
    /// Empty unless they are few, ASCII and not empty.
    var listedValues: [[UInt8]] {
        guard let values = possibleValues, values.count <= ValueSet.lookupsMax else { return [] }
        return values.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0 < 0x80 } } ? values : []
    }

    private var possibleValues: [[UInt8]]? {
        switch self {
        case .string(let matcher) where matcher.operation == .equal: return [Array(matcher.value.utf8)]
        case .string(let matcher) where matcher.operation == .matches: return RegexParser.parse(matcher.value)?.possibleMatches
        case .or(let left, let right):
            guard let first = left.possibleValues, let second = right.possibleValues else { return nil }
            return first + second
        default: return nil
        }
    }
}

extension RegexNode {
    /// Bounds the memory of a list, in which common parts are repeated.
    private static let matchBytesMax = 256

    /// Includes every text that matches as a whole; nil if they are too many or too long.
    fileprivate var possibleMatches: [[UInt8]]? {
        switch self {
        case .literal(let bytes, folds: false): return bytes.count <= Self.matchBytesMax ? [bytes] : nil
        case .place: return [[]]
        case .alternation(let branches):
            var all: [[UInt8]] = []
            for branch in branches {
                guard let texts = branch.possibleMatches, all.count + texts.count <= ValueSet.lookupsMax else { return nil }
                all += texts
            }
            return all
        case .concatenation(let parts):
            guard parts.count <= Self.matchBytesMax else { return nil }
            var all: [[UInt8]] = [[]]
            for part in parts {
                guard let ends = part.possibleMatches, all.count * ends.count <= ValueSet.lookupsMax else { return nil }
                all = all.flatMap { start in ends.map { start + $0 } }
                if all.contains(where: { $0.count > Self.matchBytesMax }) { return nil }
            }
            return all
        case .literal, .oneOf, .something, .repetition, .named: return nil
        }
    }
}
