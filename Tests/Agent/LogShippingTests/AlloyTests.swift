import AlloySyntax
import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

@Suite struct AlloyTests {
    private let write = """
        loki.write "main" {
          endpoint { url = "http://loki:3100/loki/api/v1/push" }
        }

        """

    private func convert(_ text: String) throws -> Conversion { try Conversion.convert(Array(text.utf8)) }

    private func file(forwardTo receivers: String) -> String {
        "loki.source.file \"app\" {\n targets = [{__path__ = \"/a.log\"}]\n forward_to = [\(receivers)]\n}\n"
    }

    private func process(_ stages: String) -> String {
        write + file(forwardTo: "loki.process.p.receiver") + "loki.process \"p\" {\n\(stages)\n forward_to = [loki.write.main.receiver]\n}"
    }

    @Test func `files, stages and rules give Alloy's entries`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        folder.write(
            "a.log", "shipped by Alloy\n" + #"{"level":"debug"}"# + "\n" + #"{"level":"warn","user":"ann","msg":"pin 1234"}"# + "\n")
        let positions = folder.write(
            "positions.yml", "positions:\n  ? path: \(folder.path)/a.log\n    labels: '{app=\"shop\"}'\n  : \"17\"\n")
        let conversion = try convert(
            #"""
            /* Comments, */ // and raw strings.
            local.file "token" { filename = "/token" }
            local.file_match "apps" {
              path_targets = [{"__path__" = "\#(folder.path)/" + "*.log", app = "shop", env = coalesce(sys.env("STAGE"), "dev")},]
              ignore_older_than = "24h"
            }
            discovery.relabel "apps" {
              targets = array.concat(local.file_match.apps.targets, [])
              rule {
                source_labels = ["app", "env"]
                regex = "(.*);(.*)"
                replacement = "${1}_${2}"
                target_label = "job"
              }
            }
            loki.source.file "apps" {
              targets = discovery.relabel.apps.output
              forward_to = [loki.process.apps.receiver]
            }
            loki.process "apps" {
              stage.json { expressions = {level = "", user = null, msg = "msg"} }
              stage.labels { values = {level = ""} }
              stage.match {
                selector = `{level="debug"}`
                action = "drop"
              }
              stage.match {
                selector = "{app=\"shop\"}"
                stage.structured_metadata { values = {user = null} }
                stage.output { source = "msg" }
              }
              stage.replace {
                expression = `pin (\d+)`
                replace = "*"
                source = ""
              }
              stage.metrics {
                metric.counter {
                  name = "lines_total"
                  action = "inc"
                  match_all = true
                }
              }
              forward_to = [loki.relabel.apps.receiver]
            }
            loki.relabel "apps" {
              rule {
                action = "labeldrop"
                regex = "filename|app|env"
              }
              forward_to = [loki.write.main.receiver]
            }
            loki.write "main" {
              endpoint {
                url = "\#(server.url)"
                tenant_id = sys.env("TENANT")
                bearer_token = local.file.token.content
                batch_wait = "50ms"
              }
              external_labels = {cluster = "one"}
            }
            """#)
        #expect(conversion.unresolved == [] && conversion.notes == [])
        let yaml = conversion.yaml.replacing("/var/lib/alloy/data/loki.source.file.apps/positions.yml", with: positions)
            .replacing("/var/lib/logship", with: "\(folder.path)/state")
        let config = try Configuration.read("service_names: labels\n" + yaml, variables: ["TENANT": "acme"], files: ["/token": "secret"])
        let agent = try Agent(config, world: Listener().world)
        agent.start()
        try server.wait { !$0.isEmpty }
        agent.stop()
        #expect(
            server.stored.map { [$0.text, $0.labels, $0.metadata["user"]] } == [
                ["pin *", #"{cluster="one", job="shop_dev", level="warn"}"#, "ann"]
            ])
        #expect(server.requests[0].head.contains("Bearer secret") && server.requests[0].head.contains("acme"))
        #expect(agent.delivery.metrics.series("loki_process_custom_lines_total").map(\.value) == [1])
    }

    @Test func `containers, pods, the journal and syslog become sources`() throws {
        let conversion = try convert(
            write + """
                discovery.docker "all" {
                  host = "unix:///engine.sock"
                  filter {
                    name = "label"
                    values = ["logs=true"]
                  }
                }
                discovery.relabel "names" {
                  targets = []
                  rule {
                    source_labels = ["__meta_docker_container_name"]
                    target_label = "container"
                  }
                }
                loki.source.docker "all" {
                  host = "unix:///engine.sock"
                  targets = discovery.docker.all.targets
                  labels = {job = "docker"}
                  relabel_rules = discovery.relabel.names.rules
                  forward_to = [loki.write.main.receiver]
                }
                discovery.kubernetes "pods" {
                  role = "pod"
                  selectors {
                    role = "pod"
                    field = "spec.nodeName=" + coalesce(sys.env("HOSTNAME"), constants.hostname)
                  }
                }
                loki.source.kubernetes "pods" {
                  targets = discovery.kubernetes.pods.targets
                  forward_to = [loki.write.main.receiver]
                }
                loki.source.journal "host" {
                  max_age = "12h"
                  forward_to = [loki.write.main.receiver]
                }
                loki.source.syslog "net" {
                  listener {
                    address = "127.0.0.1:1514"
                    protocol = "udp"
                  }
                  forward_to = [loki.write.main.receiver]
                }
                loki.source.kafka "events" { forward_to = [loki.write.main.receiver] }
                prometheus.scrape "self" { targets = [] }
                """)
        #expect(conversion.unresolved == [])
        #expect(
            conversion.notes.map { $0.prefix { $0 != ":" } } == [
                "loki.source.kubernetes.pods", "loki.source.kafka.events", "prometheus.scrape.self",
            ])
        let sources = try Configuration.read(conversion.yaml).sources
        let docker = try #require(sources[0].kind as? DockerOptions)
        #expect(
            docker.filters == ["label": ["logs=true"]] && docker.relabeling.rules.count == 1
                && sources[0].labels == [Label("job", "docker")])
        let pods = try #require(sources[1].kind as? KubernetesOptions)
        let pod = Fields([(Pod.namespace, "shop"), (Pod.name, "web"), (Pod.uid, "u1"), (Pod.container, "app")])
        let target = try #require(FileTarget.relabeled(pod, by: pods.files.relabeling))
        #expect(target.paths == ["/var/log/pods/*u1/app/*.log"] && pods.fieldSelector == nil)
        #expect(target.labels?.labels.description == #"{instance="shop/web:app", job="loki.source.kubernetes.pods"}"#)
        #expect(sources[2].labels == [Label("job", "loki.source.journal.host")])
        #expect((sources[3].kind as? SyslogOptions)?.udp == "127.0.0.1:1514")
    }

    @Test(arguments: [
        ("stage.luhn {}", "luhn"), ("stage.json { regex = \".*\" }", "json.regex"),
        ("stage.replace {\n expression = string.join([\"a\"], \"|\")\n}", "string.join"),
        ("stage.drop { expression = [\"a\"][0] }", "expression"),
        ("stage.match {\n selector = \"{a=\\\"b\\\"}\"\n stage.truncate {}\n}", "truncate"),
    ])
    func `a stage that cannot be converted blocks the result`(stages: String, name: String) throws {
        let conversion = try convert(process(stages))
        #expect(conversion.unresolved.contains { $0.contains(name) }, "\(conversion.unresolved)")
        #expect(throws: ConfigError.self) { try Configuration.read(conversion.yaml) }
    }

    @Test func `routes that would ship more, or unmasked, text block the result`() throws {
        let filter = "loki.secretfilter \"f\" { forward_to = [loki.write.main.receiver] }\n"
        let loop = "loki.process \"p\" { forward_to = [loki.process.p.receiver, loki.write.main.receiver] }\n"
        let audit = write.replacing("main", with: "audit") + "loki.source.journal \"j\" { forward_to = [loki.write.audit.receiver] }\n"
        for (text, problem) in [
            (filter + file(forwardTo: "loki.secretfilter.f.receiver"), "add a `redact` stage"),
            (filter + file(forwardTo: "loki.write.main.receiver, loki.secretfilter.f.receiver"), "one pipeline"),
            (loop + file(forwardTo: "loki.process.p.receiver"), "cycle"),
            (audit + file(forwardTo: "loki.write.main.receiver"), "would also go to"),
        ] {
            #expect(try convert(write + text).unresolved.contains { $0.contains(problem) }, "\(problem)")
        }
    }

    /// What the converted stages make of one line.
    private func shipped(_ line: String, through components: String) throws -> [Record] {
        let conversion = try convert(write + file(forwardTo: "loki.process.first.receiver") + components)
        let config = try Configuration.read("service_names: labels\n" + conversion.yaml)
        var records: [Record] = []
        let delivery = try Delivery([], world: Listener().world, metrics: Metrics())
        let backfill = Backfill(config, source: config.sources[0], delivery: delivery, show: { records.append($0) })
        let folder = TemporaryFolder()
        _ = backfill.read(folder.write("a.log", line + "\n")) { _, _ in }
        #expect(backfill.finish())
        return records
    }

    @Test(arguments: [
        ("relabel", "rule {\n source_labels = [\"level\"]\n regex = \"debug\"\n action = \"drop\"\n}", 0),
        ("relabel", "rule {\n source_labels = [\"user\"]\n regex = \"ann\"\n action = \"drop\"\n}", 1),
        ("relabel", "rule {\n source_labels = [\"__team\"]\n regex = \"shop\"\n action = \"keep\"\n}", 1),
        ("process", "stage.drop { source = \"user\" }", 1),
        ("process", "stage.drop {\n source = \"level\"\n value = \"debug\"\n}", 0),
        ("process", "stage.json { expressions = {user = \"\"} }\n stage.drop { source = \"user\" }", 0),
    ])
    func `a component sees the labels, but no extracted values or metadata`(type: String, body: String, count: Int) throws {
        let components = """
            loki.process "first" {
              stage.json { expressions = {level = "", user = "", lower = ""} }
              stage.labels { values = {level = "lower"} }
              stage.static_labels { values = {__team = "shop"} }
              stage.structured_metadata { values = {user = ""} }
              forward_to = [loki.\(type).second.receiver]
            }
            loki.\(type) "second" {
              \(body)
              forward_to = [loki.write.main.receiver]
            }
            """
        let records = try shipped(#"{"level":"DEBUG","lower":"debug","user":"ann"}"#, through: components)
        #expect(records.map(\.labels.labels.description) == Array(repeating: #"{level="debug"}"#, count: count))
        #expect(records.allSatisfy { $0.metadata["user"] == "ann" })
    }

    @Test func `a rule can set the tenant`() throws {
        let components = """
            loki.process "first" { forward_to = [loki.relabel.second.receiver] }
            loki.relabel "second" {
              rule {
                target_label = "__tenant_id__"
                replacement = "shop"
              }
              forward_to = [loki.write.main.receiver]
            }
            """
        #expect(try shipped("x", through: components).map { "\($0.tenant) \($0.labels.labels)" } == ["shop {}"])
    }

    @Test func `the files of a directory are one configuration`() throws {
        let folder = TemporaryFolder(isolated: true)
        folder.write("write.alloy", write)
        folder.write("app.alloy", file(forwardTo: "loki.write.main.receiver"))
        folder.write("otlp.alloy", "otelcol.receiver.otlp \"in\" {\n output { logs = [otelcol.exporter.loki.out.input] }\n}")
        folder.write("README", "not a configuration")
        let conversion = try Conversion.convert(directory: folder.path) { bytesOfFile($0) }
        #expect(try Configuration.read(conversion.yaml).sources.count == 1)
        #expect(conversion.notes.count == 1 && conversion.notes.allSatisfy { $0.contains("not shipped") && $0.contains("/otlp/v1/logs") })
        folder.write("typo.alloy", "x = [1 2]")
        let error = #expect(throws: ConfigError.self) { try Conversion.convert(directory: folder.path) { bytesOfFile($0) } }
        #expect(error?.description.hasPrefix("typo.alloy: line 1") == true)
    }

    @Test func `invalid and oversized input gets an error`() {
        let doubling = (0..<30).map {
            "loki.process \"p\($0)\" { forward_to = [loki.process.p\($0 + 1).receiver, loki.process.p\($0 + 1).receiver] }\n"
        }
        for (text, message) in [
            ("x = [1 2]", "line 4: invalid Alloy syntax"), ("x = \"open", "line 4: invalid string"), (write, "declared twice"),
            ("x = " + String(repeating: "[", count: 100_000), "nesting"), (String(repeating: "a {", count: 100_000), "nesting"),
            (String(repeating: " ", count: AlloyParser.bytesMax), "4 MiB"),
            (doubling.joined() + file(forwardTo: "loki.process.p0.receiver"), "references"),
        ] {
            let error = #expect(throws: ConfigError.self) { try convert(write + text) }
            #expect(error?.description.contains(message) == true, "\(message): \(String(describing: error))")
        }
    }
}
