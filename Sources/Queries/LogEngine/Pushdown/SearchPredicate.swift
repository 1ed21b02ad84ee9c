import LineReading
import LogModel
import LogQL
import LogScan

/// Predicate pushdown for `search`.
extension PipelinePlan {
    mutating func pushSearches() {
        let steps = Array(tracedSteps.prefix { !$0.syntax.needsWholeRange })
        for (index, step) in steps.enumerated() {
            guard case .search(let search) = step.syntax else { continue }
            let parts = search.alternatives.compactMap { $0.predicate(after: steps[..<index]) }
            guard parts.count == search.alternatives.count else { continue }
            let readsFields = search.alternatives.contains { $0.lineFilter == nil }
            var filter = PushedFilter(parts.count == 1 ? parts[0] : .any(parts), text: readsFields ? search.description : nil)
            if !readsFields { filter.decidedSearch = search }
            filters.append(filter)
        }
    }
}

/// What storage can look for in place of a pattern.
private struct SearchedText {
    let text: EscapedText

    init?(_ filter: LineFilter) {
        text = EscapedText(filter)
        // Bytes that are not UTF-8 are U+FFFD in labels, but not in storage.
        let hasReplacement = text.stored.factors.needles.contains { $0.bytes.firstRange(of: "\u{FFFD}".utf8) != nil }
        if text.stored.factors == .anything || hasReplacement { return nil }
    }

    private var factors: LineFactors { text.hidden.map { .some([text.stored.factors, $0]) } ?? text.stored.factors }

    var predicate: RowPredicate {
        var stored = RowPredicate.leaf(.line(text.stored.factors, isExact: text.stored.isExact))
        if let sufficient = text.sufficient { stored = .any([.leaf(.line(sufficient, isExact: true)), stored]) }
        if !text.misleading.isEmpty { stored = .all([stored, .not(.leaf(.line(.some(text.misleading), isExact: false)))]) }
        let hidden: [RowPredicate] = text.hidden.map { [.leaf(.line($0, isExact: false))] } ?? []
        return .any([stored, .leaf(.metadataValue(factors))] + hidden)
    }
}

extension TextSearch.Alternative {
    /// Nil if storage cannot evaluate it.
    fileprivate func predicate(after steps: ArraySlice<PipelinePlan.Step>) -> RowPredicate? {
        let positive: RowPredicate? =
            switch test {
            case .text: steps.contains(where: \.effects.writesLine) ? nil : lineFilter.flatMap(SearchedText.init)?.predicate
            case .field(let name, let filter): Self.predicate(name, filter, after: steps)
            case .errors: isNegative ? nil : Self.errorCandidates(after: steps)
            case .outcome: nil
            }
        return positive.map { isNegative ? .not($0) : $0 }
    }

    /// A necessary condition of ``ErrorTest``, whose negation therefore says nothing.
    private static func errorCandidates(after steps: ArraySlice<PipelinePlan.Step>) -> RowPredicate? {
        guard !steps.contains(where: \.effects.writesLine), let words = errorWords,
            let harmless = predicate(ErrorLevels.label, ErrorLevels.filter(ErrorLevels.never), after: steps),
            let severe = predicate(ErrorLevels.label, ErrorLevels.filter(ErrorLevels.always), after: steps)
        else { return nil }
        var parts: [RowPredicate] = [.all([.not(harmless), .any([severe, words])]), .leaf(.line(failureFragments, isExact: false))]
        for name in FailureCues.attributeNames {
            guard !steps.contains(where: { $0.effects.changes.contains(name) }),
                let test = FilterTest(.string(Matcher(name, .matches, FailureCues.valuePattern)), isSearch: true)
            else { return nil }
            parts.append(.leaf(.label(PushedLabel(test, of: LabelSource(LabelOrigin(name, .never, only: .metadata), field: nil)))))
        }
        return .any(parts)
    }

    private static let errorWords = SearchedText(EscapedText.errorFilter)?.predicate
    private static let failureFragments = LineFactors.any(FailureCues.fragments.map { .needle(LineNeedle(Array($0.utf8))) })

    private static func predicate(_ name: String, _ filter: LabelFilter, after steps: ArraySlice<PipelinePlan.Step>) -> RowPredicate? {
        // A test that a missing label passes would pass by the source that lacks the name.
        guard let test = FilterTest(filter, isSearch: true), test.verdict(nil) == .fails else { return nil }
        guard let source = LabelSource(name, after: steps) else { return nil }
        if source.origin.parsing == .untraced { return nil }
        var sources = [LabelOrigin.Place.stream, .metadata].map { LabelSource(LabelOrigin(name, .never, only: $0), field: nil) }
        if let field = source.field { sources.append(LabelSource(LabelOrigin(name, source.origin.parsing, only: .line), field: field)) }
        return .any(sources.map { .leaf(.label(PushedLabel(test, of: $0))) })
    }
}

extension LabelSource {
    fileprivate init(_ origin: LabelOrigin, field: ParsedField?) {
        self.origin = origin
        self.field = field
    }
}
