import LogModel
import LogQL

extension PlainSearch {
    static let serviceName = "service_name"
    /// The labels whose conditions select streams: a service's name, and that of a stored series.
    static let selectingLabels = [serviceName, "__metric__"]
    /// A line's message without its variable parts, which `stats` calls `pattern`.
    static let patternField = "line_pattern"
    static let patternStages =
        "| fingerprint | label_format \(patternField)=\"{{.\(ErrorLabel.title)}}\""

    static let usualServiceLabels = [serviceName, "job", "app"]

    /// Returns the log query. It depends on neither the stored lines nor the time range.
    ///
    /// - Parameter fields: are extracted even if no term names them.
    public func logQL(extracting fields: [String] = []) throws(SyntaxError) -> String {
        let extracted = terms.flatMap(\.extractedFields)
        let names = fields.map {
            FieldName($0, hasServiceNames: hasServiceNames, extracted: extracted)
        }
        return try logQL(of: terms, reading: names + listing.fields, listsNames: true)
    }

    /// - Parameter names: those that are read after the query.
    /// - Parameter listsNames: whether they are columns of lines, and not of `stats`.
    /// - Parameter tested: the labels that later conditions test.
    /// - Parameter extractsFields: all of them, whichever are read.
    func logQL(
        of terms: [Term], reading names: [FieldName] = [], listsNames: Bool = false,
        testing tested: [String] = [], extractsFields: Bool = false
    ) throws(SyntaxError) -> String {
        var draft = Draft(in: self, extractsFields: extractsFields)
        if terms.contains(where: \.requiresOutcome) { draft.addOutcomes() }
        let fields = names.flatMap(\.parsedLabels) + tested
        for term in terms { try draft.add(term.content) }
        let errorLabels = draft.addErrorLabels(among: fields + draft.fields)
        draft.fields += fields.filter { !errorLabels.contains($0) }
        if terms.contains(where: \.givesOutcomeLabels) {
            draft.fields.removeAll(where: OutcomeLabel.all.contains)
        }
        if draft.fields.contains(Self.patternField) {
            draft.fields.removeAll { $0 == Self.patternField }
            draft.errorStages.append(Self.patternStages)
        }
        if !draft.matchers.contains(where: \.selectsStreams) {
            draft.matchers.insert(
                Matcher(Self.serviceName, .matches, hasServiceNames ? ".+" : ".*"), at: 0)
        }
        let autoparses =
            draft.extractsFields
            || !Set(draft.fields).isSubset(of: terms.flatMap(\.extractedFields))
        var parsing = (autoparses ? [Stage.autoparse.description] : []) + draft.fieldFilters
        parsing += draft.outcomeStages
        // Directly after the stage's name, `!= "text"` would be a label filter.
        let endsInName = [Stage.autoparse, .outcomes].contains { $0.description == parsing.last }
        if endsInName && draft.stages.first?.prefixMatch(of: /![=~]/) != nil {
            parsing.append(#"|= """#)
        }
        let selector = LogQuery(matchers: draft.matchers).description
        let reports = FieldName.reportParsers(for: draft.fields).map(\.description)
        let filling = try draft.filling(listed: listsNames ? names : [], sorted: draft.sortedFields)
        let reading = (listsNames ? [] : names.stages.filter { !filling.contains($0) }) + filling
        let parts = [
            [selector], draft.storedFilters, draft.errorStages, draft.patterns, reports, parsing,
            draft.stages, reading.map(\.description), draft.sorting,
        ]
        let query = parts.joined().joined(separator: " ")
        do throws(SyntaxError) { _ = try Query(parsing: query) } catch {
            throw SyntaxError(.query, error.message)
        }
        return query
    }

    /// Returns it as filters that can follow another query, and the fields that these read.
    ///
    /// - Parameter followsOutcomes: whether that query has the stage `outcomes`.
    func filters(followsOutcomes: Bool) throws(SyntaxError) -> (stages: [Stage], fields: [String]) {
        var draft = Draft(in: self, extractsFields: false)
        draft.hasOutcomeLabels = followsOutcomes
        if !followsOutcomes && terms.contains(where: \.requiresOutcome) { draft.addOutcomes() }
        for term in terms { try draft.add(term.content) }
        guard draft.stages.isEmpty && draft.patterns.isEmpty else {
            throw SyntaxError(
                .query, "invalid condition of a measure: stages and `extract:` go before `| stats`")
        }
        let texts =
            draft.storedFilters + draft.errorStages + draft.fieldFilters + draft.outcomeStages
        let services = draft.matchers.map { Stage.labelFilter(.string($0)) }
        return (services + (try Self.stages(texts.joined(separator: " "))), draft.fields)
    }

    /// Returns LogQL with a parser at its end if it is a log query without any, so that its lines have fields.
    public static func extractingFields(from logQL: String) -> String {
        let parsed = Result {
            try Query(parsing: logQL, impliedSelector: [Matcher("any", .equal, "any")])
        }
        guard case .success(.log(let log)) = parsed, !log.stages.contains(where: \.isParser) else {
            return logQL
        }
        // The line feed ends a comment.
        return logQL + "\n" + Stage.autoparse.description
    }

    /// Puts the parser where a plain search has it, if only filters on outcomes follow. After
    /// `outcomes` it could fill in a missing `operation`, which no summary has.
    static func parsingBeforeOutcomes(_ logQL: String) -> String? {
        guard case .log(var log)? = try? Query(parsing: logQL),
            !log.stages.contains(where: \.isParser),
            let place = log.stages.firstIndex(of: .outcomes)
        else { return nil }
        func testsOutcomes(_ filter: LabelFilter) -> Bool {
            switch filter {
            case .string(let matcher): OutcomeLabel.all.contains(matcher.name)
            case .and(let left, let right), .or(let left, let right):
                testsOutcomes(left) && testsOutcomes(right)
            default: false
            }
        }
        for stage in log.stages[(place + 1)...] {
            guard case .labelFilter(let filter) = stage, testsOutcomes(filter) else { return nil }
        }
        log.stages.insert(.autoparse, at: place)
        return Query.log(log).description
    }

    /// The label that names a stream's service.
    public static func serviceLabel(among labels: [String]) -> String {
        usualServiceLabels.first(where: labels.contains) ?? labels.first ?? serviceName
    }
}

/// The parts of the query, by their place in it.
private struct Draft {
    private let hasServiceNames: Bool
    private let extractedFields: [String]
    var extractsFields: Bool
    /// Those that are read by name.
    var fields: [String] = []
    var matchers: [Matcher] = []
    /// Stages that need no parser.
    var storedFilters: [String] = []
    /// Those of an ``ErrorTerm``, which cost more.
    var errorStages: [String] = []
    /// The parsers of ``ExtractTerm``s.
    var patterns: [String] = []
    var fieldFilters: [String] = []
    /// `outcomes` and the filters on its labels. It follows the parser, so that it replaces a
    /// line's own fields of those names, and storage can evaluate the filters on the others.
    var outcomeStages: [String] = []
    var hasOutcomeLabels = false
    var stages: [String] = []
    /// Whether ``stages`` extract their own fields.
    var hasParser = false
    /// The last `sort` of Logs Insights, which may be typed before a filter.
    var sorting: [String] = []
    var sortedFields: [FieldName] = []

