import LogModel
import LogQL

/// Writes the search for the lines of one row of `stats`.
public struct RowSearch {
    private let lines: String
    private let logQL: String
    private let clause: StatsClause
    private let fields: [FieldName]
    /// A term cannot follow a stage.
    private let takesTerms: Bool
    /// The levels that some row spells in another way. A term on `level` finds all spellings.
    private var respelledLevels: Set<LevelClass> = []

    /// - Parameter rows: the group values of all rows.
    public init(_ typed: TypedClause, logQL: String, clause: StatsClause, rows: [[String]]) {
        let lines = typed.lines
        self.lines = lines
        fields = typed.fields
        self.logQL = logQL
        self.clause = clause
        let search = PlainSearch.isPlain(lines) ? try? PlainSearch(parsing: lines) : nil
        takesTerms = search?.terms.allSatisfy { $0.kind != .stages } == true
        guard let column = clause.groups.firstIndex(where: { $0.field == LevelClass.label }) else {
            return
        }
        for value in Set(rows.map { $0[column] }) {
            let level = LevelClass(named: value) ?? .unknown
            if value != "\(level)" { respelledLevels.insert(level) }
        }
    }

    public func text(of values: [String], bucket: (from: String, to: String)?) -> String {
        if values.isEmpty { return lines }
        let usesTerms = takesTerms && values.allSatisfy(Self.isPrintable)
        let filters = zip(clause.groups.map(\.field), values).map { field, value in
            guard let bucket, field == clause.buckets?.field else {
                return usesTerms ? term(field, value) : stage(field, value)
            }
            let name = usesTerms ? key(of: field) ?? field : TextSearch.spelling(ofName: field)
            let (lower, upper) = ("\(name)>=\(bucket.from)", "\(name)<\(bucket.to)")
            return usesTerms ? "\(lower) \(upper)" : "| search \(lower) and \(upper)"
        }
        return PlainSearch.appending(filters.joined(separator: " "), to: usesTerms ? lines : logQL)
    }

    private func stage(_ field: String, _ value: String) -> String {
        guard clause.arrayGroups.contains(field) else {
            return "| \(field)=\(GoQuote.quoted(value))"
        }
        return Stage.searching(field, anyOf: [.string(Matcher(field, .equal, value))]).description
    }

    private func term(_ field: String, _ value: String) -> String {
        let needsLabel =
            field == LevelClass.label
            && respelledLevels.contains(LevelClass(named: value) ?? .unknown)
        let name = key(of: field) ?? (needsLabel ? field : PlainSearch.termName(ofLabel: field))
        return "\(name)==\(LogQLText.phrase(value))"
    }

    /// The name as it was typed, if its values can also come from other labels.
    private func key(of label: String) -> String? {
        let key = fields.first { $0.label == label && $0.labels.count > 1 }?.key
        return key?.wholeMatch(of: /[\w.@-]++/) == nil ? nil : key
    }

    static func isPrintable(_ value: String) -> Bool {
        !value.isEmpty
            && value.unicodeScalars.allSatisfy {
                $0.properties.generalCategory != .control && $0 != "\u{FFFD}"
            }
    }
}

extension PlainSearch {
    /// The name that a search has for a label.
    public static func termName(ofLabel label: String) -> String {
        switch label {
        case serviceName: "service"
        case LevelClass.label: "level"
        case "service", "level": "@" + label
        default: label
        }
    }
}
