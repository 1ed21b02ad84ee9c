import Delivery
import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

/// Configurations of Promtail, as its manual and its users write them, become ours.
@Suite struct PromtailTests {
    private func converted(_ text: String) throws -> (config: ShipConfig, missing: [String], yaml: String) {
        let converter = try PromtailConverter.convert(text)
        return (try Configuration.read(converter.yaml, variables: ["HOST": "web-1", "HOSTNAME": "web-1"]), converter.notes, converter.yaml)
    }

    private static let files = """
        server: {http_listen_port: 9080, grpc_listen_port: 0}
        positions: {filename: /tmp/positions.yaml}
        clients:
          - url: http://loki:3100/loki/api/v1/push
            tenant_id: team
            batchwait: 2s
            batchsize: 102400
            external_labels: {host: "${HOST:unknown}"}
            backoff_config: {min_period: 100ms, max_period: 1m, max_retries: 20}
        scrape_configs:
          - job_name: system
            static_configs:
              - targets: [localhost]
                labels: {job: varlogs, __path__: "/var/log/*log", __path_exclude__: "/var/log/*.gz"}
            pipeline_stages:
              - regex: {expression: '^(?P<time>\\S+) (?P<level>\\w+)'}
              - labels: {level: }
              - match:
                  selector: '{job="varlogs"} |= "secret"'
                  action: drop
                  pipeline_name: old
              - pack: {labels: [level]}
        """

