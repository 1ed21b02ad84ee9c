import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// The program itself, killed and packed.
@Suite struct ProcessTests {
    /// Beside this test.
    static let folder: String = {
        if let named = getenv("SIGYN_BINARIES") { return String(cString: named) }
        var buffer = [UInt8](repeating: 0, count: 4096)
        let count = buffer.withUnsafeMutableBytes { readlink("/proc/self/exe", $0.baseAddress!, $0.count) }
        let executable = String(decoding: buffer[..<max(0, count)], as: UTF8.self)
        // Swift Testing's own runner is started by some toolchains: the bundle is an argument then.
        let own = CommandLine.arguments.first { $0.hasSuffix(".xctest") } ?? executable
        return String(own[..<(own.lastIndex(of: "/") ?? own.startIndex)])
    }()
    static var logship: String { "\(folder)/logship" }

    static func start(
        _ config: String, _ folder: TemporaryFolder, _ number: Int, input: String = "/dev/null"
    ) throws -> ChildProcess {
        try ChildProcess(
            logship, ["run", "--config", folder.write("logship.yaml", config)], environment: ObjectTests.place, input: input,
            output: "\(folder.path)/out", error: "\(folder.path)/err\(number)")
    }

    /// What a server that counts equal entries once has; every text must be there once.
    private func isWhole(_ entries: [PushReceiver.Entry], _ count: Int) -> Bool {
        let different = Set(entries)
        return different.count == count && Set(different.map(\.text)).count == count
    }

    @Test(arguments: [1, 3])
    func `killed between the answer and its position, the agent sends the same entries`(after: Int) throws {
        let (folder, calls) = (TemporaryFolder(isolated: true), Counter())
        let isKilled = Monitor(false)
        defer { isKilled.change { $0 = true } }
        // The server has the lines; the answer comes when the agent is gone.
        let server = PushReceiver { number, _ in
            calls.add()
            if number == after - 1 { _ = isKilled.wait { $0 ? true : nil } }
            return PushReceiver.Answer(204)
        }
        let path = folder.write("a.log", FileSourceTests.lines(0..<50))
        let config = Configuration.text(server, state: "\(folder.path)/state", sources: "  - {type: file, paths: ['\(path)'], poll: 10ms}")
        let first = try Self.start(config, folder, 0)
        var next = 50
        for push in 1...after {
            try first.waitUntil { calls.value >= push }
            File.append(FileSourceTests.lines(next..<next + 10), to: path)
            next += 10
        }
        first.send(SIGKILL)
        _ = first.wait()
        isKilled.change { $0 = true }
        let second = try Self.start(config, folder, 1)
        try server.wait { isWhole($0, next) }
        second.send(SIGTERM)
        #expect(second.wait() == .status(0))
    }

    @Test func `SIGTERM delivers what was read, and the agent's own page tells of it before`() throws {
        let (folder, server, port) = (TemporaryFolder(isolated: true), PushReceiver(), Loopback.freePort())
        let path = folder.write("a.log", FileSourceTests.lines(0..<3))
        let config = Configuration.text(server, state: "\(folder.path)/state", sources: "  - {type: file, paths: ['\(path)'], poll: 10ms}")
            .replacing("age: 50ms", with: "age: 1h")
        let agent = try Self.start("server: {listen: '127.0.0.1:\(port)'}\n" + config, folder, 0)
        try agent.waitUntil {
            let page = (try? HTTPConnection(port: port).send("GET", "/metrics").text) ?? ""
            return page.contains("logship_read_lines_total{source=\"file\"} 3\n")
        }
        // A source may read its lines before the agent has finished starting.
        try eventually { try HTTPConnection(port: port).send("GET", "/ready").status == 200 }
        #expect(server.requests.isEmpty)
        agent.send(SIGTERM)
        #expect(agent.wait() == .status(0))
        #expect(server.stored.map(\.text) == FileSourceTests.texts(0..<3))
    }

