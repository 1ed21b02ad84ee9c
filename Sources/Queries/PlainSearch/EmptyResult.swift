import LogModel
import LogQL

/// The logs that a search ran over.
public protocol SearchedLogs: Sendable {
    /// Returns the newest lines of a log query, with their metadata and fields among the labels.
    func newestLines(_ query: String, in range: TimeRange, limit: Int) async throws -> [ResultStream]

    /// Returns the values of a stream label; for nil, the label names.
    func streamLabels(valuesOf name: String?, in range: TimeRange) async throws -> [String]
}

/// Why a search has found nothing.
public struct EmptyResult: Sendable {
    public enum Cause: String, Sendable {
        /// There are no lines at any time.
        case store
        /// The selected streams have lines only at other times.
        case range
        case term
        /// The search has lines by now.
        case unknown
    }

    public let cause: Cause
    public let message: String
    /// The term or stage that has removed the last lines.
    public var term: String?
    /// Whole searches, each with that term corrected.
    public var suggestions: [String] = []
    /// A range that has lines.
    public var range: TimeRange?
}

/// Finds out why a search has no lines, by running growing parts of it with a limit of one line.
public struct EmptyResultDiagnosis: Sendable {
    private static let day: Int64 = 86_400 * 1_000_000_000

    let logs: any SearchedLogs
    let range: TimeRange
    private let now: Timestamp

    public init(logs: any SearchedLogs, range: TimeRange, now: Timestamp) {
        self.logs = logs
        self.range = range
        self.now = now
    }

    public func diagnose(_ search: PlainSearch) async throws -> EmptyResult {
        let services = search.terms.filter(\.selectsServices)
        // A condition on an extracted field needs its term first.
        let others = search.terms.filter { !$0.selectsServices }
        let terms = services + others.filter { !$0.extractedFields.isEmpty } + others.filter(\.extractedFields.isEmpty)
        let selector = try search.logQL(of: services, extractsFields: false)
        if let result = try await diagnoseRange(selector, all: try search.logQL(of: [], extractsFields: false)) { return result }
        if let result = try await diagnoseSpelling(search) { return result }
        for (index, term) in terms.enumerated() {
            if try await hasLines(try search.logQL(of: Array(terms[...index]), extractsFields: false)) { continue }
            let before = Array(terms[..<index])
            let hint = try await hint(for: term, after: try search.logQL(of: before, extractsFields: true))
            let message = Self.message(term.text, after: before.map(\.text)) + (hint.remark.map { " " + $0 } ?? "")
            let suggestions = hint.corrections.map { correction in search.replacing([term]) { _ in correction } }
            return EmptyResult(cause: .term, message: message, term: term.text, suggestions: suggestions)
        }
        return Self.unknown
    }

    /// - Parameter all: the selector of all streams.
    public func diagnose(_ query: LogQuery, all: String) async throws -> EmptyResult {
        let selector = query.streams.description
        if let result = try await diagnoseRange(selector, all: all) { return result }
        let parts = [selector] + query.stages.map(\.description)
        for (index, part) in parts.enumerated() {
            if try await hasLines(query.prefix(stages: index).description) { continue }
            return EmptyResult(cause: .term, message: Self.message(part, after: Array(parts[..<index])), term: part)
        }
        return Self.unknown
    }

    private static let unknown = EmptyResult(cause: .unknown, message: "Matching lines have arrived since: run the search again.")

    private static func message(_ term: String, after others: [String]) -> String {
        if others.isEmpty { return "No line in this time range matches `\(term)`." }
        return "Lines match `\(others.joined(separator: " "))`, but none of them matches `\(term)`."
    }

    func hasLines(_ query: String) async throws -> Bool { try await !logs.newestLines(query, in: range, limit: 1).isEmpty }

    /// Nil unless the search has lines once its terms of other languages are respelled.
    private func diagnoseSpelling(_ search: PlainSearch) async throws -> EmptyResult? {
        let foreign = search.terms.filter { ForeignTerm.respelled($0.text) != nil }
        guard let first = foreign.first else { return nil }
        let text = search.replacing(foreign) { ForeignTerm.respelled($0.text) ?? $0.text }
        let query = try? PlainSearch(parsing: text, hasServiceNames: search.hasServiceNames).logQL()
        guard let query, try await hasLines(query) else { return nil }
        let listed = foreign.map { "`\($0.text)`" }.joined(separator: " and ")
        let message = "No line matches, because plain search takes \(listed) literally."
        return EmptyResult(cause: .term, message: message, term: first.text, suggestions: [text])
    }

    /// Nil if another range would not help.
    private func diagnoseRange(_ selector: String, all: String) async throws -> EmptyResult? {
        if try await hasLines(selector) { return nil }
        if selector != all {
            if let result = try await otherRange(selector, subject: "`\(selector)` has") { return result }
            if try await hasLines(all) { return nil }
        }
        return try await otherRange(all, subject: "There are") ?? EmptyResult(cause: .store, message: "There are no logs at any time.")
    }

    private func otherRange(_ selector: String, subject: String) async throws -> EmptyResult? {
        let later = TimeRange(start: range.end, end: max(now, range.end).saturatingAdd(Self.day))
        for other in [later, TimeRange(start: 0, end: max(0, range.start))] where other.start < other.end {
            let lines = try await logs.newestLines(selector, in: other, limit: 1)
            guard let newest = lines.first?.entries.first?.time else { continue }
            let end = (newest / 1_000_000_000).saturatingAdd(1).saturatingMultiply(by: 1_000_000_000)
            let time = RFC3339.shortestText(newest - newest % 1_000_000_000)
            let message = "\(subject) no logs in this time range. The newest line is from \(time)."
            return EmptyResult(cause: .range, message: message, range: TimeRange(start: max(0, end - Self.day), end: end))
        }
        return nil
    }
}