    @Test func `files, labels, stages and positions are carried over`() throws {
        let (config, missing, yaml) = try converted(Self.files)
        #expect(
            missing.map { $0.prefix { $0 != ":" } } == [
                "server.grpc_listen_port", "scrape_configs[0].pipeline_stages[2].match.pipeline_name",
                "clients[0].backoff_config.max_retries",
            ])
        #expect(
            config.targets[0].url.revealed == "http://loki:3100/loki/api/v1/push"
                && config.targets[0].backoff == .unlimited(baseSeconds: 0.1, capSeconds: 60))
        #expect(config.batch.bytes == 102_400 && config.listen == "0.0.0.0:9080")
        let source = config.sources[0]
        let files = try #require(source.kind as? FileOptions)
        #expect(files.paths == ["/var/log/*log"] && files.exclude == ["/var/log/*.gz"] && files.positionsFrom == "/tmp/positions.yaml")
        #expect(Labels(source.labels).description == #"{job="varlogs"}"# && config.targets[0].externalLabels == [Label("host", "web-1")])
        #expect(source.stages.count == 5 && source.stages[4] is DetectStage && source.name == "system")
        #expect((source.stages[3] as? PackStage)?.takesNow == true)
        #expect(yaml.hasPrefix("# Not carried over:\n# - server"))
    }

    @Test(arguments: [
        ("pipeline_stages: [{mask_cards: {}}]", "mask_cards"), ("pipeline_stage: [{drop: {expression: x}}]", "pipeline_stage"),
        ("pipeline_stages: {drop: {expression: x}}", "pipeline_stages"), ("pipeline_stages: [{drop: , expression: x}]", "exactly one key"),
        ("pipeline_stages: [{match: {selector: '{a=\"b\"}', stages: [{replace: {expression: '(?<=x)'}}]}}]", "expression"),
        ("pipeline_stages: [{json: {expressions: {a: 'length(b)'}}}]", "length(b)"),
        ("relabel_configs: [{action: keep, source_label: [a], regex: b}]", "source_label"),
        ("kubernetes_sd_configs: [{role: pod, kubeconfig_file: /k}]", "kubeconfig_file"),
        ("syslog: {listen_address: ':1514', tls_config: {cert_file: a}}", "tls_config"),
    ])
    func `what might ship more, or unmasked, data does not run until a person decides`(key: String, named: String) throws {
        let converter = try PromtailConverter.convert(
            "clients: [{url: 'http://h'}]\nscrape_configs:\n  - job_name: a\n    static_configs: [{labels: {__path__: /a}}]\n    \(key)")
        let error = #expect(throws: ConfigError.self) { try Configuration.read(converter.yaml) }
        #expect(error?.description.contains(named) == true, "\(converter.yaml)")
        let decided = try #require(converter.yaml.firstRange(of: "state_dir:"))
        #expect(try !Configuration.read(String(converter.yaml[decided.lowerBound...])).sources.isEmpty)
    }

    /// The results are those of Promtail 3.5.8.
    @Test(arguments: [
        ("[{replace: {expression: 'a(b)(c)', replace: '$1', Name: x}}]", "abc", #"a$1$1 {app="shop"}"#),
        ("[{structured_metadata: {app: }}]", "x", #"x {} {app="shop"}"#),
        ("[{labeldrop: [app]}, {labels: {old: app}}]", "x", #"x {old="shop"}"#),
        ("[{docker: }]", #"{"level":"x"}"#, #"{"level":"x"} {app="shop"}"#),
        (
            "[{cri: {}}, {labels: {flags: , content: }}]", "2026-07-01T10:00:00Z stdout F x",
            #"x {app="shop", content="x", flags="F", stream="stdout"} @1782900000000000000"#
        ),
    ])
    func `converted stages mean the same`(stages: String, line: String, result: String) throws {
        let yaml = try PromtailConverter.convert("clients: []\nscrape_configs: [{job_name: a, journal: {}, pipeline_stages: \(stages)}]")
            .yaml
        #expect(try StageTests.run(String(try #require(yaml.split(separator: "  stages:\n").last)), [line]) == [result])
    }

    @Test func `rules see a file target's internal labels, and each client has its external labels`() throws {
        let (folder, first, second) = (TemporaryFolder(isolated: true), PushReceiver(), PushReceiver())
        for name in ["a", "b", "c"] { folder.write("\(name).log", "\(name)\n") }
        let list = folder.write("targets.json", #"[{"targets": ["db"], "labels": {"__path__": "\#(folder.path)/b.log"}}]"#)
        let converter = try PromtailConverter.convert(
            """
            clients:
              - {url: "\(first.url)", external_labels: {site: one, host: unknown}, batchwait: 10ms}
              - {url: "\(second.url)", external_labels: {site: two}}
            positions: {filename: \(folder.path)/none}
            scrape_configs:
              - job_name: a
                static_configs:
                  - {targets: [web], labels: {__path__: \(folder.path)/a.log}}
                  - {targets: [web], labels: {__path__: \(folder.path)/c.log, __host__: elsewhere}}
                file_sd_configs: [{files: [\(list)]}]
                relabel_configs: [{source_labels: [__address__], regex: '(?P<name>.+)', replacement: '${name}-1', target_label: host}]
                pipeline_stages: [{labelallow: [host]}]
            """)
        let yaml = converter.yaml.replacing("/var/lib/logship", with: folder.path).replacing("${HOSTNAME}", with: "here")
        let run = try RunningAgent("service_names: labels\n" + yaml)
        for server in [first, second] { try server.wait { $0.count >= 2 } }
        run.stop()
        #expect(first.stored.map { $0.text + $0.labels }.sorted() == [#"a{host="web-1", site="one"}"#, #"b{host="db-1", site="one"}"#])
        #expect(second.stored.map { $0.text + $0.labels }.sorted() == [#"a{host="web-1", site="two"}"#, #"b{host="db-1", site="two"}"#])
    }

    @Test func `masks see what Promtail's see: long lines and Docker's line feed, but no attributes`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let message = #"token=hunter2\n"#
        let long = #"key=\""# + String(repeating: "x", count: 300_000) + #"\"\n"#
        let lines = [message, long].map { #"{"log":"\#($0)","stream":"stdout","attrs":{"PASSWORD":"hunter2"}}"# + "\n" }
        folder.write(".hidden.log", lines.joined())
        let converter = try PromtailConverter.convert(
            #"""
            clients: [{url: "\#(server.url)", batchwait: 10ms}]
            positions: {filename: \#(folder.path)/none}
            scrape_configs:
              - job_name: a
                static_configs: [{labels: {__path__: '\#(folder.path)/*.log'}}]
                pipeline_stages:
                  - docker: {}
                  - replace: {expression: 'token=(\S+)\s', replace: X}
                  - replace: {expression: 'key="([^"]*)"', replace: X}
            """#)
        let run = try RunningAgent(converter.yaml.replacing("/var/lib/logship", with: folder.path))
        try server.wait { $0.count == 2 }
        run.stop()
        #expect(server.stored.map(\.text) == ["token=X", #"key="X""#] && server.stored.allSatisfy(\.metadata.isEmpty))
    }

    @Test func `syslog has Promtail's internal labels, and no others`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let converter = try PromtailConverter.convert(
            """
            clients: [{url: "\(server.url)", batchwait: 10ms}]
            scrape_configs:
              - job_name: a
                syslog: {listen_address: "127.0.0.1:0", label_structured_data: True}
                relabel_configs: [{action: labelmap, regex: '__syslog_(?:message_|connection_ip_)(.+)'}]
            """)
        let run = try RunningAgent(converter.yaml.replacing("/var/lib/logship", with: folder.path))
        let port = try #require(run.listener.said.compactMap { UInt16($0.split(separator: " ").last ?? "") }.first)
        #expect(SyslogSender.send("<110>1 - router dhcp 7 M1 [net@1 if=\"a\"] hello\n", port: port))
        try server.wait { $0.count == 1 }
        run.stop()
        #expect(
            server.stored[0].labels == #"{address="127.0.0.1", app_name="dhcp", facility="security", hostname="router", msg_id="M1", "#
                + #"proc_id="7", sd_net_1_if="a", severity="informational"}"#)
    }

    @Test func `the journal and syslog are sources, others are named`() throws {
        let (config, missing, _) = try converted(
            """
            clients: [{url: "http://loki:3100"}]
            scrape_configs:
              - job_name: journal
                journal: {max_age: 12h, labels: {job: systemd}, path: /var/log/journal, matches: _TRANSPORT=kernel PRIORITY=3}
                relabel_configs: [{source_labels: ['__journal__systemd_unit'], target_label: unit}]
              - job_name: syslog
                syslog: {listen_address: "0.0.0.0:1514", idle_timeout: 60s, label_structured_data: true, labels: {job: syslog}, use_incoming_timestamp: true}
                relabel_configs: [{source_labels: ['__syslog_message_hostname'], target_label: host}]
              - job_name: queue
                kafka: {brokers: [a], topics: [b]}
            """)
        #expect(config.sources.map(\.name) == ["journal", "syslog"])
        let journal = try #require(config.sources[0].kind as? JournalOptions)
        #expect(journal.matches == ["_TRANSPORT=kernel", "PRIORITY=3"] && journal.maxAgeSeconds == 43_200)
        #expect((config.sources[1].kind as? SyslogOptions)?.tcp == "0.0.0.0:1514")
        #expect(missing == ["scrape_configs[2].kafka: unsupported; these logs are not shipped"], "\(missing)")
    }

    @Test func `its own file says how to convert it, another one that it is none`() {
        let own = #expect(throws: ConfigError.self) { try Configuration.read(Self.files) }
        #expect(own?.description.contains("logship convert") == true)
        #expect(throws: ConfigError.self) { try PromtailConverter.convert("targets: []") }
    }

    @Test func `files go on where Promtail was`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let (a, b) = (folder.write("a.log", "one\ntwo\n"), folder.write("b.log", "three\n"))
        let positions = folder.write("positions.yaml", "positions:\n  \(a): \"4\"\n  journal-x: \"s=1;i=2\"\n")
        let run = try RunningAgent(
            FileSourceTests.config(server, folder).replacing("poll: 10ms", with: "poll: 10ms\n    positions_from: \(positions)"))
        try server.wait { $0.count == 2 }
        run.stop()
        #expect(server.stored.map(\.text).sorted() == ["three", "two"] && !b.isEmpty)
    }

    @Test(
        arguments: [
            (
                "- relabel: {source_labels: [app], regex: '(.)(.*)', replacement: '$2-${1}', target_label: new}", "x",
                #"x {app="shop", new="hop-s"}"#
            ),
            ("- relabel: {source_labels: [app], regex: shop, action: drop}", "x", "-relabel"),
            ("- relabel: {source_labels: [app], regex: other, action: keep}", "x", "-relabel"),
            ("- relabel: {regex: 'a(pp)', replacement: 'm$1', action: labelmap}", "x", #"x {app="shop", mpp="shop"}"#),
            ("- relabel: {regex: 'a.*', action: labeldrop}", "x", "x {}"),
            (
                "- relabel: {source_labels: [app], regex: '(?P<a>.)(.*)', replacement: '${2}_$a', target_label: app}", "x",
                #"x {app="hop_s"}"#
            ),
            ("- relabel: {source_labels: [app], action: hashmod, modulus: 1000, target_label: n}", "x", #"x {app="shop", n="341"}"#),
            ("- relabel: {source_labels: [app], action: keepequal, target_label: other}", "x", "-relabel"),
            ("- relabel: {source_labels: [app], action: dropequal, target_label: app}", "x", "-relabel"),
            ("- decolorize: {}", "\u{1B}[1;31merror\u{1B}[0m x", #"error x {app="shop"}"#),
            ("- cri: {}", "2026-07-01T10:00:00Z stderr F text", #"text {app="shop", stream="stderr"} @1782900000000000000"#),
            (
                "- docker: {}", #"{"log":"text\n","stream":"stdout","time":"2026-07-01T10:00:00Z"}"#,
                #"text {app="shop", stream="stdout"} @1782900000000000000"#
            ),
        ])
    func `stages that Promtail has`(stages: String, line: String, result: String) throws {
        #expect(try StageTests.run(stages, [line]) == [result])
    }

    @Test func `lines for other tenants go there, through a buffer, too`() throws {
        for buffer in ["", "    buffer: {bytes: 1MiB}"] {
            let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
            folder.write("a.log", "a one\nb two\na three\nnone\n")
            let run = try RunningAgent(
                FileSourceTests.config(
                    server, folder, "    stages: [{regex: {expression: '^(?P<who>\\w) '}}, {tenant: {source: who}}]"
                ).replacing("    backoff:", with: "\(buffer)\n    tenant: own\n    backoff:"))
            try server.wait { $0.count == 4 }
            run.stop()
            let tenants = server.requests.flatMap { request in
                request.entries.map { entry in
                    "\(request.head.split(separator: "\r\n").first { $0.hasPrefix("X-Scope-OrgID") } ?? "") \(entry.text)"
                }
            }
            #expect(
                Set(tenants) == ["X-Scope-OrgID: a a one", "X-Scope-OrgID: b b two", "X-Scope-OrgID: a a three", "X-Scope-OrgID: own none"])
        }
    }

    @Test func `metrics count lines and values in them`() throws {
        let config = try Configuration.read(
            """
            targets: [{url: http://h}]
            sources:
              - type: stdin
                stages:
                  - logfmt: {mapping: {level: , took: }}
                  - metrics:
                      errors: {type: Counter, source: level, config: {value: error, action: inc}}
                      took: {type: Histogram, prefix: my_, config: {buckets: [1, 10]}}
                      lines: {type: Counter, config: {match_all: true, action: inc}}
            """)
        var pipeline = Pipeline(config.sources[0].stages.filter { !($0 is DetectStage) })
        let metrics = Metrics()
        for line in ["level=error took=5", "level=info took=50"] {
            var record = Record()
            record.line = Array(line.utf8)
            _ = pipeline.run(&record, StageContext(now: 0, random: { 0 }, pause: { _ in }, metrics: metrics))
        }
        #expect(metrics.value("promtail_custom_errors") == 1 && metrics.value("promtail_custom_lines") == 2)
        #expect(metrics.value("my_took_bucket", [("le", "10")]) == 1 && metrics.value("my_took_bucket", [("le", "+Inf")]) == 2)
        #expect(metrics.value("my_took_sum") == 55)
    }

    @Test(arguments: [
        ("/var/log/pods/shop_web-7d4b9_0a1b-2c3d/nginx/0.log", #"{container="nginx", namespace="shop", pod="web-7d4b9"}"#),
        (
            "/var/log/containers/web-7d4b9_shop_nginx-proxy-\(String(repeating: "0", count: 64)).log",
            #"{container="nginx-proxy", namespace="shop", pod="web-7d4b9"}"#
        ),
        ("/var/log/app.log", "{}"), ("/srv/pods/a.log", "{}"), ("a", "{}"),
    ])
    func `a pod's path says whose it is`(path: String, labels: String) { #expect(Labels(PodPath.labels(path)).description == labels) }
}
