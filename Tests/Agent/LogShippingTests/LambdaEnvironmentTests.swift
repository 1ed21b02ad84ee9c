import AWS
import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

/// The function, configured with lambda-promtail's variables.
@Suite struct LambdaEnvironmentTests {
    let server = PushReceiver()

    private func worker(_ variables: [String: String], url: String? = nil) throws -> LambdaWorker {
        let variables = variables.merging(["WRITE_ADDRESS": url ?? server.url]) { $1 }
        let environment = try LambdaEnvironment({ variables[$0] }, secret: { "secret of \($0.suffix(1))" })
        var place = AWSPlace()
        (place.region, place.s3Endpoint) = ("us-east-1", "http://127.0.0.1:1")
        return try LambdaWorker(try Configuration.read(environment.yaml), world: Listener().world, place: place)
    }

    private func kinesis(_ records: [[UInt8]]) -> [UInt8] {
        let records = records.enumerated().map { index, data in
            #"{"eventSource":"aws:kinesis","eventID":"shard:\#(index)","eventSourceARN":"arn:stream","#
                + #""kinesis":{"sequenceNumber":"\#(index)","approximateArrivalTimestamp":1782900000.5,"data":"\#(Base64.encoded(data))"}}"#
        }
        return Array(#"{"Records":[\#(records.joined(separator: ","))]}"#.utf8)
    }

    private func after(milliseconds: Int64) -> Int64 { WallClock.system.now() / 1_000_000 + milliseconds }

    @Test func `rules and stages see the internal labels, and the result accounts for every record`() throws {
        let worker = try worker([
            "USERNAME": "arn:u", "PASSWORD": "arn:p", "BEARER_TOKEN": "", "BATCH_SIZE": "", "TENANT_ID": "", "EXTRA_LABELS": "env,${prod}",
            "RELABEL_CONFIGS": #"[{"source_labels":["__aws_log_type"],"regex":"(?P<t>.+)","replacement":"${t}","target_label":"type"}]"#,
            "LOKI_STAGE_CONFIGS":
                #"[{"drop":{"expression":"noise"}},{"match":{"selector":"{__aws_kinesis_event_source_arn=\"arn:stream\"}","#
                + #""stages":[{"replace":{"expression":"card=(\\d+)","replace":"X"}}]}}]"#,
        ])
        let event = kinesis(["card=1", "card=2", "noise"].map { Array($0.utf8) } + [[0x1F, 0x8B, 8, 0]])
        let counts = #""records":{"read":4,"delivered":2,"dropped":{"drop_stage":1},"rejected":1,"pending":0}"#
        for _ in 0..<2 {
            #expect(
                try worker.handle(event, deadlineMilliseconds: LambdaWorker.distantDeadline)
                    == .done(#"{"batchItemFailures":[{"itemIdentifier":"3"}],\#(counts)}"#))
        }
        // Equal records stay two, and a retry adds none.
        #expect(server.stored.map(\.text) == Array(repeating: "card=X", count: 4) && Set(server.stored).count == 2)
        #expect(server.stored[0].labels == #"{__extra_env="${prod}", type="kinesis"}"#)
        #expect(server.requests[0].head.contains("Basic " + Base64.encoded(Array("secret of u:secret of p".utf8))))
    }

    @Test func `a mask covers the metadata of a record`() throws {
        let worker = try worker(["LOKI_STAGE_CONFIGS": #"[{"replace":{"expression":"/users/(\\w+)","replace":"X"}}]"#])
        let line = ObjectTests.alb.replacing("h:80/", with: "h:80/users/ann")
        _ = try worker.handle(kinesis([Array(line.utf8)]), deadlineMilliseconds: LambdaWorker.distantDeadline)
        #expect(server.stored.map { $0.metadata["path"] } == ["/users/X"] && !server.stored[0].text.contains("ann"))
    }

    @Test(arguments: [
        ["LOKI_STAGE_CONFIGS": #"[{"mask":{}}]"#], ["LOKI_STAGE_CONFIGS": "replace"], ["RELABEL_CONFIGS": #"[{"action":"hide"}]"#],
        ["EXTRA_LABELS": "odd"], ["PASSWORD": "alone"], ["LOGSHIP_FORMAT": "parquet"], ["LOGSHIP_LEGACY_CLOUDWATCH_LABELS": "true"],
    ])
    func `a variable that cannot be carried out stops the start`(variables: [String: String]) {
        #expect(throws: ConfigError.self) { try worker(variables) }
    }

    @Test func `a blocked invocation fails before its deadline, and the next one starts afresh`() throws {
        let opened = Counter()
        let server = PushReceiver(isDown: { opened.value == 0 })
        let worker = try worker(["LOGSHIP_FORMAT": "syslog"], url: server.url)
        var random = SeededRandom(seed: 1)
        // More than the target's memory holds.
        let large = (0..<48).map { _ -> [UInt8] in
            let words: [UInt64] = (0..<150_000 / 8).map { _ in random.next() }
            return Array(Base64.encoded(words.withUnsafeBytes { [UInt8]($0) }).utf8)
        }
        guard case .failed(let reason) = try worker.handle(kinesis(large), deadlineMilliseconds: after(milliseconds: 3000)) else {
            return #expect(Bool(false))
        }
        #expect(reason.contains("timeout") && reason.contains(#""delivered":0"#))
        opened.add()
        let answer = try worker.handle(kinesis([Array("<14>1 - h a - - - next".utf8)]), deadlineMilliseconds: LambdaWorker.distantDeadline)
        #expect(answer == .done(#"{"batchItemFailures":[],"records":{"read":1,"delivered":1,"dropped":{},"rejected":0,"pending":0}}"#))
        // The receiver may still be reading a request of the first invocation.
        #expect(server.stored.count { $0.text == "next" } == 1)
    }
}

extension ObjectTests {
    @Test func `secrets are read from Secrets Manager and SSM`() throws {
        for case (let name, let value?) in Self.place { setenv(name, value, 1) }
        let moto = try MotoServer.shared()
        try moto.call("secretsmanager", "secretsmanager.CreateSecret", #"{"Name":"push","SecretString":"one"}"#)
        try moto.call("ssm", "AmazonSSM.PutParameter", #"{"Name":"/push","Value":"two","Type":"SecureString"}"#)
        var surroundings = Surroundings.system
        surroundings.variable = { [endpoint = moto.endpoint] in $0 == "AWS_ENDPOINT_URL" ? endpoint : nil }
        func value(_ service: String, _ name: String) throws -> String {
            try SecretReader.value(of: "arn:aws:\(service):us-east-1:123456789012:\(name)", surroundings: surroundings)
        }
        #expect(try [value("secretsmanager", "secret:push"), value("ssm", "parameter/push")] == ["one", "two"])
        #expect(throws: AWSError.self) { try value("secretsmanager", "secret:absent") }
    }
}
