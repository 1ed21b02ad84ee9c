import LineRules
import LogEngine
import LogModel
import LogQL
import LogScan

/// A stream selector with filters. The query engine evaluates it, so a rule selects what the same query returns.
public struct RuleSelector: Sendable {
    private static let errorLabel = "__error__"
    private static let collisionSuffix = "_extracted"

    /// Returns the selected entries. It states what happens to lines on which a parser fails.
    public let query: LogQuery
    private let matching: LabelMatching
    /// Nil without filters.
    private let filter: Tombstone?
    /// The names that filters may refer to; other metadata is not decoded.
    private let names: Set<String>
    /// Whether a stage reads metadata that no filter names.
    private let readsAllMetadata: Bool

    /// - Parameter takesFailedLines: whether a line is selected if a parser or comparison fails on it, unless the filters test for that.
    public init(parsing text: String, takesFailedLines: Bool) throws(ConfigError) {
        var query: LogQuery
        do throws(SyntaxError) { query = try LogQuery(parsingFilter: text) } catch { throw ConfigError(error.description) }
        var names: Set<String> = []
        var canFail = false
        var readsAllMetadata = false
        for stage in query.stages {
            switch stage {
            case .lineFilter, .autoparse: continue
            case .outcomes:
                readsAllMetadata = true
                continue
            case .search(let search):
                for alternative in search.alternatives {
                    if case .field(let name, _) = alternative.test { names.insert(name) } else { readsAllMetadata = true }
                }
                continue
            case .labelFilter(let filter): names.formUnion(Self.names(in: filter))
            case .json, .logfmt, .regexp, .pattern: break
            default: throw ConfigError("only filters and parsers may follow the labels, not `\(stage)`")
            }
            canFail = true
        }
        if canFail && !names.contains(Self.errorLabel) {
            let errors = takesFailedLines ? Matcher(Self.errorLabel, .matches, ".*") : Matcher(Self.errorLabel, .equal, "")
            query.stages.append(.labelFilter(.string(errors)))
        }
        do throws(RegexError) { matching = try LabelMatching(query.matchers) } catch { throw ConfigError(error.description) }
        do throws(QueryError) { filter = query.stages.isEmpty ? nil : try Tombstone(query, time: .all) } catch {
            throw ConfigError(error.message)
        }
        self.query = query
        self.readsAllMetadata = readsAllMetadata
        self.names = names.union(
            names.filter { $0.hasSuffix(Self.collisionSuffix) }.map { String($0.dropLast(Self.collisionSuffix.count)) })
    }

    /// Whether a filter tests the level that the server detects.
    public var needsLevel: Bool { names.contains("detected_level") || testsErrors }

    var testsErrors: Bool { query.stages.contains(where: \.testsErrors) }

    /// - Parameter labels: of each stream, with its `service_name`.
    func select(_ entries: PushedEntries, labels: [Labels]) throws(QueryError) -> EntrySelection {
        let streams = labels.map(matching.matches)
        guard let filter, streams.contains(true) else { return EntrySelection(streams: streams) }

        let columns = entries.columns
        var batch = LogBatch()
        batch.runs = entries.streams.enumerated().map { LogBatch.Run(stream: $0, rows: $1.rows) }
        // A batch is sorted by time, a push is not, and no filter reads the time.
        batch.timestamps = [Timestamp](repeating: 0, count: columns.count)
        batch.lines = columns.lines
        batch.lineEnds = columns.lineEnds
        if readsAllMetadata || !names.isEmpty {
            let names = readsAllMetadata ? nil : names
            do throws(StorageError) {
                try MetadataDictionary.fill(&batch, ends: columns.metadataEnds, bytes: columns.metadata, names: names)
            } catch { throw QueryError(.internal, error.message) }
        }
        var eraser = try RowEraser([filter], streams: StreamList(labels))
        var rows = [Bool](repeating: false, count: columns.count)
        for row in try eraser.rows(of: batch) { rows[Int(row)] = true }
        return EntrySelection(streams: streams, rows: rows)
    }

    private static func names(in filter: LabelFilter) -> [String] {
        switch filter {
        case .string(let matcher): [matcher.name]
        case .number(let name, _, _), .duration(let name, _, _), .bytes(let name, _, _), .ip(let name, _, _): [name]
        case .and(let left, let right), .or(let left, let right): names(in: left) + names(in: right)
        }
    }
}
