import Glibc
import Synchronization
import TestSupport

/// What can happen to the catalog of a server: its syncs fail although the bytes are written, it is lost, or an older one takes its place.
final class CatalogFaults: Sendable {
    /// While this file is there, syncs fail.
    private let flag: String
    private let older: String
    private let library: String
    private let copies = Atomic(0)

    /// - Parameter folder: where the library and what else it needs may lie.
    init(in folder: TemporaryFolder) throws {
        flag = folder.path + "/sync-fails"
        older = folder.path + "/older-catalog"
        library = folder.path + "/failing-sync.so"
        let source = Repository.root + "/Tests/Programs/EndToEndTests/Fixtures/failing-sync.c"
        try Self.run(["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"], log: folder.path + "/cc.log")
    }

    /// For the server's environment.
    var environment: [String: String?] { ["LD_PRELOAD": library, "FAILING_SYNC": flag] }

    func syncsFail(_ fail: Bool) {
        if fail { close(open(flag, O_CREAT | O_WRONLY, 0o644)) } else { unlink(flag) }
    }

    private static let files = ["catalog.sqlite", "catalog.sqlite-wal", "catalog.sqlite-shm"]

    /// Keeps a copy of the catalog, as an administrator might. The server must not run.
    func keep(of dataFolder: String) throws {
        try Self.copy(from: dataFolder, to: "\(older)-\(copies.add(1, ordering: .relaxed).oldValue)")
    }

    func lose(of dataFolder: String) { for file in Self.files { unlink("\(dataFolder)/\(file)") } }

    /// Puts one of the kept copies in the catalog's place, most often a recent one. Returns false if there is none.
    func restore(to dataFolder: String, using random: inout SeededRandom) throws -> Bool {
        let all = 0..<copies.load(ordering: .relaxed)
        let candidates = random.oneIn(3) ? all : all.suffix(2)
        guard let number = candidates.randomElement(using: &random) else { return false }
        try Self.copy(from: "\(older)-\(number)", to: dataFolder)
        return true
    }

    private static func copy(from: String, to: String) throws {
        let script = #"mkdir -p "$2" && rm -f "$2"/catalog.sqlite* && cp "$1"/catalog.sqlite* "$2""#
        try run(["sh", "-c", script, "sh", from, to], log: to + ".log")
    }

    private static func run(_ command: [String], log: String) throws {
        let process = try ChildProcess("/usr/bin/env", command, output: log, error: log)
        guard process.wait() == .status(0) else {
            throw ServerProcess.Failure(description: "\(command[0]) failed: \(textOfFile(log) ?? "")")
        }
    }
}
