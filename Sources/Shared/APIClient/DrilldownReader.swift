import LogModel
import LokiAPI

/// Reads the answers of `patterns`, `detected_fields` and `detected_field`; an object without the list holds none.
enum DrilldownReader {
    static func patterns(_ body: [UInt8]) throws(FormatError) -> [DrilldownResponses.Pattern] {
        try list(body, "data", pattern)
    }

    static func fields(_ body: [UInt8]) throws(FormatError) -> [DrilldownResponses.Field] { try list(body, "fields", field) }

    static func values(_ body: [UInt8]) throws(FormatError) -> [String] {
        try list(body, "values") { (reader) throws(FormatError) in try reader.string() }
    }

    static func comparison(_ body: [UInt8]) throws(FormatError) -> LineChanges {
        var out = LineChanges(lines: 0, baseLines: 0, isSampled: false, changes: [])
        var baseStart: Timestamp?
        var baseEnd: Timestamp?
        var reader = JSONReader(body)
        try reader.openObject()
        while let key = try reader.nextKey() {
            guard key == "data" else {
                try reader.skip()
                continue
            }
            try reader.openObject()
            while let key = try reader.nextKey() {
                switch key {
                case "lines": out.lines = try reader.int()
                case "baseLines": out.baseLines = try reader.int()
                case "sampled": out.isSampled = try reader.bool()
                case "changes":
                    try reader.openArray()
                    while try reader.nextElement() { out.changes.append(try change(&reader)) }
                case "baseStart": baseStart = Timestamp(try reader.string())
                case "baseEnd": baseEnd = Timestamp(try reader.string())
                case "spikes":
                    try reader.openArray()
                    while try reader.nextElement() { out.spikes.append(try spike(&reader)) }
                default: try reader.skip()
                }
            }
        }
        try reader.end()
        if let baseStart, let baseEnd { out.baseTime = TimeRange(start: baseStart, end: baseEnd) }
        return out
    }

    /// `{"kind":"errors","start":"1787000000000000000","end":"1787000300000000000","count":240,"expected":12}`
    private static func spike(_ reader: inout JSONReader) throws(FormatError) -> LineSpike {
        var out = LineSpike(kind: .lines, time: TimeRange(start: 0, end: 0), count: 0, expected: 0)
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "kind": out.kind = LineSpike.Kind(rawValue: try reader.string()) ?? .lines
            case "start": out.time.start = Timestamp(try reader.string()) ?? 0
            case "lasting": out.isLasting = try reader.bool()
            case "end": out.time.end = Timestamp(try reader.string()) ?? 0
            case "count": out.count = try reader.int()
            case "expected": out.expected = try reader.int()
            default: try reader.skip()
            }
        }
        return out
    }

    /// `{"kind":"field","name":"customer","value":"acme","parser":"json","share":0.42,"baseShare":0.01}`
    private static func change(_ reader: inout JSONReader) throws(FormatError) -> LineChange {
        var out = LineChange(kind: .field, change: .increase, name: "", value: "")
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "kind": out.kind = LineChange.Kind(rawValue: try reader.string()) ?? .field
            case "change": out.change = LineChange.Direction(rawValue: try reader.string()) ?? .increase
            case "count": out.count = try reader.int()
            case "expected": out.expected = try reader.int()
            case "p50", "p99": out.quantiles.append(try reader.double())
            case "baseP50", "baseP99": out.baseQuantiles.append(try reader.double())
            case "parsers": out.parsers = try QueryAnswer.strings(&reader)
            case "stages": out.stages = try QueryAnswer.strings(&reader)
            case "name": out.name = try reader.string()
            case "value": out.value = try reader.string()
            case "headline": out.headline = try reader.string()
            case "place": out.place = try reader.string()
            case "term": out.errorTerm = try reader.string()
            case "parser": out.parsers = [try reader.string()]
            case "share": out.share = try reader.double()
            case "baseShare": out.baseShare = try reader.double()
            case "service": out.service = Label(out.service?.name ?? "", try reader.string())
            case "serviceLabel": out.service = Label(try reader.string(), out.service?.value ?? "")
            case "otherServices": out.otherServices = try QueryAnswer.strings(&reader)
            case "start": out.start = Timestamp(try reader.string())
            case "earlierCount": out.earlierCount = try reader.int()
            case "relatedPatterns": out.relatedPatterns = try reader.int()
            default: try reader.skip()
            }
        }
        return out
    }

    private static func list<Element>(
        _ body: [UInt8], _ name: String, _ element: (inout JSONReader) throws(FormatError) -> Element
    ) throws(FormatError) -> [Element] {
        var out: [Element] = []
        var reader = JSONReader(body)
        try reader.openObject()
        while let key = try reader.nextKey() {
            guard key == name else {
                try reader.skip()
                continue
            }
            if reader.null() { continue }
            try reader.openArray()
            while try reader.nextElement() { out.append(try element(&reader)) }
        }
        try reader.end()
        return out
    }

    /// `{"pattern":"<_> paid","level":"info","samples":[[1787000000,12]]}`
    private static func pattern(_ reader: inout JSONReader) throws(FormatError) -> DrilldownResponses.Pattern {
        var out = DrilldownResponses.Pattern(text: "", level: "", times: [], counts: [])
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "pattern": out.text = try reader.string()
            case "level": out.level = try reader.string()
            case "exclusions": out.exclusions = try QueryAnswer.strings(&reader)
            case "stages": out.stages = try QueryAnswer.strings(&reader)
            case "ambiguous": if try reader.bool() { out.exclusions = nil }
            case "samples":
                try reader.openArray()
                while try reader.nextElement() { try sample(&reader, &out) }
            default: try reader.skip()
            }
        }
        return out
    }

    private static func sample(_ reader: inout JSONReader, _ out: inout DrilldownResponses.Pattern) throws(FormatError) {
        try reader.openArray()
        guard try reader.nextElement() else { throw reader.failure("a sample needs a time and a count") }
        let seconds = try reader.int()
        let (time, overflow) = Int64(seconds).multipliedReportingOverflow(by: Timestamp.nanosecondsPerSecond)
        if overflow { throw reader.failure("timestamp \(seconds) is out of range") }
        guard try reader.nextElement() else { throw reader.failure("a sample needs a count") }
        out.times.append(time)
        out.counts.append(try reader.int())
        if try reader.nextElement() { throw reader.failure("a sample has two elements") }
    }

    /// `{"label":"status","type":"int","cardinality":4,"parsers":["json"],"jsonPath":["status"]}`
    private static func field(_ reader: inout JSONReader) throws(FormatError) -> DrilldownResponses.Field {
        var out = DrilldownResponses.Field(label: "", type: "", cardinality: 0, parsers: nil, jsonPath: [])
        try reader.openObject()
        while let key = try reader.nextKey() {
            switch key {
            case "label": out.label = try reader.string()
            case "type": out.type = try reader.string()
            case "cardinality": out.cardinality = try reader.int()
            case "parsers": out.parsers = reader.null() ? nil : try QueryAnswer.strings(&reader)
            case "jsonPath": out.jsonPath = try QueryAnswer.strings(&reader)
            default: try reader.skip()
            }
        }
        return out
    }
}