    @Test func `syslog that is on disk outlives a kill`() throws {
        let folder = TemporaryFolder(isolated: true)
        // One server could accept a request of the killed agent after its outage.
        let unavailable = PushReceiver { _, _ in PushReceiver.Answer(503) }
        defer { withExtendedLifetime(unavailable) {} }
        let server = PushReceiver { _, _ in PushReceiver.Answer(204) }
        let port = Loopback.freePort()
        func config(_ receiver: PushReceiver) -> String {
            Configuration.text(
                receiver, state: "\(folder.path)/state", sources: "  - {type: syslog, tcp: '127.0.0.1:\(port)'}",
                target: "    buffer: {bytes: 1MiB}")
        }
        let first = try Self.start(config(unavailable), folder, 0)
        let texts = (0..<100).map { "message \($0)" }
        let messages = texts.map { "<13>1 2026-07-01T10:00:00Z h app - - - \($0)\n" }.joined()
        try first.waitUntil { SyslogSender.send(messages, port: port) }
        var seen: Set<PushReceiver.Entry> = []
        try first.waitUntil {
            seen = Set(BufferReader.entries("\(folder.path)/state/buffer-main"))
            return seen.count >= 100
        }
        first.send(SIGKILL)
        _ = first.wait()
        let second = try Self.start(config(server), folder, 1)
        try server.wait { $0.count >= 100 }
        second.send(SIGTERM)
        #expect(second.wait() == .status(0))
        #expect(server.stored.map(\.text) == texts)
        #expect(Set(server.stored) == seen)
    }

    @Test(.slow) func `packed for Lambda, it runs in a root with nothing but its package`() throws {
        let root = try BareRoot(for: "/bin/sh")
        let folder = TemporaryFolder(isolated: true)
        let packed = try ChildProcess(
            "\(Repository.root)/packaging/lambda-zip", [Self.logship, "\(folder.path)/l.zip"], output: "\(folder.path)/zip.out",
            error: "\(folder.path)/zip.err")
        #expect(packed.wait() == .status(0), "\(packed.error)")
        let unpack = """
            import os, sys, zipfile
            for entry in zipfile.ZipFile(sys.argv[1]).infolist():
                path = zipfile.ZipFile(sys.argv[1]).extract(entry, sys.argv[2])
                os.chmod(path, entry.external_attr >> 16 & 0o777)
            """
        let unpacked = try ChildProcess(
            "/usr/bin/env", ["python3", "-c", unpack, "\(folder.path)/l.zip", "\(root.folder.path)/var/task"],
            output: "\(folder.path)/u.out", error: "\(folder.path)/u.err")
        #expect(unpacked.wait() == .status(0), "\(unpacked.error)")
        // An event with two lines: they are stored before it is answered.
        let event =
            #"{"Records":[{"eventSource":"aws:kinesis","kinesis":{"sequenceNumber":"49","data":"b25lCnR3bwo=","approximateArrivalTimestamp":1782900000.5}}]}"#
        let server = PushReceiver()
        let api = CannedServer([(200, event), (202, "")], headers: ["Lambda-Runtime-Aws-Request-Id: r1"])
        let runtime = try root.start(
            ["/var/task/bootstrap"],
            [
                "AWS_REGION=us-east-1", "AWS_ACCESS_KEY_ID=k", "AWS_SECRET_ACCESS_KEY=s", "AWS_LAMBDA_RUNTIME_API=127.0.0.1:\(api.port)",
                "LAMBDA_TASK_ROOT=/var/task", "WRITE_ADDRESS=\(server.url)/loki/api/v1/push",
            ])
        // It ends when the API is gone.
        _ = runtime.wait()
        #expect(server.stored.map(\.text) == ["one", "two"], "\(runtime.error)")
        #expect(api.requests.count == 2, "\(runtime.error)")
        #expect(api.requests.last?.hasPrefix("POST /2018-06-01/runtime/invocation/r1/response ") == true)
        #expect(api.requests.last?.contains(#"{"batchItemFailures":[],"records":{"read":"#) == true)
    }

    @Test(.slow) func `packed with its libraries, it runs where nothing is installed`() throws {
        let folder = TemporaryFolder(isolated: true)
        let packed = try ChildProcess(
            "\(Repository.root)/packaging/bundle", [Self.folder, "\(folder.path)/logship", "logship"], output: "\(folder.path)/out",
            error: "\(folder.path)/err")
        #expect(packed.wait() == .status(0), "\(packed.error)")
        let root = try BareRoot(for: "\(folder.path)/logship/logship")
        rename("\(folder.path)/logship", "\(root.folder.path)/logship")
        root.folder.write("tmp/a.log", "one\ntwo\n")
        let server = PushReceiver()
        let agent = try root.start(["/logship/logship", "once", "--target", server.url, "/tmp/a.log"])
        #expect(agent.wait() == .status(0), "\(agent.error)")
        #expect(server.stored.map(\.text) == ["one", "two"])
    }
}
