import Glibc
import LogModel
import TestSupport
import Testing

extension EndToEnd {
    /// Mistakes that combine parts of different stores, and the commands that recover from damage. `make accidents` composes more of them.
    @Suite(.needs(.servers)) struct RecoveryTests {
        private let folder = TemporaryFolder()

        private func server(_ data: String, store: String = "", isCluster: Bool = false, wal: String = "auto") throws -> ServerProcess {
            ServerProcess(
                in: folder, data: data,
                configuration: """
                    storage: {store: "\(store)", maintenance_interval: 100ms}
                    s3: {endpoint: "\(try SeaweedServer.shared().endpoint)"}
                    \(isCluster ? "catalog: {store: s3}" : "")
                    wal: {ack: \(wal), object_interval: 10ms}
                    cluster: {listen: "127.0.0.1:0", dead_after: 2s, head_timeout: 30s}
                    limits: {reject_old_samples: false}
                    """, environment: StoreOnS3.environment)
        }

        private func push(_ server: ServerProcess, _ line: String, flush: Bool = false) throws {
            #expect(try server.push(#"{"streams":[{"stream":{"app":"x"},"values":[["5000000000","\#(line)"]]}]}"#).status == 204)
            if flush { #expect(try server.send("POST", "/flush").status == 204) }
        }

        private func get(_ server: ServerProcess, _ route: String = "query_range") throws -> HTTPConnection.Answer {
            try server.get("/loki/api/v1/" + route, ["query": #"{app="x"}"#, "match[]": #"{app="x"}"#, "start": "0", "end": "1000"])
        }

        private func lines(_ server: ServerProcess) throws -> [String] { try StreamsAnswer(get(server).body).lines.sorted() }

        /// Runs a server that stores one line in a segment.
        private func fill(_ server: ServerProcess, _ line: String = "flushed") throws {
            try server.start()
            try push(server, line, flush: true)
            try server.stop()
        }

        private func expectRejection(of server: ServerProcess, _ reason: String, at place: SourceLocation = #_sourceLocation) throws {
            try server.launch()
            #expect(server.process?.wait() == .status(1) && server.log.contains(reason), "\(server.log)", sourceLocation: place)
        }

        private func flipBit(_ path: String, at offset: Int) throws {
            let descriptor = open(path, O_RDWR)
            defer { close(descriptor) }
            var byte: UInt8 = 0
            try #require(pread(descriptor, &byte, 1, offset) == 1)
            byte ^= 1
            try #require(pwrite(descriptor, &byte, 1, offset) == 1)
        }

        @Test func `a single node does not start with a missing, mistyped or foreign storage.store`() throws {
            let (place, foreign) = (try StoreOnS3.place(), try StoreOnS3.place())
            try fill(server("data", store: place))
            try fill(server("other", store: foreign), "foreign")
            try expectRejection(of: server("data"), "set storage.store")
            #expect(try StoreCommand(["catalog", "rebuild", "--take-over"], like: server("data")).failed(with: "set storage.store"))
            try expectRejection(of: server("data", store: place + "x"), "none of the 1 segments")
            try expectRejection(of: server("data", store: foreign), "belongs to a different store")
            #expect(try StoreCommand(["catalog", "drop", "--damaged"], like: server("data", store: place + "x")).failed(with: "none of"))
            let correct = try server("data", store: place)
            try correct.start()
            #expect(try lines(correct) == ["flushed"])
            try correct.stop()
        }

        @Test func `a new disk gets the prefix only by a take-over`() throws {
            let place = try StoreOnS3.place()
            try fill(server("old", store: place))
            let new = try server("new", store: place)
            try expectRejection(of: new, "--take-over")
            #expect(!TemporaryFolder.entries(new.dataFolder).contains("catalog.sqlite"))
            #expect(try StoreCommand(["catalog", "rebuild"], like: new).failed(with: "different store"))
            #expect(try StoreCommand(["catalog", "rebuild", "--take-over"], like: new).succeeded)
            try new.start()
            try push(new, "later", flush: true)
            #expect(try lines(new) == ["flushed", "later"])
            try new.stop()
        }

        @Test func `a server stops working when a copy of its directory takes the prefix, and loses nothing`() throws {
            let place = try StoreOnS3.place()
            let (original, copy) = (try server("original", store: place), try server("copy", store: place))
            try fill(original)
            try Tool.succeed("cp", ["-r", original.dataFolder, copy.dataFolder])
            try original.start()
            try push(original, "unflushed")
            try copy.start()
            try eventually { !original.isReady }
            #expect(try get(original).status == 503)
            try push(copy, "of the copy")
            try copy.stop()
            try original.killNow()
            try original.start()
            #expect(try lines(original) == ["flushed", "of the copy", "unflushed"])
            try original.stop()
        }

        @Test func `the directory of a cluster node and a backup are not taken for a single node's`() throws {
            try fill(server("node", store: StoreOnS3.place(), isCluster: true))
            try expectRejection(of: server("node"), "belongs to a cluster")
            let single = try server("single")
            try fill(single)
            #expect(try StoreCommand(["backup", folder.path + "/backups"], like: single).succeeded)
            try expectRejection(of: server("backups"), "holds backups")
        }

        @Test func `a repaired segment is readable without a restart`() throws {
            let (node, backups) = (try server("data"), try StoreOnS3.place())
            try fill(node)
            #expect(try StoreCommand(["backup", backups], like: node).succeeded)
            let name = "segments/0000000000000001.seg"
            try flipBit("\(node.dataFolder)/\(name)", at: 17)
            try node.start()
            let failure = try get(node)
            #expect(failure.status == 500 && failure.text.contains("sigyn catalog drop \(name)"), "\(failure.text)")
            #expect(try StoreCommand(["check", "--deep"], like: node).failed(with: name))
            let repair = try StoreCommand(["restore", backups, "--repair"], like: node)
            #expect(repair.succeeded && repair.text.contains("repaired: \(name)"), "\(repair)")
            #expect(try lines(node) == ["flushed"])
            #expect(try StoreCommand(["catalog", "drop", name], like: node).failed(with: "it is intact"))
            try node.stop()
        }

        @Test func `every route warns of a damaged WAL until it is dropped`() throws {
            let node = try server("data")
            try node.start()
            for line in ["destroyed", "intact"] { try push(node, line) }
            try node.killNow()
            let name = "wal/0000000000000001.wal"
            try flipBit("\(node.dataFolder)/\(name)", at: 60)
            try node.start()
            let routes = ["query_range", "labels", "label/app/values", "series", "index/stats", "index/volume", "detected_labels"]
            for route in routes + ["detected_fields", "patterns", "/api/prom/query"] {
                let response = route.hasPrefix("/") ? try node.get(route, ["query": #"{app="x"}"#]) : try get(node, route)
                #expect(try JSONValue(parsing: response.body)["warnings"]?[0]?.string?.contains(name) == true, "\(route): \(response.text)")
            }
            #expect(try StoreCommand(["doctor"], like: node).failed(with: name))
            #expect(try StoreCommand(["catalog", "drop", name], like: node).text.contains("lost: \(name)"))
            try eventually { try !get(node).text.contains("warnings") }
            #expect(try lines(node) == ["intact"])
            try node.stop()
        }

        @Test(arguments: ["object", "disk"]) func `a running cluster is inspected, backed up and restored elsewhere`(wal: String) throws {
            let (place, backups) = (try StoreOnS3.place(), try StoreOnS3.place())
            let nodes = try ["one", "two"].map { try server($0, store: place, isCluster: true, wal: wal) }
            for node in nodes { try node.start() }
            let rule = "name: g\nrules:\n- alert: a\n  expr: vector(1)\n"
            #expect(
                try nodes[0].send("POST", "/loki/api/v1/rules/n", headers: ["Content-Type": "application/yaml"], body: rule).status == 202)
            try push(nodes[0], "flushed", flush: true)
            for (node, line) in zip(nodes, ["of one", "of two"]) { try push(node, line) }
            #expect(try StoreCommand(["check", "--deep"], like: nodes[0]).text.contains("verified 1 segment"))
            #expect(try StoreCommand(["inspect", "catalog"], like: nodes[0]).text.contains("node 2: WAL"))
            if wal == "object" { #expect(try StoreCommand(["inspect", "wal"], like: nodes[0]).text.contains("push of tenant fake")) }
            #expect(try StoreCommand(["catalog", "rebuild"], like: nodes[0]).failed(with: "is running"))
            #expect(try StoreCommand(["backup", place + "/backups"], like: nodes[0]).failed(with: "overlaps"))
            let backup = try StoreCommand(["backup", backups], like: nodes[0])
            #expect(backup.succeeded, "\(backup)")
            #expect(try StoreCommand(["restore", backups], like: nodes[0]).failed(with: "is not empty"))
            #expect(try StoreCommand(["restore", backups], like: server("single")).failed(with: "is of a cluster"))
            for node in nodes { try node.killNow() }
            let restored = try server("restored", store: StoreOnS3.place(), isCluster: true)
            let restore = try StoreCommand(["restore", backups, "--trust-backup"], like: restored)
            #expect(restore.succeeded, "\(restore)")
            try restored.start()
            #expect(try lines(restored) == ["flushed", "of one", "of two"])
            #expect(try restored.get("/loki/api/v1/rules").text.contains("alert: a"))
            try restored.stop()
        }

        @Test func `a flush reaches a node that has just joined`() throws {
            // Neither node reads the catalog on its own before the request.
            let configuration = """
                storage: {store: "\(try StoreOnS3.place())", maintenance_interval: 1h}
                s3: {endpoint: "\(try SeaweedServer.shared().endpoint)"}
                catalog: {store: s3}
                cluster: {listen: "127.0.0.1:0", head_timeout: 30s}
                limits: {reject_old_samples: false}
                """
            let nodes = ["one", "two"].map {
                ServerProcess(in: folder, data: $0, configuration: configuration, environment: StoreOnS3.environment)
            }
            for node in nodes { try node.start() }
            try push(nodes[1], "line")
            #expect(try nodes[0].send("POST", "/flush").status == 204)
            #expect(try nodes[1].get("/metrics").text.contains("sigyn_flushes_total 1"))
            for node in nodes { try node.stop() }
        }

        @Test func `a rebuilt catalog keeps the unflushed lines on a node's own disk`() throws {
            let node = try server("node", store: StoreOnS3.place(), isCluster: true, wal: "disk")
            try node.start()
            try push(node, "flushed", flush: true)
            try push(node, "unflushed")
            try node.killNow()
            let rebuild = try StoreCommand(["catalog", "rebuild"], like: node)
            #expect(rebuild.succeeded && rebuild.text.contains("on its own disk"), "\(rebuild)")
            try node.start()
            #expect(try lines(node) == ["flushed", "unflushed"] && !get(node).text.contains("warnings"))
            try node.stop()
        }
    }
}
