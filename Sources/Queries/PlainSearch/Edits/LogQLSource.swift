import LogModel
import LogQL

/// LogQL as it was typed. Its edits leave comments, quotes and line breaks as they are.
struct LogQLSource {
    private let text: String
    private let query: Query

    init(_ text: String) throws(SyntaxError) {
        self.text = text
        query = try Query(typed: text)
    }

    /// The braces of each selector.
    private var selectors: [Range<String.Index>] {
        let token = /"(?:[^"\\]|\\.)*+"|`[^`]*+`|#.*+|[{}]/.matchingSemantics(.unicodeScalar)
        let braces = text.matches(of: token).filter { $0.0 == "{" || $0.0 == "}" }.map(\.range)
        return stride(from: 0, to: braces.count - 1, by: 2).map {
            braces[$0].lowerBound..<braces[$0 + 1].upperBound
        }
    }

    /// Returns a log query with more matchers, and with more stages at its end. An equality takes
    /// the place of the other matchers of its name.
    func adding(_ added: LogQuery) throws(SyntaxError) -> String {
        guard case .log(let log) = query, let selector = selectors.first else {
            throw SyntaxError(.query, "expected a log query: remove the aggregation")
        }
        var result = text
        var matchers = log.matchers
        for matcher in added.matchers where !matchers.contains(matcher) {
            let listsValues = matcher.operation == .equal || matcher.operation == .matches
            let same = listsValues ? matchers.firstIndex { $0.name == matcher.name } : nil
            if let same { matchers[same] = matcher } else { matchers.append(matcher) }
        }
        if matchers != log.matchers {
            result.replaceSubrange(selector, with: LogQuery(matchers: matchers).description)
        }
        let stages = log.lacking(added.stages)
        return PlainSearch.appending(stages.text(after: log.stages.last), to: result)
    }

    /// Returns the query with more matchers in each selector, and with stages directly after it.
    func prefixingAll(with added: LogQuery) -> String {
        var result = text
        let stages = added.stages.map(\.description).joined(separator: " ")
        for selector in selectors.reversed() {
            let inside = text[selector].dropLast().replacing(/,\s*+$/, with: "")
            let matchers = LogQuery(matchers: added.matchers).description.dropFirst()
            let isAmbiguous =
                added.stages.last?.endsInName == true
                && text[selector.upperBound...].prefixMatch(of: /\s*+![=~]/) != nil
            let end = added.matchers.isEmpty ? "}" : ", \(matchers)"
            let parts = ["\(inside)\(end)", stages, isAmbiguous ? #"|= """# : ""]
            result.replaceSubrange(
                selector, with: parts.filter { !$0.isEmpty }.joined(separator: " "))
        }
        return result
    }
}
