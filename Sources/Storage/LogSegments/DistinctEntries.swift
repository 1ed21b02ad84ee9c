import LogModel
import LogScan

/// Returns the key of a tenant's tags; nil if it has none.
public typealias TagKey = @Sendable () -> [UInt8]?

/// Deduplicates the entries of one stream and timestamp. All forms of an entry count as one: as it
/// was sent, sampled, and masked.
public struct DistinctEntries {
    public let time: Timestamp
    private let labels: Labels
    private let key: TagKey
    private var untagged = NumberedTexts()
    /// Those of tags, and of the first `hashedCount` untagged entries.
    private var hashes = Set<String>()
    private var hashedCount = 0
    private var maskedOfSource: [[UInt8]] = []
    private var content: [UInt8] = []

    public init(at time: Timestamp, in labels: Labels, key: @escaping TagKey) {
        self.time = time
        self.labels = labels
        self.key = key
    }

    /// An export has no tags, so an entry of a later source is also a duplicate of a masked one
    /// that reads the same.
    mutating func beginSource() {
        for masked in exchange(&maskedOfSource, with: []) {
            masked.withUnsafeBytes { _ = untagged.number(of: $0) }
        }
    }

    /// Returns whether the entry is new.
    public mutating func insert(
        _ row: Int, of columns: EntryColumns, line: ArraySlice<UInt8>? = nil
    ) -> Bool {
        let tag = EntryTag.content(ofRow: row, in: columns, line: line, into: &content)
        if tag.isEmpty {
            let isNew = content.withUnsafeBytes { untagged.number(of: $0).isNew }
            return isNew && (hashes.isEmpty || hashUntagged())
        }
        _ = hashUntagged()
        maskedOfSource.append(content)
        defer { hashes.formUnion(tag) }
        return hashes.isDisjoint(with: tag)
    }

    /// Returns whether the last hash is new.
    private mutating func hashUntagged() -> Bool {
        guard hashedCount < untagged.count, let key = key() else { return true }
        var isNew = true
        for number in exchange(&hashedCount, with: untagged.count)..<untagged.count {
            let hash = untagged.texts.withBytes(number) {
                EntryTag.hash(of: $0, at: time, in: labels, key: key)
            }
            isNew = hashes.insert(hash).inserted
        }
        return isNew
    }
}
