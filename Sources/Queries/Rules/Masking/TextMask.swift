import LineRules
import LogModel

/// Masks text that comes from log lines: secrets before it leaves for a third party (decision
/// 0113), and what an erasure names (decision 0114).
public struct TextMask: Sendable {
    /// All presets.
    public static let secrets = TextMask(
        [Redactor(presets: Preset.allCases)], isForThirdParties: true)

    public static let replacement = Mask.defaultText

    /// The label that keeps the identity of a label set in which something was masked.
    static let fingerprintLabel = "sigyn_fingerprint"
    /// Labels whose values come from a rule, or are hashes.
    private static let ownLabels: Set = [
        "alertname", "alertstate", "__name__", "__alert__", "__metric__", "error_fingerprint",
        "error_variant", fingerprintLabel,
    ]
    /// A shorter label value is in other text by chance.
    static let copyBytesMin = 4
    /// A shorter one may be the name of a service, by which receivers route.
    private static let labelCopyBytesMin = 8
    /// On each side of a match.
    private static let wordBytesMax = 64
    /// The stages that name labels after the keys in a line.
    private static let parsers: Set<Substring> = ["json", "logfmt", "unpack", "autoparse"]

    private let redactors: [Redactor]
    /// Such a mask keeps hosts and ports, and drops the labels whose names are secrets.
    private let isForThirdParties: Bool
    /// Selects the labels whose whole values are masked, unless a rule has written them.
    private var masksWhole: (@Sendable (Label) -> Bool)?
    private var sparedLabels: [Label] = []
    private var sparedNames: Set<Substring> = []
    /// False if the rules parse no lines, so that no label's name was a key in one.
    private var mayHaveKeyNames = true
    private var sparedMatches: Set<[UInt8]> = []
    private var sparedWords: Set<ArraySlice<UInt8>> = []
    /// The values of masked labels, which other text may repeat without their names.
    private var copies: [(value: String, masked: String)] = []

    public init(_ redactors: [Redactor], isForThirdParties: Bool = false) {
        self.redactors = redactors
        self.isForThirdParties = isForThirdParties
    }

    static func labels(where isMasked: @escaping @Sendable (Label) -> Bool) -> TextMask {
        var mask = TextMask([])
        mask.masksWhole = isMasked
        return mask
    }

    /// Returns whether a label's value never is text of a line.
    public static func isOwnLabel(_ name: String) -> Bool { ownLabels.contains(name) }

    /// Returns a mask that leaves what an operator has written, such as a team's address.
    public func sparing(_ rules: [Rule], labels: Labels = Labels(), texts: [String] = []) -> Self {
        var mask = self
        mask.sparedLabels += rules.flatMap(\.labels) + labels.pairs
        mask.sparedNames.formUnion(rules.flatMap(\.words))
        mask.mayHaveKeyNames = rules.isEmpty || !mask.sparedNames.isDisjoint(with: Self.parsers)
        let written = rules.flatMap { $0.labels + $0.annotations }.map(\.value)
        for text in written + texts {
            let bytes = Array(text.utf8)
            mask.sparedMatches.formUnion(edits(in: bytes).map { Array(bytes[$0.range]) })
        }
        return mask
    }

    /// Returns a mask that leaves the words of these label values in other text. They share the
    /// fate of their label, on which the lines decide: `ivana` stays after a redaction of `ivan`.
    public func sparingWords(of values: [String]) -> TextMask {
        var mask = self
        for value in values + values.map({ PercentEncoding.encode($0) }) {
            let bytes = Array(value.utf8)
            mask.sparedWords.formUnion(edits(in: bytes).map { Self.word(of: $0, in: bytes) })
        }
        return mask
    }

    /// Returns a mask that leaves these labels, and their words.
    func keeping(_ labels: Labels) -> TextMask {
        var mask = sparingWords(of: labels.pairs.map(\.value))
        mask.sparedLabels += labels.pairs
        return mask
    }

    /// Returns a mask that also finds the values of masked labels in other text.
    func following(_ labels: Labels) -> TextMask {
        var mask = self
        mask.copies += labels.pairs.filter(hasSecretName).map { ($0.name, Self.replacement) }
        for label in labels.pairs where label.value.utf8.count >= Self.copyBytesMin {
            let masked = value(of: label)
            if masked == label.value { continue }
            mask.copies.append((label.value, masked))
            mask.copies.append(
                (PercentEncoding.encode(label.value), PercentEncoding.encode(masked)))
        }
        mask.copies.sort { $0.value.utf8.count > $1.value.utf8.count }
        return mask
    }

    /// Returns the names of the presets that match in an entry.
    public static func presets(in line: [UInt8], metadata: Labels) -> [String] {
        let ranges = secrets.edits(in: line).map(\.range)
        let found = Preset.allCases.filter { preset in
            let mask = TextMask([Redactor(presets: [preset])], isForThirdParties: true)
            // A user's name or a password before a host is no e-mail address.
            let hasMatch = mask.edits(in: line).contains { edit in
                guard preset == .email else { return true }
                return line[edit.range].contains(UInt8(ascii: "@")) && ranges.contains(edit.range)
            }
            return hasMatch || !mask.changedNames(in: metadata).isEmpty
        }
        return found.map(\.rawValue)
    }

    // MARK: text

