import LineReading
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch

extension ErrorListing {
    package func write(filter: Filter, to object: inout JSONObject) {
        object.objects("groups", groups) { $0.write(to: &$1) }
        object.int("total", counts[filter] ?? 0)
        object.strings("services", services)
        object.object("counts") { object in
            for filter in Filter.allCases { object.int(filter.rawValue, counts[filter] ?? 0) }
        }
    }
}

extension ErrorDetails {
    private static let valuesMax = 10

    package func write(to object: inout JSONObject) {
        object.object("group") { group.write(latest: group.span, to: &$0) }
        object.string("start", "\(time.start)")
        object.string("end", "\(time.end)")
        object.string("query", group.key.query.description)
        object.objects("variants", variants) { $0.write(to: &$1) }
        object.object("affected") { object in
            for kind in ErrorImpact.Kind.allCases {
                object.object(kind.rawValue) { write(impact[kind], to: &$0) }
            }
        }
    }

    private func write(_ tally: ErrorImpact.Tally, to object: inout JSONObject) {
        object.string("field", tally.field)
        object.int("lines", tally.lines)
        object.bool("isSample", tally.lines < group.count)
        object.int("distinct", tally.counts.count)
        let sorted = tally.counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
        object.objects("values", Array(sorted.prefix(Self.valuesMax))) { counted, object in
            object.string("value", counted.key)
            object.int("count", counted.value)
        }
    }
}

extension ErrorOccurrence {
    package func write(to object: inout JSONObject) {
        var describer = EntryDescriber()
        let reading = describer.json(of: line.entry, in: line.labels)
        object.raw("entry", ExportResponse.json(line.entry, labels: line.labels, reading: reading))
        object.string("at", cursor.description)
        object.stringOrNull("older", older?.description)
        object.stringOrNull("newer", newer?.description)
    }
}

extension ErrorRow {
    private static let exampleBytesMax = 8000

    /// - Parameter latest: has the last time and version; by default those in the range.
    fileprivate func write(latest: ErrorSpan? = nil, to object: inout JSONObject) {
        let term = ErrorTerm(
            fingerprint: key.fingerprint, variant: key.variant, service: key.service)
        object.string("service", key.service)
        object.string("fingerprint", newest.fingerprint)
        object.string("variant", key.variant)
        object.int("folded", foldedCount)
        object.string("title", title)
        object.string("term", term.text)
        object.string("state", state.rawValue)
        object.bool("muted", isMuted)
        object.stringOrNull("resolved", resolved?.description)
        object.int("count", count)
        object.array("trend", trend.map { Array("\($0)".utf8) })
        object.string("firstSeen", "\(span.first)")
        object.string("firstVersion", span.version)
        object.string("lastSeen", "\((latest ?? inRange).last)")
        object.string("lastVersion", (latest ?? inRange).lastVersion)
        object.strings("environments", environments.subtracting([""]).sorted())
        object.strings("newIn", newIn.filter { !$0.isEmpty })
        writeExample(to: &object)
    }

    /// Whether it is a status of any route, which one request's headline would misrepresent.
    private var spansRoutes: Bool {
        let isRefined = key.family == nil && !["", key.fingerprint].contains(key.variant)
        return !isRefined && isStatus
    }

    /// Returns a headline with `<_>` for each run of words that another one lacks.
    private static func template(of headline: String, _ other: String) -> String {
        let shared = Set(other.split(separator: " "))
        var words: [Substring] = []
        for word in headline.split(separator: " ")
        where shared.contains(word) || words.last != "<_>" {
            words.append(shared.contains(word) ? word : "<_>")
        }
        return headline == other || words == ["<_>"] ? headline : words.joined(separator: " ")
    }

    private func writeExample(to object: inout JSONObject) {
        let line = String(decoding: example?.entry.line ?? [], as: UTF8.self)
        let summary = example?.summary ?? EntrySummary("", metadata: [:])
        let frame = summary.frame?.isApplication == true ? summary.frame : nil
        let isTitled = summary.headline.isEmpty || spansRoutes
        object.string("headline", isTitled ? title : summary.headline)
        let first = firstExample?.summary.headline ?? summary.headline
        object.string("template", isTitled ? title : Self.template(of: summary.headline, first))
        object.string("exception", summary.exception?.type ?? "")
        object.string("message", summary.exception?.message ?? summary.message)
        object.string("file", frame?.path ?? "")
        if let number = frame?.line { object.int("line", number) } else { object.null("line") }
        object.string("function", frame?.function ?? "")
        object.string("place", frame?.place ?? "")
        object.string("example", ShortEntry.text(of: line, bytesMax: Self.exampleBytesMax))
    }
}

extension JSONObject {
    fileprivate mutating func stringOrNull(_ name: String, _ value: String?) {
        if let value { string(name, value) } else { null(name) }
    }
}