    init(in search: PlainSearch, extractsFields: Bool) {
        hasServiceNames = search.hasServiceNames
        extractedFields = search.terms.flatMap(\.extractedFields)
        self.extractsFields = extractsFields
    }

    mutating func add(_ content: PlainSearch.Content) throws(SyntaxError) {
        switch content {
        case .expression(let expression):
            for clause in try expression.clauses() { addStage(anyOf: clause) }
        case .id(let id):
            let pattern = (TraceID.find(id) == nil ? "" : "(?i)") + LogQLText.escaped(id)
            // A pattern does not see stream labels.
            addStage(
                anyOf: [Condition(test: .text(pattern))]
                    + TraceID.names.map { Condition(test: .value(Matcher($0, .equal, id))) })
        case .error(let term):
            matchers.append(term.matcher)
            errorStages.append(term.stages)
        case .extract(let term):
            storedFilters.append(term.filter)
            patterns.append(term.parser)
        case .command(let command):
            try add(command)
        case .stages(let text):
            let sorted = exchange(&sortedFields, with: [])
            stages += try filling(sorted: sorted).map(\.description)
            stages += exchange(&sorting, with: [])
            try add(pipeline: text)
        }
    }

    /// A pipeline that makes labels of its own is LogQL to the letter.
    private mutating func add(pipeline text: String) throws(SyntaxError) {
        let parsed = try PlainSearch.stages(text)
        hasParser = hasParser || parsed.contains(where: \.isParser)
        if hasParser { return stages.append(text) }
        var resolved: [Stage] = []
        var resolvesNames = true
        for stage in parsed {
            switch stage {
            case .sort(let keys) where resolvesNames:
                let labels = try resolve(keys.map(\.name), after: &resolved)
                resolved.append(
                    .sort(
                        zip(labels, keys).map { SortKey(name: $0, isDescending: $1.isDescending) }))
            case .distinct(let names) where resolvesNames:
                let labels = try resolve(names, after: &resolved)
                resolved.append(.distinct(labels))
            default:
                if case .labelFormat = stage { resolvesNames = false }
                extractsFields = extractsFields || stage.readsFields
                resolved.append(stage)
            }
        }
        stages += resolved == parsed ? [text] : resolved.map(\.description)
    }