    public func masked(_ text: String) -> String {
        let copied = copies.reduce(text) { $0.replacing($1.value, with: $1.masked) }
        return String(decoding: unsparedEdits(of: copied).masked, as: UTF8.self)
    }

    /// Masks a text that was made of an entry, and may have cut a secret or lost its context.
    ///
    /// A word that the masked entry shows stays, such as a service that is named like a user.
    public func masked(_ excerpt: String, of entry: String) -> String {
        let text = masked(excerpt)
        let source = unsparedEdits(of: entry)
        if source.edits.isEmpty { return text }
        let shown = Array(masked(entry).utf8)
        let words = text.split(separator: "...").flatMap { part in
            part.split { " \n<>\"'`()\u{2026}".contains($0) }
        }
        var result = ""
        var done = text.startIndex
        for word in words where word.utf8.count >= Self.copyBytesMin {
            let bytes = Array(word.utf8)
            guard shown.withUnsafeBytes({ Bytes.find(bytes, in: $0) }) == nil,
                let replacement = source.masking(bytes, partialMask: Array(Mask.defaultText.utf8))
            else { continue }
            result += text[done..<word.startIndex] + String(decoding: replacement, as: UTF8.self)
            done = word.endIndex
        }
        return result + text[done...]
    }

    private func unsparedEdits(of text: String) -> MaskedText {
        let bytes = Array(text.utf8)
        let edits = edits(in: bytes).filter { edit in
            !sparedMatches.contains(Array(bytes[edit.range]))
                && !sparedWords.contains(Self.word(of: edit, in: bytes))
        }
        return MaskedText(text: bytes, edits: edits)
    }

    /// Returns the text of an edit with the letters and digits around it.
    private static func word(of edit: MaskedText.Edit, in text: [UInt8]) -> ArraySlice<UInt8> {
        func count(_ bytes: some Collection<UInt8>) -> Int {
            bytes.prefix(wordBytesMax).prefix { Bytes.isNameByte($0) || $0 >= 0x80 }.count
        }
        let (start, end) = (edit.range.lowerBound, edit.range.upperBound)
        return text[(start - count(text[..<start].reversed()))..<(end + count(text[end...]))]
    }

    private func edits(in bytes: [UInt8]) -> [MaskedText.Edit] {
        var all = MaskedText(text: [], edits: [])
        var found: [Redactor.Found] = []
        // A query's deadline must not turn a match into none.
        Budget.$current.withValue(nil) {
            for redactor in redactors {
                all.merge(bytes.withUnsafeBytes { redactor.edits(in: $0, found: &found) })
            }
        }
        return isForThirdParties ? all.edits.compactMap { $0.keepingHost(in: bytes) } : all.edits
    }

    // MARK: labels

    /// Returns the masked value of a label or field, whose name may show that it is a secret.
    public func value(of label: Label) -> String {
        if Self.ownLabels.contains(label.name) || sparedLabels.contains(label) {
            return label.value
        }
        if masksWhole?(label) == true { return Mask.defaultText }
        let value = Array(label.value.utf8)
        for redactor in redactors where redactor.expression == nil {
            guard let named = redactor.redacted(value, name: label.name) else { continue }
            if named != redactor.redacted(value, name: "") {
                return String(decoding: named, as: UTF8.self)
            }
        }
        let long = copies.lazy.filter { $0.value.utf8.count >= Self.labelCopyBytesMin }
        let rest = Array(long.reduce(label.value) { $0.replacing($1.value, with: $1.masked) }.utf8)
        return String(
            decoding: MaskedText(text: rest, edits: edits(in: rest)).masked, as: UTF8.self)
    }

    public func changedNames(in labels: Labels) -> [String] {
        labels.pairs.filter { hasSecretName($0) || value(of: $0) != $0.value }.map(\.name)
    }

    public func maskingValues(of labels: Labels) -> Labels {
        Labels(labels.pairs.filter { !hasSecretName($0) }.map { Label($0.name, value(of: $0)) })
    }

    private func hasSecretName(_ label: Label) -> Bool {
        let isWritten = sparedLabels.contains(label) || sparedNames.contains(label.name[...])
        return isForThirdParties && mayHaveKeyNames && !isWritten
            && SecretKeyName.isEvident(label.name)
    }

    /// Masks the labels of an alert or series. Sets that differed still differ.
    ///
    /// - Parameter externalLabels: those that receivers get in addition.
    public func masked(_ labels: Labels, externalLabels: Labels = Labels()) -> Labels {
        var masked = maskingValues(of: labels)
        if masked == labels { return labels }
        masked[Self.fingerprintLabel] = Labels(externalLabels.pairs + labels.pairs).fingerprint
        return masked
    }

    /// - Parameter labels: those of their templates, which may have cut one within its secret.
    func masked(annotations: [Label], of labels: [Label]) -> [Label] {
        let values = labels.map(\.value).joined(separator: "\n")
        return annotations.map { Label($0.name, masked($0.value, of: values)) }
    }
}

extension Rule {
    /// They include the name of each label that it groups by or sets.
    fileprivate var words: [Substring] {
        expression.split { !$0.isLetter && !$0.isNumber && $0 != "_" } + labels.map { $0.name[...] }
    }
}

extension Redactor {
    fileprivate func redacted(_ value: [UInt8], name: String) -> [UInt8]? {
        Array(name.utf8).withUnsafeBytes { name in
            value.withUnsafeBytes { redacted($0, name: name, copies: []) }
        }
    }
}
