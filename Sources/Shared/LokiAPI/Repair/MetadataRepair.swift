import LineReading
import LogModel

/// Fits the metadata of an entry into the limits: it folds surplus pairs into one JSON object, and
/// truncates the longest values.
struct MetadataRepair {
    let limits: PushLimits

    /// The name of the pair that lists the truncated values.
    private static let truncatedName = "truncated_attributes"
    private static let foldedName = "extra_attributes"
    /// No value is truncated to less.
    private static let valueBytesMin = 64
    /// With these two, truncation always reaches the default size.
    private static let pairsMax = 128
    private static let nameBytesMax = 128
    /// Names with these words are folded last: errors, outcomes and deduplication read them.
    private static let essentialWords = [
        "exception", "error", "level", "severity", "status", "trace", "span", "sample_rate",
        "fragment", "route", "method", "duration", "request", "log_record_uid",
    ]

    /// Returns nil if the pairs fit, or if a limit forbids the repair.
    ///
    /// - Parameter all: with distinct names.
    func repaired(_ all: [Label]) -> [Label]? {
        let exempt = all.filter(Self.isExempt)
        let pairs = all.filter { !Self.isExempt($0) }
        let (countMax, bytesMax) = (limits.metadataPairsMax, limits.metadataBytesMax)
        let isTooMany = pairs.count > countMax
        let isTooLarge = Self.size(of: pairs) > bytesMax
        guard isTooMany || isTooLarge, !isTooMany || limits.repairs(.metadataCount),
            !isTooLarge || limits.repairs(.metadataSize)
        else { return nil }
        if pairs.count < countMax, let shorter = truncated(pairs) { return shorter + exempt }
        return truncated(folded(pairs, keeping: min(countMax, Self.pairsMax) - 2)).map {
            $0 + exempt
        }
    }

    /// Validation does not count these.
    private static func isExempt(_ pair: Label) -> Bool {
        pair.name == "detected_level" && pair.value.utf8.count <= LevelMetadata.wordBytesMax
            || RepairMark.isMark(pair)
    }

    private static func size(of pairs: [Label]) -> Int {
        pairs.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
    }

    private func folded(_ pairs: [Label], keeping count: Int) -> [Label] {
        let candidates = pairs.indices.filter { pairs[$0].name.utf8.count <= Self.nameBytesMax }
        let ranked = candidates.map { index in
            let name = pairs[index].name
            let isEssential = name == "_id" || Self.essentialWords.contains { name.contains($0) }
            return (isEssential ? 0 : 1, index)
        }
        let kept = Set(ranked.sorted { $0 < $1 }.prefix(max(0, count)).map(\.1))
        let others = pairs.indices.filter { !kept.contains($0) }.map { pairs[$0] }
        if others.isEmpty { return pairs }
        var json: [UInt8] = []
        JSONText.append(labels: PushedLabels.make(others), to: &json)
        let fold = Label(Self.foldedName, String(decoding: json, as: UTF8.self))
        return UniqueNames.merging([fold], into: kept.sorted().map { pairs[$0] })
    }

    /// Nil if the pairs cannot be made to fit.
    private func truncated(_ all: [Label]) -> [Label]? {
        let bytesMax = limits.metadataBytesMax
        if Self.size(of: all) <= bytesMax { return all }
        var pairs = all.filter { $0.name != Self.truncatedName }
        let lengths = pairs.map(\.value.utf8.count)
        let longestFirst = pairs.indices.sorted { (lengths[$1], $0) < (lengths[$0], $1) }
        /// The size without the values that are truncated.
        var rest = Self.size(of: pairs) + Self.truncatedName.utf8.count
        for (place, index) in longestFirst.enumerated() {
            rest += pairs[index].name.utf8.count + 1 - lengths[index]
            let valueBytes = (bytesMax - rest) / (place + 1)
            let next = longestFirst.dropFirst(place + 1).first.map { lengths[$0] } ?? 0
            guard valueBytes >= max(next, Self.valueBytesMin) else { continue }
            let cut = longestFirst[...place].sorted()
            for index in cut {
                pairs[index] = Label(
                    pairs[index].name, Self.shortened(pairs[index].value, bytes: valueBytes))
            }
            let names = cut.map { pairs[$0].name }.joined(separator: ",")
            return pairs + [Label(Self.truncatedName, names)]
        }
        return nil
    }

    /// At most `bytes` with the suffix, and of whole characters.
    private static func shortened(_ value: String, bytes: Int) -> String {
        let (text, bytesMax) = (Array(value.utf8), bytes - LineCut.gap.count)
        let trace = TruncatedEntry.keepingException(of: text, bytesMax: bytesMax)
        return String(
            decoding: trace ?? Array(text.characters(within: bytesMax)) + LineCut.gap, as: UTF8.self
        )
    }
}
