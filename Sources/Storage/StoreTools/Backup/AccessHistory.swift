import LogCatalog
import LogModel

/// The states that a catalog's users, tokens and receivers have gone through. It tells a store
/// that was rolled back from one that is up to date, which times and counters cannot: those of a
/// rolled-back store catch up (docs/format/backup.md).
public struct AccessHistory: Equatable, Sendable {
    public static let key = CatalogRecord.Key(.restore, tenant: "", id: "access")
    private static let stampsMax = 500

    /// Of the last state.
    private var checksum: Int64?
    /// One nanosecond time for each state, ascending.
    private var stamps: [Timestamp]

    public init(in rules: RuleState) { self.init(text: rules.records[Self.key]?.body ?? "") }

    init(text: String) {
        let numbers = text.split(separator: " ").compactMap { Int64($0) }
        checksum = numbers.first
        stamps = Array(numbers.dropFirst())
    }

    var text: String {
        guard let checksum else { return "" }
        return ([checksum] + stamps).map { String($0) }.joined(separator: " ")
    }

    /// Returns whether the other history's last state is part of this one.
    public func includes(_ other: AccessHistory) -> Bool {
        guard let last = other.stamps.last else { return true }
        return stamps.contains(last) || stamps.count == Self.stampsMax && last < stamps[0]
    }

    func sharesState(with other: AccessHistory) -> Bool {
        !Set(stamps).isDisjoint(with: other.stamps)
    }

    /// Returns the history that ends with the state that has this checksum.
    public func reaching(_ checksum: UInt32, at now: Timestamp) -> AccessHistory {
        if self.checksum == Int64(checksum) { return self }
        var next = self
        next.checksum = Int64(checksum)
        let stamp = max(now, (stamps.last ?? 0).saturatingAdd(1))
        next.stamps = Array(stamps.suffix(Self.stampsMax - 1)) + [stamp]
        return next
    }

    /// Returns the change that puts this history in place of another.
    public func replacing(_ old: AccessHistory) -> RuleChange {
        var change = RuleChange()
        if self == old { return change }
        change.records.set(Self.key, to: text)
        change.expectingRecords[Self.key] = old.text
        return change
    }
}
