import LogModel
import LogQL

/// The parsers that a field needs.
public enum FieldParsers: String, CaseIterable, Sendable {
    /// The field is a label or metadata, or the query extracts it.
    case none
    /// `json` and `logfmt`.
    case structured
    /// `autoparse`.
    case any

    fileprivate var stages: [Stage] {
        switch self {
        case .none: []
        case .structured: [.json([]), .logfmt(LogfmtStage())]
        case .any: [.autoparse]
        }
    }
}

extension LogQuery {
    /// The query without stages.
    public var streams: LogQuery { LogQuery(matchers: matchers) }

    /// The same lines in time order. A `sort` before `distinct` chooses lines, so it stays.
    public var inTimeOrder: LogQuery {
        stages.drop { !$0.isSort }.contains(where: \.isDistinct) ? self : withoutSort
    }

    /// The texts that its `|=` filters require.
    public var wantedTexts: [String] {
        var texts: [String] = []
        for case .lineFilter(let filter) in stages where filter.operation == .contains {
            for case .text(let bytes) in filter.alternatives {
                texts.append(String(decoding: bytes, as: UTF8.self))
            }
        }
        return texts
    }

    /// Returns the selector with its first stages.
    public func prefix(stages count: Int) -> LogQuery {
        LogQuery(matchers: matchers, stages: Array(stages.prefix(count)))
    }

    /// Returns the query for the lines that both select.
    public func intersection(_ other: LogQuery) -> LogQuery {
        LogQuery(matchers: matchers + other.matchers, stages: stages + other.stages)
    }

    /// Returns the query with the parsers that it lacks. Lines in other formats get no error label.
    public func extracting(with parsers: FieldParsers) -> LogQuery {
        let parsed = adding(parsers)
        let marksLines = parsed.stages.contains { stage in
            switch stage {
            case .json, .logfmt: true
            default: false
            }
        }
        let dropsErrors = parsed == self && stages.contains(.dropErrors)
        return marksLines && !dropsErrors ? parsed.appending([.dropErrors]) : parsed
    }

    func adding(_ parsers: FieldParsers) -> LogQuery { appending(lacking(parsers.stages)) }

    /// Returns the stages that have not yet seen the line as it is shown.
    func lacking(_ wanted: [Stage]) -> [Stage] {
        let present = stages.reversed().prefix { !$0.changesFields }
        return wanted.filter { stage in
            !present.contains(stage) && !(stage.isImpliedParser && present.contains(.autoparse))
        }
    }

    public func appending(_ more: [Stage]) -> LogQuery {
        LogQuery(matchers: matchers, stages: stages + more)
    }
}

extension Stage {
    static let dropErrors = Stage.drop([
        LabelSelection(name: "__error__"), LabelSelection(name: "__error_details__"),
    ])

    fileprivate var changesFields: Bool {
        switch self {
        case .lineFormat, .unpack, .keep: true
        default: false
        }
    }
}
