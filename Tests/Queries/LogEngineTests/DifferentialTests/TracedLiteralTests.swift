import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// A filter on an ID behind parsers and formats drops lines in storage, and still gives the result of plain mode.
struct TracedLiteralTests {
    private static let id = "4bf92f3577b34da6"
    private static let address = "198.51.100.77"

    /// `@` is an ID, `<` and `>` are its halves, and `&` is an address.
    private static let shapes = [
        #"{"id":"@","msg":"done","peer":"&"}"#, #"{"parent":"@","a":"<","b":">"}"#, #"id=@ a=< b=> peer=&"#, #"parent="x @" t=@"#,
        #"{"log":"{\"id\":\"@\"}\n"}"#, #"{"_entry":"id=@","a":"<"}"#, "id=<\u{1B}[0m> peer=&", #"{"id":"@","peer":"#,
    ]
    private static let stages = [
        "| json", "| json", "| logfmt", "| logfmt", "| unpack", "| decolorize", #"| json t="id""#, #"| regexp `id=(?P<t>\w+)`"#,
        "| pattern `<_>=<t> <_>`", "| label_format t=id", "| label_format t=`{{.id}}`", "| label_format t=`{{.a}}{{.b}}`",
        "| label_format t=`{{.a}}77b34da6`", "| label_format u=parent, t=`x {{.u}}`", "| label_format t=`{{ .id | lower }}`",
        "| label_format t=`{{if .id}}{{.id}}{{else}}{{__line__}}{{end}}`", "| line_format `{{.log}}`", "| line_format `{{.a}}{{.b}}`",
        "| line_format `id={{.id}} {{.parent}}`", "| line_format `{{.a}}7{{.c}}7b34da6`", "| line_format `id=\(id) {{.a}}`",
        "| line_format `{{ trim .log }}`", "| drop id", "| drop __error__", "| line_format `{{ .a | upper }} {{__line__}}`",
        "| line_format `{{ .a }}{{ if .c }} {{ end }}{{ .b }}`", #"| line_format `{{ printf "%s%s" .a .b }}`"#,
        #"| line_format `{{ printf "%-20.20s|%v" .id .parent }}`"#, #"| label_format t=`{{ or .id .parent | default "-" }}`"#,
        #"| label_format t=`{{ .c | default "\#(id)" }}`"#, #"| line_format `{{ __timestamp__ | date "15:04" }} {{ trunc 30 .id }}`"#,
        #"| line_format `{{ trim (printf "%s " .a) }}{{ .b }}`"#, "| label_format t=`{{ with .id }}{{ lower . }}{{ end }}`",
        #"| line_format `{{ __timestamp__ | date "\#(id.prefix(3))" }}{{ .id }}`"#, #"| line_format `{{ .id | replace "B" "b" }}`"#,
    ]
    private static let filters = [
        "|= `\(id)`", "|= `id=\(id)`", "|~ `(\(id)|0000000000000000)`", "!= `\(id)`", "| t=`\(id)`", "| id=`\(id)` or parent=`\(id)`",
        "| t=~`.*\(id).*`", "| id=`\(id)` or msg=`done`", "| id=~`(?i)\(id)`", "| t!=`\(id)`", "| id_extracted=`\(id)`",
        "| peer=ip(`\(address)`)", "| peer!=ip(`\(address)`)", "|~ `(?i)\(id)`", "|= `4bf9`", "|= `577b`", "|= `done`",
        "|~ `(?i)parent|DONE`",
        "|~ `(?i)msg|id=4bf`",
    ]

    private static func line(_ shape: String, isWanted: Bool, _ random: inout SeededRandom) -> String {
        let whole = isWanted ? id : String(random.next() | 1 << 63, radix: 16)
        let spellings = [whole, whole, whole.uppercased(), whole.replacing("b", with: "\\u0062")]
        let spelled = isWanted ? spellings.randomElement(using: &random)! : whole
        let halved = shape.replacing("<", with: whole.prefix(8)).replacing(">", with: whole.suffix(8))
        return halved.replacing("@", with: spelled).replacing("&", with: isWanted ? address : "10.0.0.\(random.next() % 200)")
    }

