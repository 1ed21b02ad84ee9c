import LogModel

/// Keeps both values where two pairs have one name: the second one's name gets `_2`.
struct UniqueNames {
    private var taken: Set<[UInt8]>
    /// By name, the last suffix that was tried.
    private var suffixes: [[UInt8]: Int] = [:]

    init(taken: some Sequence<[UInt8]>) { self.taken = Set(taken) }

    /// Returns the name if it is free, and otherwise the first free one with a suffix.
    mutating func claim(_ name: [UInt8]) -> [UInt8] {
        var candidate = name
        while !taken.insert(candidate).inserted {
            let suffix = suffixes[name, default: 1] + 1
            suffixes[name] = suffix
            candidate = name + "_\(suffix)".utf8
        }
        return candidate
    }

    /// - Parameter kept: pairs with distinct names, which stay as they are.
    static func merging(_ others: [Label], into kept: [Label]) -> [Label] {
        if others.isEmpty { return kept }
        var names = UniqueNames(taken: kept.lazy.map { Array($0.name.utf8) })
        var seen = Set(kept)
        return kept
            + others.filter { seen.insert($0).inserted }.map {
                Label(String(decoding: names.claim(Array($0.name.utf8)), as: UTF8.self), $0.value)
            }
    }
}
