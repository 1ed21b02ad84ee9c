import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// Whatever rotation does with a file, while the agent runs or not: each line comes once.
@Suite struct RotationTests {
    let folder = TemporaryFolder(isolated: true)
    let server = PushReceiver()
    var log: String { "\(folder.path)/app.log" }

    /// Reads `app.log` alone: nothing says where it goes.
    private func config(_ paths: String = "app.log") -> String {
        FileSourceTests.config(server, folder).replacing("\(folder.path)/*.log*", with: "\(folder.path)/\(paths)")
    }

    enum Way: String, CaseIterable {
        case number, date, dateBeforeEnding, otherFolder, copied, packed, movedAndPacked
    }

    /// What a program writes last, then the rotation, then what it writes to the new file.
    private func rotate(_ way: Way, last: String, new: String) throws {
        mkdir("\(folder.path)/old", 0o700)
        File.append(last, to: log)
        switch way {
        case .number: rename(log, "\(log).1")
        case .date: rename(log, "\(log)-20260701")
        case .dateBeforeEnding: rename(log, "\(folder.path)/app-20260701.log")
        case .otherFolder: rename(log, "\(folder.path)/old/app.log.1")
        case .copied: File.copy(log, "\(log).1")
        case .packed, .movedAndPacked:
            let path = way == .packed ? "\(log).1" : "\(folder.path)/old/app-20260701.log"
            rename(log, path)
            let gzip = try ChildProcess("/bin/gzip", [path], output: "/dev/null", error: "/dev/null")
            #expect(gzip.wait() == .status(0))
        }
        if way == .copied { File.truncate(log) }
        File.append(new, to: log)
    }

    @Test(arguments: Way.allCases, [true, false])
    func `a rotated file is read to its end, and the new one from its start`(way: Way, isRunning: Bool) throws {
        folder.write("app.log", FileSourceTests.lines(0..<20))
        var run = try RunningAgent(config())
        try server.wait { $0.count == 20 }
        if !isRunning { run.stop() }
        try rotate(way, last: FileSourceTests.lines(20..<25), new: FileSourceTests.lines(25..<30))
        if !isRunning { run = try RunningAgent(config()) }
        try server.wait { $0.count >= 30 }
        run.stop()
        // Once more: nothing of it is new.
        run = try RunningAgent(config())
        File.append(FileSourceTests.lines(30..<31), to: log)
        try server.wait { $0.count >= 31 }
        run.stop()
        #expect(server.stored.map(\.text).sorted() == FileSourceTests.texts(0..<31).sorted())
        #expect(Set(server.stored.map(\.labels)) == [#"{filename="\#(log)"}"#])
    }

    @Test(arguments: [true, false])
    func `behind a link, as Kubernetes makes them, the file is renamed where it is`(isRunning: Bool) throws {
        mkdir("\(folder.path)/pods", 0o700)
        let real = folder.write("pods/0.log", "one\n")
        symlink(real, log)
        var run = try RunningAgent(config())
        try server.wait { $0.count == 1 }
        if !isRunning { run.stop() }
        File.append("two\n", to: real)
        rename(real, "\(real).20260701-100000")
        // The link leads nowhere for a while.
        if isRunning { try server.wait { $0.count == 2 } }
        folder.write("pods/0.log", "three\n")
        if !isRunning { run = try RunningAgent(config()) }
        try server.wait { $0.count >= 3 }
        run.stop()
        #expect(server.stored.map(\.text).sorted() == ["one", "three", "two"])
    }

    @Test func `files whose text is alike are different files`() throws {
        let head = String(repeating: "=", count: 1500) + "\n"
        folder.write("run.1.log", head + "done\n")
        folder.write("run.2.log", head + "done\n")
        folder.write("run.3.log", head + "failed\n")
        let run = try RunningAgent(config("*.log"))
        try server.wait { $0.count == 6 }
        // One that comes later, too.
        folder.write("run.4.log", head + "done\n")
        try server.wait { $0.count == 8 }
        run.stop()
        #expect(server.stored.count { $0.text == "done" } == 3 && server.stored.count { $0.text == "failed" } == 1)
    }

