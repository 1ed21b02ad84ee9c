import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// `run`, `once` and `test` make the same entries of one configuration.
@Suite struct CommandAgreementTests {
    private struct Entry: Hashable {
        var line: String
        var labels: String
        var metadata: [String: String]
    }

    private static let stages = [
        #"{regex: {source: filename, expression: '/(?P<team>\w+)/\w+\.log$'}}, {labels: {team: }}"#,
        #"{match: {selector: '{filename=~".*(auth|0).log"}', stages: [{replace: {expression: 'pin=(\S+)', replace: X}}]}}"#,
        #"{match: {selector: '{zone="billing"} |= "debug"', action: drop}}"#,
        #"{match: {selector: '{namespace="shop"}', stages: [{static_labels: {owner: sales}}]}}"#,
        #"{relabel: {source_labels: [filename, container], regex: '.*/(.*);(.*)', replacement: '$1 $2', target_label: short}}"#,
        "{logfmt: {mapping: {level: , pin: }}}, {labels: {level: }}, {structured_metadata: {pin: }}",
        "{template: {source: text, template: '{{ .pod }} {{ .zone }} {{ .Entry }}'}}, {output: {source: text}}",
        "{multiline: {firstline: '^level', max_wait_time: 50ms}}", "{drop: {source: level, value: warn}}",
        "{labeldrop: [filename]}", "{labelallow: [job, team]}", "{scope: {}}", "{pack: {labels: [zone], ingest_timestamp: false}}",
    ]

    private let folder = TemporaryFolder(isolated: true)

    private func logship(_ arguments: [String], input: String = "/dev/null", source: [String] = ["--source", "app"]) throws -> ChildProcess
    {
        let name = "\(folder.path)/run-\(TemporaryFolder.entries(folder.path).count)"
        let command = ["XDG_STATE_HOME=\(folder.path)", ProcessTests.logship] + arguments + ["--config", "\(folder.path)/logship.yaml"]
        let child = try ChildProcess("/usr/bin/env", command + source, input: input, output: name, error: name + ".err")
        #expect(child.wait() != nil)
        return child
    }

    /// Returns the configuration, whose one source is named `app`.
    @discardableResult
    private func configure(_ server: PushReceiver, _ source: String) -> String {
        let text = Configuration.text(server, state: "\(folder.path)/state", sources: "  - {name: app, \(source)}")
        folder.write("logship.yaml", text)
        return text
    }

    private func counted(_ entries: [Entry]) -> [Entry: Int] { Dictionary(entries.map { ($0, 1) }, uniquingKeysWith: +) }

    private func stored(_ server: PushReceiver) -> [Entry: Int] {
        counted(server.stored.map { Entry(line: $0.text, labels: $0.labels, metadata: $0.metadata) })
    }

    private func printed(_ child: ChildProcess) throws -> [Entry] {
        try child.output.split(separator: "\n").map { line in
            let record = try JSONValue(parsing: String(line))
            func pairs(_ key: String) -> [Label] { (record[key]?.object ?? []).map { Label($0.name, $0.value.string ?? "") } }
            let labels = pairs("labels").isEmpty ? [Label("job", "logship")] : pairs("labels")
            let metadata = Dictionary(uniqueKeysWithValues: pairs("metadata").map { ($0.name, $0.value) })
            return Entry(line: record["line"]?.string ?? "", labels: Labels(labels).description, metadata: metadata)
        }
    }

    /// Returns a source's settings, and the names of its files.
    private func randomSource(_ random: inout SeededRandom) -> (settings: String, names: [String]) {
        let root = folder.path
        let plain = ["billing/auth.log", "web/access.log"]
        let pods = ["pods/shop_web_1/nginx/0.log", "pods/kube_dns_2/dns/1.log"]
        let rule = #"relabel_configs: [{source_labels: [__path__], regex: '.*/(\w+)/[^/]*', target_label: zone}]"#
        let targets = ["web", "billing"].map { "{labels: {zone: \($0), __path__: '\(root)/\($0)/*.log'}}" }
        let listed = folder.write("targets.yaml", "[\(targets.joined(separator: ", "))]")
        symlink("\(root)/billing", "\(root)/link")
        let podRule = "relabel_configs: [{source_labels: [__meta_kubernetes_pod_name], target_label: zone}]"
        let sources = [
            ("type: file, paths: ['\(root)/{billing,web}/*.log']", plain),
            ("type: file, paths: ['\(root)/web/*.log', '\(root)/billing/*.log'], \(rule)", plain),
            ("type: file, target_files: ['\(listed)']", plain),
            ("type: file, paths: ['\(root)/link/*.log', '\(root)/web/access.log']", plain),
            ("type: file, paths: ['\(root)/pods/**/*.log']", pods),
            ("type: kubernetes, format: raw, pods_dir: '\(root)/pods', \(podRule)", pods),
        ]
        return sources[Int.random(in: sources.indices, using: &random)]
    }

