/// A version whose text has an order: `41`, `v1.10.2`, `shop@2.0.0-rc1`, but not a commit hash.
struct VersionNumber {
    /// A single number of this length may be an abbreviated hash.
    private static let hashLengthMin = 7

    private let prefix: Substring
    private let numbers: [Int]
    private let isPrerelease: Bool

    private init?(_ text: String) {
        if text.count >= Self.hashLengthMin && text.allSatisfy(\.isHexDigit) { return nil }
        let name = text.prefix { !$0.isNumber }
        let digits = text[name.endIndex...].prefix { $0.isNumber || $0 == "." }
        let suffix = text[digits.endIndex...]
        let parts = digits.split(separator: ".")
        prefix = name == "v" ? "" : name
        numbers = parts.compactMap { Int($0) }
        isPrerelease = ["alpha", "beta", "rc", "dev", "pre", "snapshot"].contains {
            suffix.lowercased().trimmingPrefix("-").hasPrefix($0)
        }
        guard !parts.isEmpty, numbers.count == parts.count else { return nil }
        let isCounter = suffix.isEmpty && digits.count < Self.hashLengthMin
        guard parts.count > 1 || isCounter else { return nil }
    }

    /// Returns nil if the texts do not tell.
    static func isOlder(_ version: String, than other: String) -> Bool? {
        VersionNumber(other).flatMap { VersionNumber(version)?.isOlder(than: $0) }
    }

    /// Whether it is too unlike a version to be its successor, as a database's 15.4 is for 1.0.
    static func isUnrelated(_ other: String, to version: String) -> Bool {
        let ours = VersionNumber(version)?.numbers ?? []
        let theirs = VersionNumber(other)?.numbers ?? []
        guard ours.count > 1 && theirs.count > 1 else { return ours.count > 1 || theirs.count > 1 }
        return theirs[0] - ours[0] > 1
    }

    private func isOlder(than other: VersionNumber) -> Bool? {
        guard prefix == other.prefix, (numbers.count > 1) == (other.numbers.count > 1) else {
            return nil
        }
        if numbers != other.numbers { return numbers.lexicographicallyPrecedes(other.numbers) }
        return isPrerelease == other.isPrerelease ? nil : isPrerelease
    }
}
