import LogModel
import LogParsing

/// `pack`: puts the line and labels into one JSON object, which LogQL's `unpack` opens.
///
///     - pack: {labels: [pod, container]}   →   {"container":"web","pod":"web-1","_entry":"the line"}
///
/// What was a label is none any more.
struct PackStage: Stage {
    var names: [String] = []
    var takesNow = false

    static let type = StageType(
        "pack", "Wraps the line and labels in a JSON object, for LogQL's `unpack`.", PackStage(),
        [
            Setting("labels", .texts, \.names, "Labels to move into the object."),
            Setting("ingest_timestamp", .flag, \.takesNow, "Replaces the timestamp with the current time."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        var out: [UInt8] = [UInt8(ascii: "{")]
        for name in names.sorted() {
            guard let value = StageText.value(name, record) else { continue }
            JSONText.append(string: name, escaping: .minimal, to: &out)
            out.append(UInt8(ascii: ":"))
            JSONText.append(string: value, escaping: .minimal, to: &out)
            out.append(UInt8(ascii: ","))
            record.labels.remove(name)
        }
        JSONText.append(string: "_entry", escaping: .minimal, to: &out)
        out.append(UInt8(ascii: ":"))
        JSONText.append(string: record.line, escaping: .minimal, to: &out)
        out.append(UInt8(ascii: "}"))
        record.line = out
        if takesNow { record.time = context.now }
        return .keep
    }
}
