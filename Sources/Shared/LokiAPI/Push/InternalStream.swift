import LogModel

/// The streams that are stored apart from a tenant's logs, and that only a selector with their label sees (decision 0068).
public enum InternalStream: String, CaseIterable, Sendable {
    case alertHistory = "__alert__"
    case series = "__metric__"

    private static let historyPrefix = Array(#"{"state":"#.utf8)

    public var label: String { rawValue }

    /// An alert on a series has both labels.
    public init?(_ labels: Labels) {
        if labels.has(Self.alertHistory.label) {
            self = .alertHistory
        } else if labels.has(Self.series.label) {
            self = .series
        } else {
            return nil
        }
    }

    /// Returns the kinds whose label a selector requires. `{app="a", __metric__!="b"}` requires none.
    public static func selected(by matchers: [Matcher]) -> [InternalStream] {
        allCases.filter { kind in
            let own = matchers.filter { $0.name == kind.label }
            // The query reports an invalid pattern.
            return !own.isEmpty && (try? LabelMatching(own))?.matches(Labels()) == false
        }
    }

    /// Returns whether all rows have the form of this kind. Other lines are logs that happen to have the label.
    func accepts(_ rows: Range<Int>, of columns: EntryColumns) -> Bool {
        rows.allSatisfy { row in
            let line = columns.lines[columns.lineRange(row)]
            guard columns.metadataRange(row).isEmpty else { return false }
            if self == .alertHistory { return line.starts(with: Self.historyPrefix) }
            return SampleLine.isValid(line)
        }
    }
}

extension DecodedPush {
    /// Removes the internal streams, and returns them as a push of their own; nil if there are none.
    public mutating func takeInternalStreams() -> DecodedPush? {
        guard items == nil, entries.streams.contains(where: { InternalStream($0.labels) != nil }) else { return nil }
        let columns = entries.columns
        var taken = DecodedPush()
        entries.removeAll { stream in
            guard InternalStream(stream.labels)?.accepts(stream.rows, of: columns) == true else { return false }
            taken.entries.append(stream.labels, columns, rows: stream.rows)
            return true
        }
        return taken.entries.isEmpty ? nil : taken
    }
}
