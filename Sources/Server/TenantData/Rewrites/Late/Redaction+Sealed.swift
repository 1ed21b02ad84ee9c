import IngestRules
import LineRules
import LogModel
import LogQL

/// What a processed request keeps in order to mask late entries (docs/format/rewrites.md).
extension Redaction {
    private static let filtersMax = 8

    /// Returns nil if the expression or the search cannot be kept without its literals.
    func sealedSettings(key: [UInt8]) throws -> [String: String]? {
        guard matchers == shownMatchers, query.stages.count <= Self.filtersMax else { return nil }
        var sealed: [String: String] = [:]
        var patterns: [String: String] = [:]
        patterns["sealed"] = settings["expression"]
        for (number, stage) in query.stages.enumerated() {
            guard case .lineFilter(let filter) = stage else { return nil }
            let alternatives = TextSearch.patterns(of: filter)
            guard alternatives.count == 1, let pattern = alternatives[0] else { return nil }
            patterns[(filter.operation.isNegative ? "without_" : "with_") + "\(number)"] = pattern
        }
        for (name, pattern) in patterns {
            guard let pattern = try SealedPattern(pattern, key: key) else { return nil }
            sealed[name] = pattern.stored
        }
        sealed["digest"] = settings["text"].map { TextDigest(of: Array($0.utf8), key: key).stored }
        sealed["presets"] = settings["presets"]
        return sealed
    }

    /// Returns a request that does to this text what the original would; nil if that is nothing.
    static func opening(
        _ sealed: [String: String], key: [UInt8], time: TimeRange, for bytes: [UInt8]
    ) throws -> Redaction? {
        func opened(_ name: String) throws -> String? {
            try sealed[name].map { try SealedPattern(stored: $0, key: key).opened(by: bytes) }
        }
        var settings = sealed
        if let digest = TextDigest(stored: sealed["digest"] ?? "", key: key) {
            guard let text = try digest.find(in: bytes) else { return nil }
            settings["text"] = text
        }
        settings["expression"] = try opened("sealed")
        var selector = sealed["streams"] ?? ""
        for number in 0..<filtersMax {
            for (name, operation) in [("with_", "|~"), ("without_", "!~")] {
                guard let pattern = try opened(name + "\(number)") else { continue }
                selector += " \(operation) \(GoQuote.quoted(pattern))"
            }
        }
        settings["selector"] = selector
        return try Redaction(settings, time: time)
    }
}

extension PushedEntries {
    /// Returns the lines, labels and metadata in each form that a redactor searches.
    func searchableText() throws -> [UInt8] {
        var text: [UInt8] = []
        var meter = Meter(Budget.reservation())
        func add(_ stored: [UInt8]) throws {
            for form in Redactor.decodings(of: stored) {
                try meter.reserve(3 * form.count)
                text += form
                // Forms encode spaces as `+`.
                guard form.contains(UInt8(ascii: "+")) else { continue }
                let spaced = form.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }
                text += Redactor.decodings(of: spaced).prefix(2).joined()
            }
        }
        var sets = Set(streams.map(\.labels))
        for row in 0..<count {
            try add(Array(columns.lines[columns.lineRange(row)]))
            sets.insert(columns.metadata(ofRow: row))
        }
        for pair in sets.flatMap(\.pairs) { try add(Array("\(pair.name)=\(pair.value)".utf8)) }
        return text
    }
}
