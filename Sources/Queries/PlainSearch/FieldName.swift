import LogModel
import LogQL

/// The labels that a typed name stands for, in conditions, `sort`, `distinct`, `fields` and `stats`.
///
/// A condition tests all of them. The others read ``label``, after ``stages`` have filled it.
public struct FieldName: Sendable, Equatable {
    /// Elasticsearch has the exact value of a text field under this name.
    static let keywordSuffix = ".keyword"
    /// Those whose label has a unit in its name that their fallback lacks.
    package static let withAssumedUnits = [FieldName("@duration", hasServiceNames: true)]

    /// As it was typed.
    public let key: String
    public private(set) var label: String
    /// The names that parsers give the key as it was typed: `_mt` for `@mt`.
    private var spellings: [String] = []
    /// Other fields, for lines that lack ``label``.
    public private(set) var fallbacks: [String] = []

    /// - Parameter hasServiceNames: whether every stream gets a `service_name` at ingestion.
    /// - Parameter extracted: the names that the search has given to parts of the line.
    public init(_ key: String, hasServiceNames: Bool, extracted: [String] = []) {
        self.key = key
        let literal = PlainSearch.fieldName(key)
        label = literal
        if key == "service" {
            label = hasServiceNames ? PlainSearch.serviceName : key
            if !hasServiceNames { fallbacks = PlainSearch.usualServiceLabels }
        } else if key == "level" {
            label = LevelClass.label
        } else if key == "pattern" {
            if !extracted.contains(key) { label = PlainSearch.patternField }
        } else if case let bare = Self.bareName(of: key), bare != literal {
            label = bare
            if extracted.contains(bare) { return }
            if let metadata = InsightsName.labels[key] {
                label = metadata
                fallbacks = [bare, literal]
            } else {
                spellings = [literal]
            }
        }
    }

    /// The same for the text of a search, which is rejected if the name cannot have its meaning.
    init(checking key: String, hasServiceNames: Bool, extracted: [String] = []) throws(SyntaxError)
    {
        self.init(key, hasServiceNames: hasServiceNames, extracted: extracted)
        guard let size = InsightsName.sizes[key], !extracted.contains(label) else { return }
        throw SyntaxError(
            .query,
            "invalid field `\(key)`: write `\(size)`, which is in MB, or `\(label)` for a field of the line"
        )
    }

    /// The label without the marks of other products. `@` is also a part of keys such as `@version`.
    static func bareName(of key: String) -> String {
        var bare = key[...]
        if bare.count > 1 { bare = bare.trimmingPrefix("@") }
        if bare.count > keywordSuffix.count && bare.hasSuffix(keywordSuffix) {
            bare = bare.dropLast(keywordSuffix.count)
        }
        return PlainSearch.fieldName(String(bare))
    }

    public var labels: [String] { [label] + spellings + fallbacks }

    /// Those that a condition tests. One that is not about the detected level or the pattern is
    /// about the field of that name, as in `level=30`.
    var testedLabels: [String] {
        if key == "level" { return [key] }
        return key == "pattern" ? [key, PlainSearch.patternField] : labels
    }

    /// Those that a line has only after a parser.
    var parsedLabels: [String] {
        [PlainSearch.serviceName, LevelClass.label, PlainSearch.lineField].contains(label)
            ? [] : labels
    }

    /// The stages that give ``label`` the value of whichever label a line has.
    public var stages: [Stage] {
        guard label.asLabelName == label else { return [] }
        // Unlike a template, a rename leaves an array of that name as it is.
        var sources = spellings.map { LabelFormat.Source.label($0) }
        if !fallbacks.isEmpty {
            let choices = ([label] + fallbacks).map { "." + $0 }.joined(separator: " ")
            sources.append(.template("{{or \(choices)}}"))
        }
        return sources.map { .labelFormat([LabelFormat(name: label, source: $0)]) }
    }

    /// The parsers for the names with these labels, in Lambda's lines that lack logship's metadata.
    static func reportParsers(for labels: [String]) -> [Stage] {
        InsightsName.reportLabels.sorted { $0.key < $1.key }.compactMap { key, text in
            let own = FieldName(key, hasServiceNames: true).labels
            guard own.allSatisfy(labels.contains), let last = own.last else { return nil }
            return .regexp(#"REPORT RequestId: .*?\s\#(text): (?P<\#(last)>[0-9.]+) ms"#)
        }
    }

    /// The name of its column: its label, unless that has a shorter name or another meaning.
    var title: String {
        let isLabelClear = FieldName(label, hasServiceNames: true).label == label
        return isLabelClear && !["service", "level", "pattern"].contains(key) ? label : key
    }
}

extension [FieldName] {
    /// Those of all names, each once.
    var stages: [Stage] {
        flatMap(\.stages).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }
}
