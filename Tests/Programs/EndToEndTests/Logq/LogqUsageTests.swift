import LogModel
import TestSupport
import Testing

extension EndToEnd {
    @Suite struct LogqUsageTests {
        private let folder = TemporaryFolder()

        private func push(_ server: ServerProcess, tenant: String, service: String, lines: [String]) throws {
            let now = WallClock.system.now()
            let values = lines.enumerated().map { #"["\#(now - Int64($0.offset))","\#($0.element)"]"# }.joined(separator: ",")
            let body = #"{"streams":[{"stream":{"service_name":"\#(service)"},"values":[\#(values)]}]}"#
            #expect(try server.push(body, headers: ["Content-Type": "application/json", "X-Scope-OrgID": tenant]).status == 204)
        }

        /// The values of some columns, separated by spaces, for each row.
        private func columns(_ names: [String], _ arguments: [String], _ server: ServerProcess) throws -> [String] {
            let call = try LogqCall(arguments + ["--output", "jsonl", "--addr", server.url])
            #expect(call.exit == .status(call.output.isEmpty ? 1 : 0), "\(call.error)")
            return try call.output.split(separator: "\n").map { line in
                let row = try JSONValue(parsing: String(line))
                return names.map { row[$0]?.string ?? "?" }.joined(separator: " ")
            }
        }

        @Test func `usage, quotas, patterns and unqueried services come from the server`() throws {
            let server = ServerProcess(in: folder, configuration: "auth_enabled: true\nlimits: {daily_ingestion_quota: 1MiB}\n")
            try server.start()
            try push(server, tenant: "a", service: "shop", lines: (0..<500).map { "request \(1000 + $0) was served" })
            try push(server, tenant: "b", service: "batch", lines: ["done"])
            #expect(try server.send("POST", "/flush").status == 204)
            #expect(try LogqCall(["query", #"{service_name="shop"}"#, "--org-id", "a", "--addr", server.url]).exit == .status(0))

            #expect(try columns(["tenant", "lines"], ["usage"], server) == ["a 500", "b 1"])
            #expect(
                try columns(["service_name"], ["usage", "--by", "service_name", "--since", "2d", "--org-id", "b"], server) == ["batch"])
            #expect(try columns(["lines"], ["usage", "--daily", "--org-id", "b"], server) == ["1"])
            #expect(try columns(["tenant", "daily_quota"], ["usage", "quotas"], server).sorted() == ["a 1048576", "b 1048576"])
            #expect(try columns(["service_name", "last_queried"], ["usage", "unqueried"], server) == ["batch "])
            #expect(try columns(["pattern"], ["usage", "patterns", "shop"], server) == ["request <_> was served"])
            try server.stop()
        }

        @Test func `a table is rounded and adds up, and CSV is exact and says what it leaves out`() throws {
            let response = """
                {"days":[],"by":"tenant","warnings":["a node is missing"],"total":{"lines":30,"bytes":3145728,"storedBytes":2048},
                "rows":[{"tenant":"a","value":"=1+1","lines":20,"bytes":2097152,"storedBytes":1536,"lastQueried":"86400000000000"}],
                "other":{"rows":2,"lines":10,"bytes":1048576,"storedBytes":512},"tenants":[],"trackedSince":"0"}
                """
            let table = try LogqCall(["usage", "--by", "tenant"], answers: [response])
            let rows = table.output.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
            #expect(
                rows == [
                    "TENANT LABEL_TENANT LINES RAW STORED SHARE LAST_QUERIED", "a =1+1 20 2.0 MiB 1.5 KiB 75.0% 1970-01-02T00:00:00Z",
                    "(other) 10 1.0 MiB 512 B 25.0%", "(total) 30 3.0 MiB 2.0 KiB 100.0%",
                ])
            #expect(table.error == "logq: a node is missing\n")
            let csv = try LogqCall(["usage", "--by", "tenant", "--output", "csv"], answers: [response])
            #expect(csv.output.split(whereSeparator: \.isNewline).dropFirst() == ["a,'=1+1,20,2097152,1536,0.75,1970-01-02T00:00:00Z"])
            #expect(csv.error.contains("2 smaller rows left out"))
        }

        @Test func `a running query is listed, and is cancelled although another ID is unknown`() throws {
            let server = ServerProcess(in: folder)
            try server.start()
            let query = #"{app="shop"} |= "x""#
            let tail = try ChildProcess(
                Programs.logq, ["tail", query, "--addr", server.url], output: folder.path + "/out", error: folder.path + "/err")
            try eventually { try columns(["query"], ["queries"], server) == [query] }
            let id = try #require(try columns(["id"], ["queries", "list"], server).first)
            let cancel = try LogqCall(["queries", "cancel", "0123456789abcdef", id, "--addr", server.url])
            #expect(cancel.exit == .status(2) && cancel.error.contains("cannot cancel 0123456789abcdef") && !cancel.error.contains(id))
            #expect(tail.wait() == .status(2) && tail.error.contains("cancelled"))
            try eventually { try columns(["id"], ["queries"], server).isEmpty }
            try server.stop()
        }
    }
}
