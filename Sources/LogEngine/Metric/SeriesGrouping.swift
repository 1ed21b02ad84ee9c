import LogModel
import LogQL

/// Which labels of a row name its series.
enum SeriesGrouping: Sendable {
    case all
    case by([String])
    case without([String])

    init(_ grouping: Grouping?) {
        switch grouping {
        case nil: self = .all
        case .some(let grouping): self = grouping.without ? .without(grouping.labels) : .by(grouping.labels)
        }
    }

    /// Rows that failed may be counted under their error when the query asks for it.
    var showsErrors: Bool { shown.contains(RowNames.error) }

    /// Labels that it names to be shown.
    var shown: [String] { if case .by(let names) = self { names } else { [] } }

    /// The labels that may be in the name of a series.
    var names: NameSet { if case .by(let names) = self { NameSet(names) } else { .all } }

    /// Of a group an empty label is none.
    func labels(_ labels: Labels) -> Labels {
        switch self {
        case .all: labels
        case .by(let names): Labels(labels.pairs.filter { names.contains($0.name) && !$0.value.isEmpty })
        case .without(let names): Labels(labels.pairs.filter { !names.contains($0.name) && !$0.value.isEmpty })
        }
    }

    /// The grouping of groups of these: first by this one, then by the other.
    func regrouped(_ other: SeriesGrouping) -> SeriesGrouping {
        switch (self, other) {
        case (.all, _): other
        case (_, .all): self
        case (.by(let these), .by(let those)): .by(those.filter { these.contains($0) })
        case (.by(let these), .without(let those)): .by(these.filter { !those.contains($0) })
        case (.without(let these), .by(let those)): .by(those.filter { !these.contains($0) })
        case (.without(let these), .without(let those)): .without(these + those)
        }
    }
}

/// The grouping for one worker: numbers in place of names, and the key of a row's series as bytes.
struct SeriesKey {
    private enum Form {
        case all
        case by([Int32])
        case without(Set<Int32>)
    }

    private let form: Form
    private let showsErrors: Bool
    /// The names of a grouping in their order, as they are written; nil: rows may show others.
    private let shown: [(name: Int32, text: [UInt8])]?

    init(_ grouping: SeriesGrouping, names: inout RowNames) {
        showsErrors = grouping.showsErrors
        if case .by(let labels) = grouping, !labels.contains(RowNames.error), !labels.contains(RowNames.errorDetails) {
            shown = Set(labels).sorted(by: Labels.bytesLess).map { (names.number($0), Array($0.utf8)) }
        } else {
            shown = nil
        }
        switch grouping {
        case .all: form = .all
        case .by(let labels): form = .by(labels.map { names.number($0) })
        case .without(let labels): form = .without(Set(labels.map { names.number($0) }))
        }
    }

    /// Whether keys may hold the numbers of names that are not pinned.
    var holdsParsedNames: Bool { if case .by = form { false } else { true } }

    /// Appends bytes that are equal for rows of one series: name number, length, value of each label that counts.
    func append(_ labels: RowLabels, except: Int32?, to key: inout [UInt8]) {
        switch form {
        case .by(let wanted):
            for name in wanted where name != except {
                labels.withValue(name) { value in if !value.isEmpty { Self.append(name, value, &key) } }
            }
            if showsErrors, let error = labels.error { key.append(contentsOf: error.utf8) }
        case .all, .without:
            var keepsEmpty = false
            if case .all = form { keepsEmpty = true }
            // The order of a row's labels depends on its path through the stages.
            for item in labels.items.sorted(by: { $0.name < $1.name }) where item.name != except && counts(item.name) {
                labels.withValue(item) { value in if !value.isEmpty || keepsEmpty { Self.append(item.name, value, &key) } }
            }
        }
    }

    /// What a series of these labels is called; nil: whoever asks has to look at all of them.
    func labels(_ labels: RowLabels, except: Int32?) -> Labels? {
        guard let shown else { return nil }
        var made = Labels(reserving: 48)
        for (name, text) in shown where name != except {
            text.withUnsafeBytes { text in
                labels.withValue(name) { value in
                    if value.isEmpty { return }
                    if value.allSatisfy({ $0 < 0x80 }) { return made.append(name: text, value: value) }
                    var repaired = String(decoding: value, as: UTF8.self)
                    repaired.withUTF8 { made.append(name: text, value: UnsafeRawBufferPointer($0)) }
                }
            }
        }
        return made
    }

    private func counts(_ name: Int32) -> Bool {
        if case .without(let names) = form { return !names.contains(name) }
        return true
    }

    private static func append(_ name: Int32, _ value: UnsafeRawBufferPointer, _ key: inout [UInt8]) {
        withUnsafeBytes(of: name) { key.append(contentsOf: $0) }
        withUnsafeBytes(of: Int32(truncatingIfNeeded: value.count)) { key.append(contentsOf: $0) }
        key.append(contentsOf: value)
    }
}