    /// Returns the labels of the names, and adds the stages that fill them.
    private mutating func resolve(
        _ keys: [String], after earlier: inout [Stage]
    ) throws(SyntaxError) -> [String] {
        let names = keys.map {
            FieldName($0, hasServiceNames: hasServiceNames, extracted: extractedFields)
        }
        fields += names.flatMap(\.parsedLabels)
        earlier += try filling(sorted: names)
        return names.map(\.label)
    }

    /// The stages that give names their values. As in `stats`, a name is the field that the search
    /// has matched, even if a label hides it.
    func filling(listed: [FieldName] = [], sorted: [FieldName]) throws(SyntaxError) -> [Stage] {
        let names = listed + sorted
        if names.isEmpty || hasParser { return names.stages }
        let filters = [Stage.autoparse.description] + fieldFilters + stages
        let search = LogQuery(
            matchers: [], stages: try PlainSearch.stages(filters.joined(separator: " ")))
        let sortedLabels = Set(sorted.compactMap(\.parsedLabels.first))
        let listedLabels = Set(listed.compactMap(\.parsedLabels.first)).subtracting(sortedLabels)
        // Storage cannot skip blocks for a renamed field, and `took>1s | sort took` is common.
        let ofSorted = search.revealing(
            sortedLabels.sorted(), extracted: extractedFields, followsComparisons: false)
        return names.stages + ofSorted
            + search.revealing(listedLabels.sorted(), extracted: extractedFields)
    }

    private mutating func add(_ command: InsightsCommand) throws(SyntaxError) {
        switch command {
        case .filter(let expression) where stages.isEmpty:
            try add(.expression(expression))
        case .filter(let expression):
            for clause in try expression.clauses() {
                if !hasParser { fields += clause.compactMap(\.field) }
                stages.append("| search " + clause.map(\.text).joined(separator: " or "))
            }
        case .parse(let regex, _):
            patterns.append(Stage.regexp(regex).description)
        case .sort(let keys):
            sortedFields = keys.map(\.field)
            if !hasParser { fields += sortedFields.flatMap(\.parsedLabels) }
            let resolved = keys.map { SortKey(name: $0.field.label, isDescending: $0.isDescending) }
            sorting = [Stage.sort(resolved).description]
        case .order:
            sortedFields = []
            sorting = []
        case .columns, .limit:
            break
        }
    }

