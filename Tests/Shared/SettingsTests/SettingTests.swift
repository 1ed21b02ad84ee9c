import LogModel
import Settings
import Testing
import YAMLInput

@Suite struct SettingTests {
    enum Mode: String, CaseIterable, Sendable { case fast, safe }

    struct Queue: Equatable {
        var bytes = 1 << 20
        var mode = Mode.safe
    }

    struct Options: Equatable {
        var name = ""
        var tags = ["a", "b"]
        var timeout: Int64?
        var queue = Queue()
        var isVerbose = false
    }

    static let queue: [Setting<Queue>] = [Setting("bytes", .bytes, \.bytes, "Size."), Setting("mode", .choice, \.mode, "Mode.")]

    static let table: [Setting<Options>] = [
        Setting("name", .text, \.name, isRequired: true, "Name."),
        Setting("tags", ValueKind<String>.text.list, \.tags, "Tags."),
        Setting("timeout", .duration, \.timeout, "Timeout."),
        Setting("queue", queue, \.queue),
        Setting("quiet", as: "boolean", "Quiet.", standard: "true") { (section, options) throws(ConfigError) in
            options.isVerbose = try section.value("quiet", .flag) == false
        },
    ]

    private func read(_ yaml: String, with table: [Setting<Options>] = table) throws -> Options {
        let surroundings = ConfigSurroundings(variable: { ["MODE": "fast"][$0] }, file: { _ in nil })
        let section = try Section(try #require(try YAMLInput.settings(yaml)), path: "", surroundings)
        var options = Options()
        try table.read(section, into: &options)
        try section.finish()
        return options
    }

    @Test func `a file changes only the keys that have a value`() throws {
        #expect(try read("name: x\ntags:\nqueue:") == Options(name: "x"))
        let options = try read("name: x\ntags: 'c,d'\ntimeout: 1ms\nqueue: {mode: '${MODE}'}\nquiet: no")
        #expect(options == Options(name: "x", tags: ["c,d"], timeout: 1_000_000, queue: Queue(mode: .fast), isVerbose: true))
    }

    @Test(arguments: [
        ("tags: []", "line 1: name is missing: Name."),
        ("name: [x]", "line 1: name must be a single value"),
        ("name: x\nqueue: {mode: slow}", "line 2: queue.mode must be one of fast, safe, not `slow`"),
        ("name: x\nqueue: {byte: 1}", "line 2: queue.byte is an unknown key; did you mean `bytes`?"),
        ("name: x\nquiet: 'http://u:p@h'", "line 1: quiet must be true or false, not `http://u:********@h`"),
    ])
    func `an error names its line and key`(yaml: String, message: String) {
        #expect(#expect(throws: ConfigError.self) { try read(yaml) }?.description == message)
    }

    @Test func `the reference has a row for each value, with its default`() {
        let rows = Self.table.rows(in: Options()).map { "\($0.name)|\($0.form)|\($0.standard)" }
        #expect(
            rows == [
                "name|string|required", "tags|list of strings|a, b", "timeout|duration|", "queue.bytes|size|1MiB",
                "queue.mode|fast, safe|safe", "quiet|boolean|true",
            ])
    }

    @Test func `a table can be embedded in another root`() throws {
        let table = Self.queue.map { $0.at(\Options.queue) }
        #expect(try read("bytes: 2KB", with: table).queue.bytes == 2048)
        #expect(table.rows(in: Options()) == Self.queue.rows(in: Queue()))
    }

    @Test func `a field is set without a file, and an invalid value changes nothing`() throws {
        let field = try #require(Self.queue[0].field)
        var queue = Queue()
        try field.assign(["3k"], &queue)
        #expect(throws: InvalidValue.self) { try field.assign(["much"], &queue) }
        #expect(field.items(queue) == ["3KiB"])
    }
}
