import Foundation
import TestSupport

/// What a server has when its dashboards are looked at.
enum DashboardLogs: CaseIterable {
    /// Logs of an hour that `sigyn demo` makes up.
    case demo
    /// The files of Fixtures/samples, shipped by logship with the times of their records, and the access logs of a busy site: it has more
    /// paths, clients, referrers and targets than a result may have series.
    case busySite

    /// Samples are older than a server takes by itself.
    var configuration: String { self != .demo ? "limits: {reject_old_samples: false}\n" : "" }
    var rangeSeconds: Int { self != .demo ? 4 * 3600 : 3600 }
    var stepSeconds: Int { rangeSeconds / 120 }
    /// Nanoseconds since 1970: the samples lie on 2026-07-01 between 10 and 12 o'clock.
    var end: Int64 { self != .demo ? 1_782_910_800_000_000_000 : nowNanoseconds() }

    /// Panels that have nothing to show, and why.
    var empty: Set<String> {
        // The demo has no logs of yesterday.
        self == .demo ? ["errors.json, Errors compared with the previous day"] : []
    }

    func fill(_ server: ServerProcess, _ folder: TemporaryFolder) throws {
        guard self != .demo else {
            return try run(Programs.sigyn, ["demo", "--addr", server.url, "--once", "--seed", "7", "--rate", "5"], server, folder)
        }
        let samples = "\(Repository.root)/Tests/Programs/EndToEndTests/Fixtures/samples"
        let records = TemporaryFolder.entries(samples).filter { $0.contains("2026-07-01-10") || $0.contains("elasticloadbalancing") }
        try run(Programs.logship, ["once", "--target", server.url] + records.map { "\(samples)/\($0)" }, server, folder)
        let files = records.filter { !$0.hasPrefix("E3") }.map { folder.write($0, busy(textOfFile("\(samples)/\($0)") ?? "")) }
        try run(Programs.logship, ["once", "--target", server.url] + files, server, folder)
        let traceback = textOfFile("\(samples)/python_traceback.log") ?? ""
        let yesterday = folder.write("yesterday.log", traceback.replacingOccurrences(of: "2026-07-01", with: "2026-06-30"))
        for (source, file) in [
            ("logfmt", "\(samples)/logfmt.log"), ("python", "\(samples)/python_traceback.log"), ("python", yesterday),
        ] {
            try run(Programs.logship, ["once", "--config", "\(samples)/logship.yaml", "--source", source, file], server, folder)
        }
    }

    /// Repeats the first record of a sample with other values.
    private func busy(_ sample: String) -> String {
        let lines = sample.split(separator: "\n")
        let record = lines.first { !$0.hasPrefix("#") } ?? ""
        let rows = (0..<1800).map { row in
            let (page, host) = (row % 3 == 0 ? row % 50 : row, "\(row % 200).\(row / 200)")
            return [
                ("10:00:0", "10:\(10 + row / 60 % 50):\(row / 10 % 6)"), ("203.0.113.10", "100.\(row % 250).\(host)"),
                ("10.0.1.10", "10.0.\(row % 4).\(row / 4 % 150)"), (":443/ ", ":443/item/\(page) "), ("/index.html", "/item/\(page)"),
                ("\t200\t-\t", "\t200\thttps://site\(row % 900).example/\t"), ("FRA56-P4", "FRA\(row % 600)-P4"),
                ("\tHit\t", row % 2 == 0 ? "\tMiss\t" : "\tHit\t"), (" 0.020 ", " 0.\(100 + row % 900) "),
            ].reduce(String(record)) { $0.replacingOccurrences(of: $1.0, with: $1.1) }
        }
        return (lines.filter { $0.hasPrefix("#") }.map(String.init) + rows).joined(separator: "\n") + "\n"
    }

    private func run(_ program: String, _ arguments: [String], _ server: ServerProcess, _ folder: TemporaryFolder) throws {
        let name = "\(folder.path)/run-\(TemporaryFolder.entries(folder.path).count)"
        let child = try ChildProcess(
            program, arguments, environment: ["SIGYN_URL": server.url], output: "\(name).out", error: "\(name).err")
        guard child.wait() == .status(0) else { throw ServerProcess.Failure(description: child.error) }
    }
}
