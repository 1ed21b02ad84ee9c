import LogModel
import LogQL

/// A stage that extracts labels from the line: json, logfmt, regexp, pattern, unpack, autoparse.
struct ParserStage: PipelineStage {
    private enum Parser {
        case json(JSONParser)
        case jsonExpressions(JSONExpressions)
        case logfmt(LogfmtParser)
        case regexp(RegexpParser)
        case pattern(PatternParser)
        case unpack(UnpackParser)
        case auto(AutoParser)
    }

    private let parser: Parser
    private var tests: [(name: Int32, test: StringTest)] = []
    private(set) var effects = StageEffects(adds: .all, readsLine: true)

    init(_ stage: Stage, before following: ArraySlice<Stage>, names: inout RowNames) throws(QueryError) {
        do {
            switch stage {
            case .json(let expressions) where expressions.isEmpty:
                (parser, effects.changes) = (.json(JSONParser()), .error)
            case .json(let expressions):
                let paths = try expressions.map { (name: $0.name, path: try JSONPath(parsing: $0.path).steps.map(JSONPathStep.init)) }
                parser = .jsonExpressions(JSONExpressions(paths, names: &names.table))
                (effects.adds, effects.changes) = (NameSet(expressions.map(\.name)), .error)
            case .logfmt(let stage) where stage.extractions.isEmpty:
                (parser, effects.changes) = (
                    .logfmt(LogfmtParser(strict: stage.strict, keepEmpty: stage.keepEmpty)), stage.strict ? .error : []
                )
            case .logfmt(let stage):
                let keys = try stage.extractions.map { (name: $0.name, key: Array(try LogfmtPath(parsing: $0.path).key.utf8)) }
                parser = .logfmt(LogfmtParser(strict: stage.strict, keepEmpty: stage.keepEmpty, expressions: keys, names: &names.table))
                (effects.adds, effects.changes) = (NameSet(keys.map(\.name)), stage.strict ? .error : [])
            case .regexp(let text):
                let regexp = try RegexpParser(text, names: &names.table)
                (parser, effects.adds) = (.regexp(regexp), NameSet(regexp.labels.map { names.table.name($0) }))
            case .pattern(let text):
                let pattern = try PatternParser(text, names: &names.table)
                (parser, effects.adds) = (.pattern(pattern), NameSet(pattern.labels.map { names.table.name($0) }))
            case .autoparse: parser = .auto(AutoParser(names: &names.table))
            default:
                (parser, effects.changes) = (.unpack(UnpackParser()), .error)
                (effects.writesLine, effects.holdsLineFilters) = (true, true)
            }
        } catch {
            throw QueryError(.badRequest, "parse error : stage '\(stage)' : \(error)")
        }
        for matcher in Self.testedWhenParsed(following) { tests.append((names.number(matcher.name), try StringTest(matcher))) }
        tests.removeAll { $0.test.alwaysHolds }
        effects.reads = NameSet(tests.map { names.text($0.name) })
        effects.filters = !tests.isEmpty
    }

    /// The string filters up to the next parser that follow a stage which may change labels. Loki tests a label as soon as the parser finds it,
    /// whatever that stage makes of it.
    ///
    ///     | logfmt | drop level | level=""      finds nothing where lines have a level
    static func testedWhenParsed(_ following: ArraySlice<Stage>) -> [Matcher] {
        var (matchers, changed) = ([Matcher](), NameSet([]))
        for stage in following.prefix(while: { $0.parserName == nil }) {
            switch stage {
            case .labelFilter(let filter):
                for case .string(let matcher) in filter.conjuncts where changed.contains(matcher.name) { matchers.append(matcher) }
            case .drop(let selections): changed = changed.union(NameSet(selections.map(\.name)))
            case .keep(let selections): changed = changed.union(NameSet(selections.filter { $0.matcher == nil }.map(\.name)).complement)
            case .labelFormat(let formats): changed = changed.union(LabelFormatStage.assigned(by: formats))
            default: break
            }
        }
        return matchers.filter { LabelTest.SpecialLabel($0.name) == nil }
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) throws(QueryError) -> Bool {
        let passes = run(&row.line, &row.labels, &names, &row.found)
        guard names.table.isOverfull else { return passes }
        throw QueryError(
            .limit,
            "the names of nested JSON keys take more than \(LabelNameTable.inheritedBytesMax) bytes: extract only the fields that the query "
                + "needs, as in `json name=\"path\"`")
    }

    private func run(_ line: inout RowLine, _ labels: inout RowLabels, _ names: inout RowNames, _ found: inout ExtractedLabels) -> Bool {
        found.removeAll()
        var failure: ParseFailure?
        var entry: ExtractedLabels.Field?
        var passes = true
        line.withBytes { bytes in
            switch parser {
            case .json(let parser): failure = parser.parse(bytes, names: &names.table, into: &found)
            case .jsonExpressions(let parser): failure = parser.parse(bytes, names: &names.table, into: &found)
            case .logfmt(let parser): failure = parser.parse(bytes, names: &names.table, into: &found)
            case .regexp(let parser): _ = parser.parse(bytes, names: &names.table, into: &found)
            case .pattern(let parser): _ = parser.parse(bytes, names: &names.table, into: &found)
            case .auto(let parser): parser.parse(bytes, names: &names.table, into: &found)
            case .unpack(let parser):
                let result = parser.parse(bytes, names: &names.table, into: &found)
                (failure, entry) = (result.failure, result.entry)
            }
            for field in found.fields {
                let name = Int32(field.name)
                if field.isMissing && labels.has(name) { continue }
                found.withValue(field, of: bytes) { value in
                    if field.isElement { return labels.addElement(name, value) }
                    guard let name = labels.find(name, value, &names), !field.isMissing else { return }
                    for test in tests where test.name == name && !test.test.holds(value) { passes = false }
                }
            }
        }
        if let failure { labels.fail(failure.kind.rawValue, failure.details.map { Array($0.utf8) }) }
        if let entry { line.replace { bytes, out in found.withValue(entry, of: bytes) { out.append(contentsOf: $0) } } }
        return passes
    }
}

extension Stage {
    /// Nil for a stage that is not a parser.
    package var parserName: String? {
        switch self {
        case .json: "json"
        case .logfmt: "logfmt"
        case .regexp: "regexp"
        case .pattern: "pattern"
        case .unpack: "unpack"
        case .autoparse: "autoparse"
        default: nil
        }
    }
}

extension JSONPathStep {
    init(_ step: JSONPath.Step) {
        switch step {
        case .key(let key): self = .key(Array(key.utf8))
        case .index(let index): self = .index(index)
        }
    }
}