    @Test(arguments: SeededRandom.seeds(12)) func `random configurations give the same entries`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let (settings, names) = randomSource(&random)
        let stages = Self.stages.shuffled(using: &random).prefix(Int.random(in: 0...6, using: &random)).joined(separator: ", ")
        let detect = Bool.random(using: &random) ? "{max_wait_time: 50ms}" : "false"
        let source = "\(settings), poll: 10ms, rescan: 30ms, labels: {job: a}, detect: \(detect), stages: [\(stages)]"
        let lines = [
            "level=info login pin=1234", "level=debug again", "level=warn slow", "level=error failed", "\tat Main.run(Main.java:7)",
        ]
        let paths = names.map { name in
            let parts = name.split(separator: "/")
            for depth in 1..<parts.count { mkdir("\(folder.path)/\(parts[..<depth].joined(separator: "/"))", 0o700) }
            return folder.write(name, lines.shuffled(using: &random).map { $0 + "\n" }.joined())
        }
        let (ofOnce, ofRun) = (PushReceiver(), PushReceiver())
        configure(ofOnce, source)
        let once = try logship(["once"] + paths)
        #expect(once.poll() == .status(0), "seed \(seed): \(once.error)")
        #expect(counted(try printed(logship(["test", "--json"] + paths))) == stored(ofOnce), "seed \(seed): \(source)")
        let agent = try RunningAgent(configure(ofRun, source))
        let expectedCount = ofOnce.stored.count
        try eventually(context: "seed \(seed): \(source)") { ofRun.stored.count >= expectedCount }
        agent.stop()
        #expect(stored(ofRun) == stored(ofOnce), "seed \(seed): \(source)")
    }

    @Test func `a rotated file, a redirected file and another format keep the followed name`() throws {
        let mask = #"{match: {selector: '{filename="\#(folder.path)/auth.log"}', stages: [{replace: {expression: '(\d+)', replace: X}}]}}"#
        configure(PushReceiver(), "type: file, paths: ['\(folder.path)/*.log'], stages: [\(mask)]")
        let rotated = folder.write("auth.log.2", "pin 1234\n")
        let copy = folder.write("copy.txt", "pin 1234\n")
        let runs = [
            try logship(["test", "--json", rotated]), try logship(["test", "--json"], input: rotated),
            try logship(["test", "--json", "--format", "raw", rotated]),
            try logship(["test", "--json", "--label", "filename=\(folder.path)/auth.log", copy]),
        ]
        for run in runs { #expect(try printed(run).map(\.line) == ["pin X"], "\(run.error)") }
        #expect(try logship(["test", copy]).error.contains("--label filename="))
    }

    @Test func `once ships no file past a mask, without its source or as a copy`() throws {
        let server = PushReceiver()
        let mask = #"{match: {selector: '{filename=~".*auth.log"}', stages: [{replace: {expression: '(\d+)', replace: X}}]}}"#
        configure(server, "type: file, paths: ['\(folder.path)/*.log'], stages: [\(mask)]")
        let rotated = folder.write("auth.log.1", "pin 1234\n")
        let unnamed = try logship(["once", rotated], source: [])
        #expect(unnamed.poll() == .status(1) && unnamed.error.contains("pass --source app"), "\(unnamed.error)")
        let copied = try logship(["once", folder.write("copy.txt", "pin 1234\n")])
        #expect(copied.poll() == .status(2) && copied.error.contains("--label filename="), "\(copied.error)")
        #expect(try logship(["test", rotated], source: []).error.contains("without --source"))
        #expect(try logship(["once", folder.write("other.txt", "order 7\n")], source: []).poll() == .status(0))
        #expect(server.stored.map(\.text) == ["order 7"])
    }

    @Test func `syslog messages in a file get the source's labels and rules`() throws {
        let rule = "{source_labels: [__syslog_message_hostname], target_label: machine}"
        configure(PushReceiver(), "type: syslog, udp: '127.0.0.1:0', builtin_labels: false, relabel_configs: [\(rule)]")
        let run = try logship(["test", "--json", folder.write("messages", "<34>1 2026-07-01T10:00:00Z gate door - - - opened\n")])
        #expect(try printed(run).map { "\($0.labels) \($0.line)" } == [#"{machine="gate"} opened"#])
    }

    @Test func `once ships nothing while a stage needs a label that only the running source has`() throws {
        let server = PushReceiver()
        let mask = #"{match: {selector: '{unit="door.service"}', stages: [{replace: {expression: '(\d+)', replace: X}}]}}"#
        configure(server, "type: journal, stages: [\(mask)]")
        let path = folder.write("export.txt", "pin 1234\n")
        let refused = try logship(["once", path])
        #expect(refused.poll() == .status(2) && refused.error.contains("--label unit=VALUE") && server.stored.isEmpty, "\(refused.error)")
        #expect(try logship(["once", "--label", "unit=door.service", path]).poll() == .status(0))
        #expect(server.stored.map(\.text) == ["pin X"])
    }
}