    @Test func `a file that is written anew with the same text is read again`() throws {
        folder.write("app.log", "started\ndone\n")
        let run = try RunningAgent(config())
        try server.wait { $0.count == 2 }
        unlink(log)
        folder.write("app.log", "started\ndone\n")
        try server.wait { $0.count == 4 }
        run.stop()
        #expect(server.stored.map(\.text) == ["started", "done", "started", "done"])
    }

    @Test(arguments: [false, true])
    func `a program that goes on at its old place leaves a hole, which is no text`(seesEmptyFile: Bool) throws {
        let writer = open(log, O_WRONLY | O_CREAT, 0o600)
        defer { close(writer) }
        func write(_ text: String) { #expect(Glibc.write(writer, text, text.utf8.count) == text.utf8.count) }
        write(FileSourceTests.lines(0..<300))
        let run = try RunningAgent(config())
        try server.wait { $0.count == 300 }
        File.truncate(log)
        if seesEmptyFile { try run.waitUntilSettled() }
        write("first after\n")
        try server.wait { $0.count == 301 }
        write("second after\n")
        try server.wait { $0.count == 302 }
        try run.waitUntilSettled()
        run.stop()
        #expect(server.stored.suffix(2).map(\.text) == ["first after", "second after"] && server.stored.count == 302)
    }

    @Test(arguments: [("gzip", "gz"), ("zstd", "zst"), ("xz", "xz"), ("bzip2", "bz2")])
    func `a packed file is read, and known as the copy of what was read`(packing: String, ending: String) throws {
        folder.write("app.log", PackedText.text)
        let first = try RunningAgent(config("*.log*"))
        try server.wait { $0.count == 2 }
        first.stop()
        let bytes = try #require(PackedText.bytes[packing])
        File.write(bytes, "\(log).1.\(ending)")
        File.write(bytes, "\(folder.path)/other.log")
        // Only now: a file with its inode and its text would be taken for it.
        unlink(log)
        let second = try RunningAgent(config("*.log*"))
        try server.wait { $0.count == 4 }
        try second.waitUntilSettled()
        second.stop()
        #expect(server.stored.suffix(2).map(\.text) == ["first line", "second line"])
        #expect(server.stored.count == 4 && server.stored.suffix(2).allSatisfy { $0.labels.contains("other.log") })
    }

    @Test func `a file that replaces a deleted one is read, although it has its text and perhaps its inode`() throws {
        folder.write("app.log", "started\n")
        let first = try RunningAgent(config("*.log"))
        try server.wait { $0.count == 1 }
        first.stop()
        unlink(log)
        folder.write("other.log", "started\n")
        let second = try RunningAgent(config("*.log"))
        try server.wait { $0.count == 2 }
        second.stop()
        #expect(server.stored.last?.labels.contains("other.log") == true)
    }

    @Test func `what a file is, its first bytes say, though it was found empty`() throws {
        for name in ["8.log", "16.log", "packed.log"] { folder.write(name, "") }
        let run = try RunningAgent(config("*.log"))
        try server.wait { _ in run.metrics.value("logship_open_files", [("source", "file")]) == 3 }
        File.write([0xEF, 0xBB, 0xBF] + Array("eight\r\n".utf8), "\(folder.path)/8.log")
        File.write([0xFF, 0xFE] + "wide\r\n".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }, "\(folder.path)/16.log")
        folder.write("text", "packed\n")
        let gzip = try ChildProcess("/bin/gzip", ["\(folder.path)/text"], output: "/dev/null", error: "/dev/null")
        #expect(gzip.wait() == .status(0))
        File.copy("\(folder.path)/text.gz", "\(folder.path)/packed.log")
        try server.wait { $0.count == 3 }
        run.stop()
        #expect(Set(server.stored.map(\.text)) == ["eight", "wide", "packed"])
    }

