import LogCatalog
import LogModel

extension TenantProgress {
    init(_ json: JSONValue) throws(FormatError) {
        guard let outages = json.list("outages", Outage.init),
            let streams = json.list("streams", Self.stream),
            let unstored = json.list("unstored", Self.labels),
            let storedAt = json["stored"]?.integer
        else { throw FormatError(.invalid("expected the progress of streams"), at: 0) }
        self.init(
            outages: outages, streams: Dictionary(streams) { $1 }, storedAt: storedAt,
            unstored: Set(unstored))
    }

    var json: JSONValue {
        var json = JSONMembers()
        json.set("stored", storedAt)
        json.set("outages", outages.map(\.json))
        json.set("streams", streams.map(Self.json(of:_:)))
        let labels = unstored.map { labels in
            JSONValue.members(labels.pairs.map { ($0.name, .text($0.value)) })
        }
        json.set("unstored", labels)
        return json.value
    }

    private static func labels(_ json: JSONValue) -> Labels? {
        json.object.map { Labels($0.map { Label($0.name, $0.value.string ?? "") }) }
    }

    private static func stream(_ json: JSONValue) -> (StreamKey, StreamProgress)? {
        guard let hash = json["key"]?.integer, let times = json["times"]?.integers(3),
            let covered = json.list("covered", { $0.integers(2) }),
            let samples = json.list("samples", sample)
        else { return nil }
        let progress = StreamProgress(
            covered: covered.map { TimeRange(start: $0[0], end: $0[1]) },
            samples: samples,
            storedAt: times[0], caughtUpAt: times[1], unorderedAt: times[2],
            // 0.8.0 does not tell, so any of its pushes may have been late.
            lateAt: json["late"]?.integer ?? times[0],
            rejection: json["rejection"].flatMap(Outage.init), client: json["client"]?.integer ?? 0)
        return (StreamKey(hash: hash), progress)
    }

    private static func json(of key: StreamKey, _ stream: StreamProgress) -> JSONValue {
        var json = JSONMembers()
        json.set("key", key.hash)
        json.set("client", stream.client)
        json.set("times", row(stream.storedAt, stream.caughtUpAt, stream.unorderedAt))
        json.set("late", stream.lateAt)
        json.set("covered", stream.covered.map { row($0.start, $0.end) })
        json.set("samples", stream.samples.map(Self.json(of:)))
        if let rejection = stream.rejection { json.set("rejection", rejection.json) }
        return json.value
    }

    private static func sample(_ json: JSONValue) -> StreamProgress.Sample? {
        guard let row = json.integers(6) else { return nil }
        let ages = LineAges(count: row[2], oldCount: row[3], oldest: row[4], oldestCurrent: row[5])
        return StreamProgress.Sample(start: row[0], ages: ages, newest: row[1])
    }

    private static func json(of sample: StreamProgress.Sample) -> JSONValue {
        let ages = sample.ages
        return row(
            sample.start, sample.newest, ages.count, ages.oldCount, ages.oldest, ages.oldestCurrent)
    }

    private static func row(_ values: Int64...) -> JSONValue {
        .array(values.map { .number("\($0)") })
    }
}

extension Outage {
    fileprivate init?(_ json: JSONValue) {
        guard let name = json[0]?.string, let start = json[1]?.integer, let end = json[2]?.integer
        else { return nil }
        // A later release may know more causes.
        let cause = Cause(rawValue: name) ?? .unavailable
        self.init(cause: cause, start: start, end: end, isOpen: json[3] == .boolean(true))
    }

    fileprivate var json: JSONValue {
        .array([.text(cause.rawValue), .number("\(start)"), .number("\(end)"), .boolean(isOpen)])
    }
}

extension JSONValue {
    fileprivate func integers(_ count: Int) -> [Int64]? {
        let values = array?.compactMap(\.integer)
        return values?.count == count ? values : nil
    }
}
