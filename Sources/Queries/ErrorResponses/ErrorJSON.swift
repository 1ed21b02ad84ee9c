import LineReading
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch
import SigynAPI

extension ErrorList {
    package init(_ listing: ErrorListing, filter: ErrorListing.Filter, warnings: [String] = []) {
        self.init()
        groups = listing.groups.map { ListedError($0) }
        total = listing.counts[filter] ?? 0
        services = listing.services
        for state in ErrorListing.Filter.allCases {
            counts[state.rawValue] = listing.counts[state] ?? 0
        }
        self.warnings = warnings
    }
}

extension ErrorGroupReport {
    private static let valuesMax = 10

    package init(_ details: ErrorDetails, warnings: [String] = []) {
        self.init()
        group = ListedError(details.group, latest: details.group.span)
        start = WireTime(details.time.start)
        end = WireTime(details.time.end)
        query = details.group.key.query.description
        variants = details.variants.map { ListedError($0) }
        for kind in ErrorImpact.Kind.allCases {
            let tally = details.impact[kind]
            let sorted = tally.counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            var found = Affected()
            found.field = tally.field
            found.lines = tally.lines
            found.isSample = tally.lines < details.group.count
            found.distinct = tally.counts.count
            found.values = sorted.prefix(Self.valuesMax).map { Value($0.key, count: $0.value) }
            affected[kind.rawValue] = found
        }
        self.warnings = warnings
    }
}

extension ErrorOccurrence {
    /// The entry comes from the writer of exports, so this response is not `Codable`.
    package func write(to object: inout JSONObject) {
        var describer = EntryDescriber()
        let reading = describer.json(of: line.entry, in: line.labels)
        object.raw("entry", ExportResponse.json(line.entry, labels: line.labels, reading: reading))
        object.string("at", cursor.description)
        object.optional("older", older?.description)
        object.optional("newer", newer?.description)
    }
}

extension ListedError {
    private static let exampleBytesMax = 8000

    /// - Parameter latest: has the last time and version; by default those in the range.
    fileprivate init(_ row: ErrorRow, latest: ErrorSpan? = nil) {
        self.init()
        let key = row.key
        service = key.service
        fingerprint = row.newest.fingerprint
        variant = key.variant
        folded = row.foldedCount
        title = row.title
        term = ErrorTerm(fingerprint: key.fingerprint, variant: variant, service: service).text
        state = row.state.rawValue
        muted = row.isMuted
        resolved = row.resolved.map { WireTime($0) }
        count = row.count
        trend = row.trend
        firstSeen = WireTime(row.span.first)
        firstVersion = row.span.version
        lastSeen = WireTime((latest ?? row.inRange).last)
        lastVersion = (latest ?? row.inRange).lastVersion
        environments = row.environments.subtracting([""]).sorted()
        newIn = row.newIn.filter { !$0.isEmpty }
        setExample(of: row)
    }

    /// Whether it is a status of any route, which one request's headline would misrepresent.
    private static func spansRoutes(_ row: ErrorRow) -> Bool {
        let key = row.key
        let isRefined = key.family == nil && !["", key.fingerprint].contains(key.variant)
        return !isRefined && row.isStatus
    }

    /// Returns a headline with `<_>` for each run of words that another one lacks.
    private static func generalized(_ headline: String, _ other: String) -> String {
        let shared = Set(other.split(separator: " "))
        var words: [Substring] = []
        for word in headline.split(separator: " ")
        where shared.contains(word) || words.last != "<_>" {
            words.append(shared.contains(word) ? word : "<_>")
        }
        return headline == other || words == ["<_>"] ? headline : words.joined(separator: " ")
    }

    private mutating func setExample(of row: ErrorRow) {
        let text = String(decoding: row.example?.entry.line ?? [], as: UTF8.self)
        let summary = row.example?.summary ?? EntrySummary("", metadata: [:])
        let frame = summary.frame?.isApplication == true ? summary.frame : nil
        let isTitled = summary.headline.isEmpty || Self.spansRoutes(row)
        headline = isTitled ? title : summary.headline
        let first = row.firstExample?.summary.headline ?? summary.headline
        template = isTitled ? title : Self.generalized(summary.headline, first)
        exception = summary.exception?.type ?? ""
        message = summary.exception?.message ?? summary.message
        file = frame?.path ?? ""
        line = frame?.line
        function = frame?.function ?? ""
        place = frame?.place ?? ""
        example = ShortEntry.text(of: text, bytesMax: Self.exampleBytesMax)
    }
}