    private static func run(_ text: String, plain: Bool, _ store: LogStore) async throws -> (MetricOutcome, QueryStatistics) {
        guard case .log(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let plan = try QueryPlan(LogQueryRequest(query: query, time: .all, limit: 5000, plain: plain))
        return await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"))
    }

    @Test(.slow, arguments: SeededRandom.rounds(64)) func `dropped lines could not have passed`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for number in 0..<4 {
            let shape = Self.shapes.randomElement(using: &random)!
            // The ID may also come from a stream label or from metadata.
            let outside = [Label(["id", "t", "parent", "log"].randomElement(using: &random)!, Self.id)]
            let hasMetadata = random.oneIn(5)
            let wantedRate = random.oneIn(2) ? 20 : 200
            var entries = EntryColumns()
            for row in 0..<80 {
                let line = Self.line(shape, isWanted: random.oneIn(wantedRate), &random)
                entries.append(time: Int64(4 * row + number), line: line, metadata: hasMetadata && random.oneIn(9) ? outside : [])
            }
            let labels = Labels([Label("app", "\(number)")] + (random.oneIn(8) ? outside : []))
            try await store.append([StreamBatch(labels: labels, entries: entries)], tenant: "t")
            if number == 3 || random.oneIn(2) { try await store.flush() }
        }
        for _ in 0..<80 {
            var stages = [Self.stages.prefix(6).randomElement(using: &random)!]
            for _ in 0..<Int.random(in: 0...3, using: &random) { stages.append(Self.stages.randomElement(using: &random)!) }
            let query = "{app=~`.+`} \(stages.joined(separator: " ")) \(Self.filters.randomElement(using: &random)!)"
            let quick = try await Self.run(query, plain: false, store).0
            #expect(try await Self.run(query, plain: true, store).0 == quick, "seed \(seed), \(query)")
        }
        try store.close()
    }

    @Test(arguments: [
        (0, "| json | label_format t=id | t=`\(id)`"), (0, "| json | label_format t=`{{.id}}` | t=`\(id)`"),
        (0, "| json | id=`\(id)` or parent=`\(id)`"), (0, "| json | id=~`.*\(id).*`"),
        (0, "| json | line_format `{{.msg}} {{.id}}` |= `\(id)`"), (2, #"| regexp `id=(?P<t>\w+)` | t=`\#(id)`"#),
        (2, "| pattern `id=<t> <_>` | t=`\(id)`"), (2, "| logfmt | peer=ip(`\(address)`)"),
        (4, "| json | line_format `{{.log}}` |= `\(id)`"), (5, "| unpack |= `\(id)`"),
        (0, #"| json | line_format `{{ __timestamp__ | date "15:04" }} {{ printf "%-5s" (upper .msg) }} {{ or .id .x }}` |= `\#(id)`"#),
        (0, "| json | line_format `{{.msg}}{{if .id}} {{.id}}{{end}}` |~ `(?i)\(id)`"),
    ])
    func `only the block and the line with the ID are read`(shape: Int, stages: String) async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for segment in 0..<3 {
            var entries = EntryColumns()
            for row in 400 * segment..<400 * (segment + 1) {
                var line = Self.line(Self.shapes[shape], isWanted: false, &random)
                if row == 600 { line = Self.shapes[shape].replacing("@", with: Self.id).replacing("&", with: Self.address) }
                entries.append(time: Int64(row + 1), line: line)
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        let (outcome, statistics) = try await Self.run("{app=`a`} \(stages)", plain: false, store)
        #expect(outcome.texts.count == 1)
        #expect(statistics.blocksRead == 1 && statistics.evaluations == 1, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: ["|= `timeout`", "|~ `(?i)TIMEOUT`"])
    func `a short text after a format drops rows before they are parsed`(filter: String) async throws {
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        var entries = EntryColumns()
        for row in 1...400 { entries.append(time: Int64(row), line: #"{"n":\#(row),"msg":"\#(row == 7 ? "timeout" : "done")"}"#) }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let (outcome, statistics) = try await Self.run("{app=`a`} | json | line_format `{{.n}} {{.msg}}` \(filter)", plain: false, store)
        #expect(outcome.texts.count == 1 && statistics.evaluations == 1, "\(statistics.explanation)")
        try store.close()
    }
}