    @Test func `parts that no end follows are sent, when the file is gone, too`() throws {
        folder.write("app.log", "2026-07-01T10:00:00.1Z stdout F starting\n2026-07-01T10:00:00.2Z stdout P out of memory\n")
        let run = try RunningAgent(config().replacing("poll: 10ms", with: "poll: 10ms\n    format: cri"))
        try server.wait { $0.count == 2 }
        File.append("2026-07-01T10:00:01Z stdout P first half, \n", to: log)
        unlink(log)
        folder.write("app.log", "2026-07-01T10:00:01.1Z stdout F second half\n")
        try server.wait { $0.count == 4 }
        run.stop()
        #expect(Set(server.stored.map(\.text)) == ["starting", "out of memory", "first half, ", "second half"])
    }

    @Test func `a file that cannot be opened is told once and counted`() {
        let listener = Listener()
        let metrics = Metrics()
        let files = FileAccess(source: "file", world: listener.world, metrics: metrics)
        for _ in 0..<3 { files.report("/x", "cannot be opened: Permission denied") }
        #expect(listener.said == ["source file: /x: cannot be opened: Permission denied"])
        #expect(metrics.value("logship_file_failures_total", [("source", "file")]) == 1)
    }

    @Test(arguments: [
        ("app.log", "app.log"), ("app.log.1", "app.log"), ("app.log.12.gz", "app.log"), ("app.log-20260701", "app.log"),
        ("app-20260701.log", "app.log"), ("app.log-20260701.gz", "app.log"), ("app.1.log", "app.log"), ("0.log.20260701-100000", "0.log"),
        ("web-1.log", "web-1.log"), ("app_2026-07-01.log", "app.log"), ("other.log", "other.log"), ("messages", "messages"),
        ("messages-20260701", "messages"),
    ])
    func `a name before it was rotated`(name: String, root: String) { #expect(Rotation.root(name) == root) }

    @Test(arguments: [
        ("app.log.2.gz", ["app.log.2", "app.log"]), ("app-20260701.log.1", ["app-20260701.log", "app.log"]), ("syslog.1", ["syslog"]),
        ("web-1-2026-07-01T10-00-05.123.log.gz", ["web-1-2026-07-01T10-00-05.123.log", "web-1.log"]),
        ("app.2026-07-01.1.log", ["app.log"]), ("app.log.bak", []), ("app.1.log", []), ("app.log", []), ("web-1.log", []),
    ])
    func `only rotation makes these names of others`(name: String, earlier: [String]) {
        #expect(Rotation.earlierNames(of: name).filter(\.isCertain).map(\.name) == earlier)
    }

    @Test(arguments: [
        (["a/**"], ["a/b/c/deep.log", "a/b/mid.txt", "a/top.log"]), (["a/**/*.log"], ["a/b/c/deep.log", "a/top.log"]),
        (["a/{top,b/mid}.{log,txt}"], ["a/top.log", "a/b/mid.txt"]), (["a/*.log", "a/top.log"], ["a/top.log"]), (["a/[xy]op.log"], []),
        (["a/{b,none}/**/*.log"], ["a/b/c/deep.log"]), (["none/*.log"], []),
    ])
    func `patterns of names`(patterns: [String], paths: [String]) {
        for place in ["a", "a/b", "a/b/c"] { mkdir("\(folder.path)/\(place)", 0o700) }
        for name in ["a/top.log", "a/b/mid.txt", "a/b/c/deep.log", "a/.hidden"] { folder.write(name, "x") }
        let found = Glob.expand(patterns.map { "\(folder.path)/\($0)" }, except: [])
        #expect(found.paths.map { String($0.dropFirst(folder.path.count + 1)) }.sorted() == paths.sorted())
        // Where a further one may come, somebody has to look.
        #expect(!found.folders.isEmpty)
        #expect(Glob.expand(patterns.map { "\(folder.path)/\($0)" }, except: ["*.{log,txt}"]).paths == [])
    }
}
