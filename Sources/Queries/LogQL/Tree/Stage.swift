import LogModel

/// One stage of a pipeline.
public enum Stage: Equatable, Sendable {
    case lineFilter(LineFilter)
    case json([LabelExtraction])
    case logfmt(LogfmtStage)
    case regexp(String)
    case pattern(String)
    case unpack
    case autoparse
    case decolorize
    case fingerprint
    case fingerprintVariant
    case outcomes
    case elements([String])
    case labelFilter(LabelFilter)
    case lineFormat(String)
    case labelFormat([LabelFormat])
    case drop([LabelSelection])
    case keep([LabelSelection])
    case search(TextSearch)
    case headline(HeadlineFilter)
    case sort([SortKey])
    case distinct([String])
    case subquery(Subquery)
}

extension Parser {
    /// Parses the stage that begins with a keyword.
    mutating func stage(_ word: Word) throws(SyntaxError) -> Stage {
        switch word {
        case .json:
            advance()
            return .json(try extractions())
        case .logfmt:
            advance()
            return .logfmt(try logfmt())
        case .regexp:
            advance()
            let pattern = try string()
            if let fault = RegexpStageCheck.fault(in: pattern) { throw fault }
            return .regexp(pattern)
        case .pattern:
            advance()
            let pattern = try string()
            if let fault = PatternText(parsing: Array(pattern.utf8)).parserFault { throw .meaning(fault) }
            return .pattern(pattern)
        case .unpack:
            advance()
            return .unpack
        case .decolorize:
            advance()
            return .decolorize
        case .lineFormat:
            advance()
            return .lineFormat(try string())
        case .labelFormat:
            advance()
            return .labelFormat(try labelFormats())
        case .drop:
            advance()
            return .drop(try selections())
        case .keep:
            advance()
            return .keep(try selections())
        default:
            throw unexpected()
        }
    }
}

extension Stage: CustomStringConvertible {
    /// The stage with its sign: `|= "x"`, `| json a="b"`.
    public var description: String {
        switch self {
        case .lineFilter(let filter): filter.description
        case .json(let extractions): "| json" + text(extractions)
        case .logfmt(let stage):
            "| logfmt" + (stage.strict ? " --strict" : "") + (stage.keepEmpty ? " --keep-empty" : "") + text(stage.extractions)
        case .regexp(let pattern): "| regexp " + GoQuote.quoted(pattern)
        case .pattern(let pattern): "| pattern " + GoQuote.quoted(pattern)
        case .unpack: "| unpack"
        case .autoparse: "| autoparse"
        case .decolorize: "| decolorize"
        case .fingerprint: "| fingerprint"
        case .fingerprintVariant: "| fingerprint variant"
        case .outcomes: "| outcomes"
        case .elements(let names): "| elements " + names.map(TextSearch.spelling).joined(separator: ", ")
        case .labelFilter(let filter): "| \(filter)"
        case .lineFormat(let template): "| line_format " + GoQuote.quoted(template)
        case .labelFormat(let formats): "| label_format " + formats.map(text).joined(separator: ",")
        case .drop(let selections): "| drop " + selections.map(text).joined(separator: ",")
        case .keep(let selections): "| keep " + selections.map(text).joined(separator: ",")
        case .search(let search): "| \(search)"
        case .headline(let filter): "| \(filter)"
        case .sort(let keys): "| sort " + keys.map(\.description).joined(separator: ", ")
        case .distinct(let names): "| distinct " + names.joined(separator: ", ")
        case .subquery(let subquery): "| \(subquery.name) in (\(subquery.query))"
        }
    }

    private func text(_ extractions: [LabelExtraction]) -> String {
        if extractions.isEmpty { return "" }
        return " " + extractions.map { "\($0.name.beforeSign)=\(GoQuote.quoted($0.path))" }.joined(separator: ",")
    }

    private func text(_ format: LabelFormat) -> String {
        switch format.source {
        case .label(let name): "\(format.name.beforeSign)=\(name)"
        case .template(let template): "\(format.name.beforeSign)=\(GoQuote.quoted(template))"
        }
    }

    private func text(_ selection: LabelSelection) -> String { selection.matcher?.text ?? selection.name }
}

extension LineFilter: CustomStringConvertible {
    /// `|= "a" or ip("10.0.0.0/8")`
    public var description: String {
        let operands = alternatives.map { operand in
            switch operand {
            case .text(let bytes): String(decoding: GoQuote.quoted(bytes: bytes), as: UTF8.self)
            case .ip(let pattern): "ip(\(GoQuote.quoted(pattern)))"
            }
        }
        return "\(operation.rawValue) \(operands.joined(separator: " or "))"
    }
}
