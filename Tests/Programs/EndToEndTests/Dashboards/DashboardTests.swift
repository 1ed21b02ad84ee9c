import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// Every panel of dashboards/, asked as Grafana would.
    ///
    /// Grafana itself is not run, and there is no CloudWatch: of those panels only the form is held against the published schema.
    @Suite(.serialized) struct DashboardTests {
        let folder = TemporaryFolder()
        let files: [(name: String, file: DashboardFile)]

        init() throws { files = try DashboardFile.all(in: "\(Repository.root)/dashboards") }

        @Test(.slow, arguments: DashboardLogs.allCases)
        func `each panel gets data of the shape it draws`(logs: DashboardLogs) throws {
            let server = ServerProcess(in: folder, configuration: logs.configuration)
            try server.start()
            defer { _ = server.terminate() }
            try logs.fill(server, folder)
            let end = logs.end
            let start = end - Int64(logs.rangeSeconds) * 1_000_000_000
            var (asked, typed, apostrophes) = (0, 0, 0)
            for (name, file) in files {
                // What the variables of the page offer; with all of it chosen, a panel shows what it shows without a choice.
                var offered: [String: [String]] = [:]
                for variable in file.templating.list {
                    guard let query = variable.labelQuery else { continue }
                    let selector = query.stream.isEmpty ? [] : [("query", query.stream)]
                    let answer = try GrafanaCalls(server: server).resource(
                        "label/\(query.label)/values", selector + [("start", "\(start)"), ("end", "\(end)")])
                    offered[variable.name] = try LabelValues.read(answer.body)
                    #expect(offered[variable.name]?.isEmpty == false, "\(name) offers nothing for \(variable.name)")
                }
                for chosen in [[:], offered] {
                    for query in PanelQuery.all(
                        of: name, file, rangeSeconds: logs.rangeSeconds, stepSeconds: logs.stepSeconds, chosen: chosen)
                    {
                        asked += 1
                        #expect(!query.text.contains("$"), "a variable is not filled in: \(query)")
                        let answer = try answer(query, of: server, start: start, end: end, step: logs.stepSeconds)
                        try check(answer, query, mayBeEmpty: logs.empty.contains("\(name), \(query.panel.title)"))
                    }
                }
                // Grafana escapes nothing in the format `raw`.
                for text in [#"order \d+"#, #""user""#, #".*\.js"#, #"\Q/a(b\E"#, "can't"] {
                    let chosen = ["search": [text], "path": [text]]
                    for query in PanelQuery.all(
                        of: name, file, rangeSeconds: logs.rangeSeconds, stepSeconds: logs.stepSeconds, chosen: chosen)
                    where query.text.contains(text) {
                        typed += 1
                        if text == "can't" { apostrophes += 1 }
                        let answer = try answer(query, of: server, start: start, end: end, step: logs.stepSeconds)
                        try check(answer, query, mayBeEmpty: true)
                    }
                }
            }
            #expect(asked > 80 && typed > 80 && apostrophes * 5 == typed)
        }

        /// Lines for a panel of logs, else series with the labels of their legend and numbers that fit the unit.
        private func check(_ answer: HTTPConnection.Answer, _ query: PanelQuery, mayBeEmpty: Bool) throws {
            guard answer.status == 200 else { return #expect(Bool(false), "\(query)\n\(answer.text)") }
            if query.panel.type == "logs" {
                let streams = try StreamsAnswer(answer.body)
                return #expect(streams.data.resultType == "streams" && (mayBeEmpty || !streams.lines.isEmpty), "\(query)")
            }
            let data = try PanelAnswer.read(answer.body)
            #expect(data.resultType == (query.isInstant ? "vector" : "matrix"), "\(query)")
            #expect(mayBeEmpty || !data.result.isEmpty, "no data: \(query)")
            for label in query.legend where !data.result.isEmpty {
                #expect(data.result.contains { $0.metric[label] != nil }, "no series has the label \(label) of the legend: \(query)")
            }
            let numbers = data.result.flatMap(\.numbers)
            #expect(numbers.allSatisfy { $0.isFinite && $0 >= 0 }, "\(query)")
            if query.panel.fieldConfig?.defaults.unit == "percentunit" { #expect(numbers.allSatisfy { $0 <= 1 }, "\(query)") }
        }

        private func answer(_ query: PanelQuery, of server: ServerProcess, start: Int64, end: Int64, step: Int) throws
            -> HTTPConnection.Answer
        {
            if query.isInstant { return try server.get("/loki/api/v1/query", ["query": query.text, "time": "\(end)"]) }
            return try server.get(
                "/loki/api/v1/query_range",
                [
                    "query": query.text, "start": "\(start)", "end": "\(end)", "step": "\(step * 1000)ms", "direction": "backward",
                    "limit": "500",
                ])
        }

        @Test(.needs(.clients), arguments: [("sigyn.json", 30), ("rules.json", 10)])
        func `what the server says of itself is drawn by Prometheus`(page: String, panels: Int) throws {
            // With a bound on memory, so that there is one to draw; nobody takes alerts and series.
            let nobody = "http://127.0.0.1:\(Loopback.freePort())"
            let server = ServerProcess(
                in: folder, configuration: Repository.text("config/test/soak.yaml"),
                environment: [
                    "SIGYN_RULER_ALERTMANAGER_URL": nobody, "SIGYN_RULER_REMOTE_WRITE_URL": nobody, "SIGYN_RULER_EVALUATION_INTERVAL": "1s",
                    "SIGYN_RULER_BATCH_SEND_DEADLINE": "200ms", "SIGYN_LIMITS_REJECT_OLD_SAMPLES": "true",
                ])
            try server.start()
            defer { _ = server.terminate() }
            let group =
                "{name: g, rules: [{alert: A, expr: vector(1)}, {alert: B, expr: vector(1), for: 1h}, {alert: C, expr: '{a=\"b\"}'}]}"
            let rules = try server.send(
                "POST", "/loki/api/v1/rules/n", headers: ["Content-Type": "application/yaml"], body: group)
            #expect(rules.status == 202)
            let prometheus = try PrometheusServer(scraping: server, folder)
            let file = try #require(files.first { $0.name == page }).file
            let queries = PanelQuery.all(of: page, file, source: "prometheus", rangeSeconds: 3600, stepSeconds: 2)
            #expect(queries.count > panels)
            // One entry is stored, one refused: both are drawn.
            let push = #"{"streams":[{"stream":{"app":"shop"},"values":[["\#(nowNanoseconds())","x"],["1000000000000000000","too old"]]}]}"#
            // Rates need two scrapes with a change between them.
            var missing = queries
            try eventually(context: "no data: \(missing)\n\(prometheus.log.suffix(2000))") {
                let status = try server.push(push).status
                #expect(status == 400)
                missing.removeAll { query in
                    guard let answer = prometheus.range(query.text), answer.status != 503 else { return false }
                    if answer.status != 200 { #expect(Bool(false), "\(query)\n\(answer.text)") }
                    return answer.status != 200 || answer.text.contains("\"values\"")
                }
                return missing.isEmpty
            }
        }

        @Test func `what every node of a cluster reports in full is not summed over nodes`() {
            let queries = files.flatMap { PanelQuery.all(of: $0.name, $0.file, source: "prometheus", rangeSeconds: 60, stepSeconds: 1) }
            let whole = queries.filter { $0.text.contains(/sigyn_(segments|segment_(raw_)?bytes|alerts|rules|rules_failing)\{/) }
            #expect(whole.count == 8)
            #expect(whole.allSatisfy { $0.text.contains("max by (job") }, "\(whole)")
        }

        @Test func `each panel says what its numbers are`() throws {
            for (name, file) in files {
                #expect(Set(file.panels.map(\.title)).count == file.panels.count, "two panels of one title in \(name)")
                #expect(file.uid.hasPrefix("sigyn-"))
                for panel in file.panels where panel.type != "row" {
                    #expect(panel.targets?.isEmpty == false, "\(name), \(panel.title)")
                    #expect(panel.description?.isEmpty == false, "\(name), \(panel.title)")
                    #expect(panel.type == "logs" || panel.fieldConfig?.defaults.unit != nil, "\(name), \(panel.title)")
                }
            }
        }

        @Test(.needs(.clients))
        func `the files are what the script writes, in the form that Grafana has published`() throws {
            _ = try ClientScripts.run(
                "check", ClientScripts.python, ["\(Repository.root)/scripts/generate/dashboards.py", "--check"], folder)
            let paths = files.map { "\(Repository.root)/dashboards/\($0.name)" }
            _ = try ClientScripts.run(
                "schema", ClientScripts.python, ["\(Repository.root)/scripts/test/clients/dashboard-schema.py"] + paths, folder)
        }
    }
}
