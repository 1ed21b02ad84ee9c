/// One rule of Prometheus' `relabel_configs`: it sets or removes labels, or drops the whole label set.
public struct Relabeling: Sendable {
    public enum Action: String, Sendable, CaseIterable {
        case replace, keep, drop, keepequal, dropequal, hashmod, labelmap, labeldrop, labelkeep, lowercase, uppercase

        public var needsTargetLabel: Bool {
            switch self {
            case .replace, .keepequal, .dropequal, .hashmod, .lowercase, .uppercase: true
            case .keep, .drop, .labelmap, .labeldrop, .labelkeep: false
            }
        }
    }

    public var action = Action.replace
    public var sourceLabels: [String] = []
    public var separator = ";"
    public var targetLabel = "" { didSet { parseReferences() } }
    public var replacement = "$1" { didSet { parseReferences() } }
    /// The divisor of `hashmod`, which does nothing unless this is positive.
    public var modulus = 0

    /// Anchored at both ends.
    private var regex = Relabeling.anyText
    private var parsedReplacement = RegexReplacement([], groupNumbers: [:])
    /// Nil if `targetLabel` has no references.
    private var parsedTarget: RegexReplacement?

    // The pattern is a valid constant.
    private static let anyText = try! Regex2("^(?s:(.*))$")

    public init() {
        parseReferences()
    }

    /// Sets the regular expression, which must match a whole value.
    public mutating func match(_ pattern: String) throws(RegexError) {
        regex = try Regex2("^(?s:\(pattern))$")
        parseReferences()
    }

    /// Applies the rules in order. Returns nil if one of them drops the label set.
    public static func apply(_ rules: [Relabeling], to labels: Labels) -> Labels? {
        var labels = labels
        for rule in rules { guard rule.apply(to: &labels) else { return nil } }
        return labels
    }

    /// Returns false if the rule drops the label set.
    public func apply(to labels: inout some Relabelable) -> Bool {
        switch action {
        case .keep: return sourceValue(labels).withUnsafeBytes { regex.matches($0) }
        case .drop: return sourceValue(labels).withUnsafeBytes { !regex.matches($0) }
        case .keepequal: return targetEqualsSource(labels)
        case .dropequal: return !targetEqualsSource(labels)
        case .lowercase: labels.setLabel(targetLabel, to: Array(String(decoding: sourceValue(labels), as: UTF8.self).lowercased().utf8))
        case .uppercase: labels.setLabel(targetLabel, to: Array(String(decoding: sourceValue(labels), as: UTF8.self).uppercased().utf8))
        case .hashmod: setShard(&labels)
        case .replace: replace(&labels)
        case .labelmap: mapNames(&labels)
        case .labeldrop: for name in labels.labelNames where regex.matches(name) { labels.setLabel(name, to: []) }
        case .labelkeep: for name in labels.labelNames where !regex.matches(name) { labels.setLabel(name, to: []) }
        }
        return true
    }

    private mutating func parseReferences() {
        let (numbers, target) = (regex.groupNumbers, Array(targetLabel.utf8))
        parsedReplacement = RegexReplacement(Array(replacement.utf8), groupNumbers: numbers)
        parsedTarget = target.contains(UInt8(ascii: "$")) ? RegexReplacement(target, groupNumbers: numbers) : nil
    }

    private func sourceValue(_ labels: some Relabelable) -> [UInt8] {
        var value: [UInt8] = []
        for (index, name) in sourceLabels.enumerated() {
            if index > 0 { value += separator.utf8 }
            labels.appendSourceValue(of: name, to: &value)
        }
        return value
    }

    private func targetEqualsSource(_ labels: some Relabelable) -> Bool {
        var target: [UInt8] = []
        labels.appendSourceValue(of: targetLabel, to: &target)
        return target == sourceValue(labels)
    }

    /// Uses the last eight bytes of the MD5 as a big-endian number, so that the shards equal Prometheus'.
    private func setShard(_ labels: inout some Relabelable) {
        guard modulus > 0 else { return }
        let hash = CryptoHash.md5.digest(sourceValue(labels)).suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        labels.setLabel(targetLabel, to: Array(String(hash % UInt64(modulus)).utf8))
    }

    private func replace(_ labels: inout some Relabelable) {
        sourceValue(labels).withUnsafeBytes { source in
            guard let groups = regex.captures(source) else { return }
            let name = parsedTarget.map { String(decoding: Self.expand($0, source, groups), as: UTF8.self) } ?? targetLabel
            guard let first = name.utf8.first, !Bytes.isDigit(first), name.utf8.allSatisfy(Bytes.isNameByte) else { return }
            labels.setLabel(name, to: Self.expand(parsedReplacement, source, groups))
        }
    }

    private func mapNames(_ labels: inout some Relabelable) {
        // All values are read before the first is written: a new name may be the old name of another label.
        var copies: [(name: String, value: [UInt8])] = []
        for name in labels.labelNames {
            Array(name.utf8).withUnsafeBytes { bytes in
                guard let groups = regex.captures(bytes) else { return }
                copies.append((String(decoding: Self.expand(parsedReplacement, bytes, groups), as: UTF8.self), labels.labelValue(of: name)))
            }
        }
        for copy in copies { labels.setLabel(copy.name, to: copy.value) }
    }

    private static func expand(_ text: RegexReplacement, _ subject: UnsafeRawBufferPointer, _ groups: [Range<Int>?]) -> [UInt8] {
        var output: [UInt8] = []
        text.append(to: &output, subject: subject, groups: groups)
        return output
    }
}
