import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// Rules with a real Alertmanager and a real Prometheus.
    @Suite struct RulerTests {
        private static let rules = """
            name: orders
            interval: 1s
            rules:
            - alert: OrderErrors
              expr: sum by (shop) (count_over_time({app="orders"} |= "error" [8s])) > 0
              annotations: {summary: '{{ $labels.shop }}'}
            - record: orders:steady
              expr: vector(1)
            """

        private func start(_ folder: TemporaryFolder, _ receivers: AlertingServers) -> ServerProcess {
            ServerProcess(
                in: folder,
                configuration: """
                    ruler:
                      alertmanager_url: ["http://127.0.0.1:\(receivers.alertmanagerPort)"]
                      remote_write_url: "http://127.0.0.1:\(receivers.prometheusPort)/api/v1/write"
                      resend_delay: 2s
                      batch_send_deadline: 200ms
                    """)
        }

        private func push(_ server: ServerProcess) throws {
            let answer = try server.push(
                "{\"streams\":[{\"stream\":{\"app\":\"orders\",\"shop\":\"north\"},\"values\":[[\"\(nowNanoseconds())\",\"error\"]]}]}")
            #expect(answer.status == 204)
        }

        @Test(.needs(.clients))
        func `an alert fires, repeats and is resolved, and a series has no hole after kill -9`() throws {
            let folder = TemporaryFolder()
            let receivers = try AlertingServers(folder)
            let server = start(folder, receivers)
            try server.start()
            defer { _ = server.terminate() }
            let set = try server.send("POST", "/loki/api/v1/rules/shop", headers: ["Content-Type": "application/yaml"], body: Self.rules)
            #expect(set.status == 202, "\(set.text)")

            func logs() -> String { "\(receivers.log)\n\(server.log)" }
            // There is always a new error, however long the machine takes to see it.
            func alerts() throws -> String {
                try push(server)
                return receivers.alerts
            }
            var first = ""
            try eventually(context: logs()) {
                first = try alerts()
                return first.contains("OrderErrors")
            }
            #expect(first.contains("\"summary\":\"north\"") && first.contains("\"shop\":\"north\""))
            try eventually(context: logs()) {
                let now = try alerts()
                return now != first && now.contains("OrderErrors")
            }
            try eventually(context: "it is not resolved") { !receivers.alerts.contains("OrderErrors") }

            try eventually(context: logs()) { receivers.times("orders:steady").count > 3 }
            try server.killNow()
            // As long as an outage of the test may be: a minute where there is time.
            try waitForClock(seconds: getenv("SIGYN_TEST_LONG") == nil ? 6 : 60)
            let down = Int(nowNanoseconds() / 1_000_000)
            try server.start()
            try eventually(context: logs()) { (receivers.times("orders:steady").last ?? 0) > down + 3000 }
            let times = receivers.times("orders:steady")
            let gaps = Set(zip(times, times.dropFirst()).map { $1 - $0 })
            #expect(gaps == [1000], "\(times)")
        }

        @Test(.slow)
        func `recorded series wait for a receiver that is away, also over a restart`() throws {
            let folder = TemporaryFolder()
            let port = Loopback.freePort()
            let server = ServerProcess(
                in: folder, configuration: "ruler: {remote_write_url: 'http://127.0.0.1:\(port)/api/v1/write', batch_send_deadline: 200ms}")
            try server.start()
            defer { _ = server.terminate() }
            _ = try server.send("POST", "/loki/api/v1/rules/shop", headers: ["Content-Type": "application/yaml"], body: Self.rules)
            let waiting = { TemporaryFolder.entries(server.dataFolder + "/ruler/main").count }
            try server.waitUntil { waiting() > 3 }
            let before = waiting()
            try server.stop()
            try server.start()
            #expect(waiting() >= before)
        }
    }
}
