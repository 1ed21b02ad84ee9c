import LogModel
import LokiAPI

/// The review's members of `undecided` in a rule's stored state (docs/format/rules.md).
extension AlertReview.State {
    init(_ stored: StoredRule) throws(FormatError) {
        self.init()
        let json = stored.json["undecided"] ?? .null
        definition = try json.optional("definition", \.integer).map { Int($0) }
        if json["floor"] != nil { floor = try json.time("floor") }
        if json["review"] != nil { since = try json.time("review") }
        for member in try json.elements("series") {
            var reviewed = ReviewedSeries()
            reviewed.closed = try member.elements("closed").map(AlertPeriod.init(stored:))
            reviewed.open = try member["open"].map(AlertPeriod.init(stored:))
            series[Labels(try member.pairs("of"))] = reviewed
        }
    }

    func write(to object: inout JSONObject) {
        if let definition { object.int("definition", definition) }
        if let floor { object.int("floor", Int(floor)) }
        if let since { object.int("review", Int(since)) }
        object.objects("series", series.sorted { $0.key < $1.key }) { series, object in
            object.pairs("of", series.key.pairs)
            object.objects("closed", series.value.closed) { $0.write(to: &$1) }
            if let open = series.value.open { object.object("open") { open.write(to: &$0) } }
        }
    }
}

extension AlertPeriod {
    fileprivate init(stored json: JSONValue) throws(FormatError) {
        let first = try json.time("first")
        self.init(first: first, last: max(first, try json.time("last")))
    }

    fileprivate func write(to object: inout JSONObject) {
        object.int("first", Int(first))
        object.int("last", Int(last))
    }
}

extension JSONValue {
    /// A time to which intervals can be added without an overflow.
    func time(_ name: String) throws(FormatError) -> Timestamp {
        try required(name) { $0.integer.flatMap { $0.magnitude < 1 << 62 ? $0 : nil } }
    }
}