    /// In a search for errors, adds the stage that sets those of the names that `fingerprint` has. Returns its labels.
    mutating func addErrorLabels(among names: [String]) -> [String] {
        let stage: Stage = names.contains(ErrorLabel.variant) ? .fingerprintVariant : .fingerprint
        let selectsErrors = !errorStages.isEmpty || storedFilters.contains(Stage.errors.description)
        guard selectsErrors, names.contains(where: stage.errorLabels.contains) else { return [] }
        if !(errorStages + stages).contains(where: { $0.contains(stage.description) }) {
            errorStages.append(stage.description)
        }
        return stage.errorLabels
    }

    mutating func addOutcomes() {
        hasOutcomeLabels = true
        outcomeStages.append(Stage.outcomes.description)
    }

    private mutating func addOutcomeFilter(anyOf typed: [Condition]) {
        if typed.contains(where: \.holdsForAllOutcomes) { return }
        let conditions = typed.map(\.afterOutcomes)
        let filters = conditions.compactMap(\.labelFilter?.description)
        fields += conditions.compactMap(\.field)
        outcomeStages.append(
            filters.count == conditions.count
                ? "| " + filters.joined(separator: " or ")
                : "| search " + conditions.map(\.text).joined(separator: " or "))
    }

    private mutating func addStage(anyOf conditions: [Condition]) {
        if hasOutcomeLabels && conditions.contains(where: \.concernsOutcomes) {
            return addOutcomeFilter(anyOf: conditions)
        }
        if let matcher = Self.streamMatcher(conditions) { return matchers.append(matcher) }
        if conditions.count == 1 && conditions[0].isStage {
            return storedFilters.append("| " + conditions[0].text)
        }
        let stage = "| search " + conditions.map(\.text).joined(separator: " or ")
        guard conditions.contains(where: \.readsFields) else { return storedFilters.append(stage) }
        fields += conditions.compactMap(\.field)
        fieldFilters.append(stage)
    }

    /// Nil unless the conditions only select streams, by one label.
    private static func streamMatcher(_ conditions: [Condition]) -> Matcher? {
        let matchers = conditions.compactMap { condition -> Matcher? in
            guard case .value(let matcher) = condition.test,
                PlainSearch.selectingLabels.contains(matcher.name), !condition.readsFields
            else {
                return nil
            }
            return matcher
        }
        guard matchers.count == conditions.count, let first = matchers.first,
            matchers.allSatisfy({ $0.name == first.name })
        else { return nil }
        if matchers.count == 1 {
            return conditions[0].isNegated
                ? Matcher(
                    first.name, first.operation.isRegex ? .notMatches : .notEqual, first.value)
                : first
        }
        if conditions.contains(where: \.isNegated) { return nil }
        let patterns = matchers.map {
            $0.operation.isRegex ? "(?:\($0.value))" : LogQLText.escaped($0.value)
        }
        return Matcher(first.name, .matches, patterns.joined(separator: "|"))
    }
}

extension Matcher {
    /// Whether it rejects streams without the label, as a selector must. An invalid expression is reported with the whole query.
    fileprivate var selectsStreams: Bool { (try? LabelMatching([self]).holds(0, "")) == false }
}

extension Stage {
    var isParser: Bool {
        switch self {
        case .json, .logfmt, .regexp, .pattern, .unpack, .autoparse: true
        default: false
        }
    }

    fileprivate var readsFields: Bool {
        switch self {
        case .lineFilter, .headline, .decolorize, .drop, .outcomes: false
        case .search(let search):
            search.alternatives.contains { if case .field = $0.test { true } else { false } }
        default: true
        }
    }
}
