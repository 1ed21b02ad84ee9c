import LogModel

/// What the fields of a JSON or logfmt line tell about its level.
///
/// Of several level fields, an outer one wins over a nested one, a name over a number, and then the
/// first in the list.
struct FieldLevels {
    private(set) var stated: LogLevel?
    private(set) var status: LogLevel?
    /// Whether a level field has a name that is no known level, such as winston's `http`.
    private(set) var hasUnknownName = false
    /// With its escapes.
    private(set) var wrappedLine: UnsafeRawBufferPointer?

    /// The precedence of `stated`; 0 is the highest.
    private var place = Int.max

    private static let depthMax = 2

    /// - Returns: whether no other field can win.
    private mutating func take(
        _ value: UnsafeRawBufferPointer, rank: Int, depth: Int, _ fields: LevelFields
    ) -> Bool {
        switch fields.all[rank].role {
        case .level:
            let isNumber = LogLevel.isNumber(value)
            // A nested number is the application's data.
            if isNumber && depth > 1 { return false }
            let topLevelTier = isNumber ? 1 : 0
            let tier = depth > 1 ? 2 : topLevelTier
            let candidate = rank + fields.all.count * tier
            guard candidate < place else { return false }
            guard let level = LogLevel.value(value, scale: fields.all[rank].scale) else {
                let mayBeName = depth == 1 && !isNumber && !value.isEmpty
                if mayBeName && value.allSatisfy(Bytes.isNameByte) { hasUnknownName = true }
                return false
            }
            stated = level
            place = candidate
        case .status: if depth == 1 { status = status ?? LogLevel.status(ofField: value) }
        case .wrappedLine: if depth == 1 { wrappedLine = value }
        }
        return place == 0
    }

    mutating func readJSON(_ line: UnsafeRawBufferPointer, from start: Int, _ fields: LevelFields) {
        var tokens = JSONTokens(line, from: start)
        while let token = tokens.next() {
            guard token.isMember, token.depth <= Self.depthMax else { continue }
            guard token.kind == .string || token.kind == .literal else { continue }
            guard let rank = fields.rank(line[token.key].buffer) else { continue }
            let value =
                token.kind == .string
                ? line[token.value]
                : line[token.value].prefix { Bytes.isDigit($0) || $0 == UInt8(ascii: ".") }
            if take(value.buffer, rank: rank, depth: token.depth, fields) { return }
        }
    }

    /// - Parameter readsAll: whether objects count too, and pairs that punctuation separates.
    mutating func readText(
        _ line: UnsafeRawBufferPointer, readsAll: Bool = false, _ fields: LevelFields
    ) {
        var parts = TextParts(line)
        while let part = parts.next() {
            switch part {
            case .object(let range): if readsAll { readJSON(line, from: range.lowerBound, fields) }
            case .pair(let pair):
                guard pair.standsAlone || readsAll, let rank = fields.rank(line[pair.key].buffer)
                else { continue }
                if take(line[pair.value].buffer, rank: rank, depth: 1, fields) { return }
            }
        }
    }
}
