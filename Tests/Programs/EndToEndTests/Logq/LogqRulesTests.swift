import TestSupport
import Testing

extension EndToEnd {
    @Suite struct LogqRulesTests {
        private let folder = TemporaryFolder()
        private static let rules = "groups:\n- name: g\n  rules:\n  - {alert: A, expr: 'sum(count_over_time({a=\"b\"}[5m])) > 1'}\n"

        private func logq(_ arguments: [String], _ server: ServerProcess? = nil) throws -> (status: Int32?, out: String, err: String) {
            let (out, err) = (folder.path + "/out", folder.path + "/err")
            TemporaryFolder.remove(out)
            TemporaryFolder.remove(err)
            let child = try ChildProcess(
                Programs.logq, ["rules"] + arguments + (server.map { ["--addr", $0.url] } ?? []), output: out, error: err)
            guard case .status(let status) = child.wait() else { return (nil, child.output, child.error) }
            return (status, child.output, child.error)
        }

        @Test(.slow) func `the ready rules keep their tests`() throws {
            let rules = "\(Repository.root)/config/rules"
            let files = TemporaryFolder.entries(rules).sorted()
            let tests = files.filter { $0.hasSuffix(".test.yaml") }
            let plain = files.filter { !tests.contains($0) }
            #expect(tests.count == plain.count && !tests.isEmpty)
            let checked = try logq(["check", "--strict"] + plain.map { "\(rules)/\($0)" })
            #expect(checked.status == 0, "\(checked)")
            let tested = try logq(["test"] + tests.map { "\(rules)/\($0)" })
            #expect(tested.status == 0 && tested.out.contains("ok ") && !tested.out.contains("FAILED"), "\(tested)")
        }

        @Test func `mistakes and failing tests have their status`() throws {
            let file = folder.write("wrong.yaml", "groups:\n- name: g\n  rules:\n  - {alert: A, expr: up}\n")
            let wrong = try logq(["check", file])
            #expect(wrong.status == 2 && wrong.err.contains("(group \"g\", rule 1 \"A\", line 4)"), "\(wrong)")
            let useless = folder.write("useless.yaml", "groups:\n- name: g\n  rules:\n  - {alert: A, expr: '{a=\"b\"}', typo: 1}\n")
            let warned = try logq(["check", useless])
            #expect(warned.status == 0 && warned.err.contains("must be a metric query") && warned.err.contains("`typo`"), "\(warned)")
            #expect(try logq(["check", "--strict", useless]).status == 2)
            _ = folder.write("g.yaml", Self.rules)
            let test = folder.write("g.test.yaml", "rules: [g.yaml]\ntests: [{name: t, alerts: [{at: 1m, alert: A, firing: [{}]}]}]\n")
            let failed = try logq(["test", test])
            #expect(failed.status == 1 && failed.out.contains("FAILED") && failed.out.contains("no firing alert {}"), "\(failed)")
            #expect(try logq(["test", folder.path + "/none"]).status == 2)
        }

        @Test func `files and a server are made equal`() throws {
            let server = ServerProcess(in: folder)
            try server.start()
            defer { _ = server.terminate() }
            let one = folder.write("one.yaml", Self.rules)
            let two = folder.write("two.yaml", "namespace: other\n" + Self.rules)
            #expect(try logq(["list"], server).status == 1)
            #expect(try logq(["diff", one, two], server) == (1, "+ one/g\n+ other/g\n", ""))
            #expect(try logq(["load", one], server) == (0, "+ one/g\n", ""))
            #expect(try logq(["load", one], server) == (0, "", ""))
            #expect(try logq(["list"], server).out.contains("one        g"))
            #expect(try logq(["sync", two], server) == (0, "+ other/g\n- one/g\n", ""))
            #expect(try logq(["diff", two], server) == (0, "", ""))
            #expect(try logq(["delete", "other"], server).status == 0)
            #expect(try logq(["delete", "other"], server).status == 2)
        }
    }
}
