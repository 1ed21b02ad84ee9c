import TestSupport
import Testing

/// The commands besides `run` and `lambda`, as processes.
@Suite struct CommandTests {
    let folder = TemporaryFolder(isolated: true)

    private func run(_ program: String, _ arguments: [String], input: String = "/dev/null") throws -> ChildProcess {
        let name = "\(folder.path)/run-\(TemporaryFolder.entries(folder.path).count)"
        let child = try ChildProcess(program, arguments, input: input, output: name + ".out", error: name + ".err")
        #expect(child.wait() != nil)
        return child
    }

    private func config(_ server: PushReceiver) -> String {
        folder.write(
            "logship.yaml",
            """
            state_dir: \(folder.path)/state
            targets: [{url: \(server.url), buffer: {bytes: 1MiB}}]
            sources:
              - type: stdin
                name: app
                labels: {job: app}
                stages: [{logfmt: {mapping: {level: }}}, {labels: {level: }}]
            """)
    }

    @Test func `check says what a configuration means, or what is wrong with it`() throws {
        let fine = try run(ProcessTests.logship, ["check", "--config", config(PushReceiver())])
        #expect(fine.poll() == .status(0))
        #expect(
            fine.output.contains("source app: stdin as raw with detection; labels {job=\"app\"}; 2 stages")
                && fine.output.contains("is valid"))
        let wrong = try run(
            ProcessTests.logship, ["check", "--config", folder.write("wrong.yaml", "targets: [{url: http://h}]\ntypo: 1\n")])
        #expect(wrong.poll() != .status(0))
        #expect(wrong.error.contains("wrong.yaml") && wrong.error.contains("typo is an unknown key"), "\(wrong.error)")
    }

    @Test func `test and a dry run show records, send nothing and leave nothing`() throws {
        let server = PushReceiver()
        let config = config(server)
        let lines = folder.write("in", "level=warn text\n")
        let shown = try run(ProcessTests.logship, ["test", "--config", config, "--source", "app"], input: lines)
        #expect(shown.output.contains("level=warn text\n") && shown.output.contains(#"{job="app", level="warn"}"#), "\(shown.output)")
        let dry = try run(ProcessTests.logship, ["run", "--config", config, "--dry-run"], input: lines)
        #expect(dry.poll() == .status(0))
        #expect(dry.output.contains(#""labels":{"job":"app","level":"warn"},"line":"level=warn text""#), "\(dry.output)")
        #expect(server.requests.isEmpty && !TemporaryFolder.entries(folder.path).contains("state"))
    }

    @Test(.needs(.commands))
    func `once ships files to their end, with a bar on a terminal`() throws {
        let server = PushReceiver()
        let file = folder.write("a.log", FileSourceTests.lines(0..<20_000))
        let terminal = "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))"
        let once = try run(
            "/usr/bin/env", ["python3", "-c", terminal, ProcessTests.logship, "once", "--target", server.url, "--label", "job=old", file])
        #expect(once.poll() == .status(0), "\(once.output)")
        #expect(once.output.contains("] 100 %  \(file)"), "\(once.output)")
        #expect(server.stored.map(\.text) == FileSourceTests.texts(0..<20_000))
        #expect(Set(server.stored.map(\.labels)) == [#"{job="old"}"#])
    }
}
