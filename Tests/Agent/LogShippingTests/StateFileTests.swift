import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// What the first release wrote below `state_dir` is read, and written the same way.
@Suite struct StateFileTests {
    private static let positions =
        #"{"version":1,"files":[{"path":"/var/log/apps/a.log","name":"/var/log/apps/a.log","device":"65024","inode":"16228488","#
        + #""head_bytes":1024,"head_crc32c":855953416,"offset":4090,"seen":1797570000,"marks":[[0,4090,1797572231441878627]],"cuts":[]}]}"#

    private static let rewritten = positions.replacing(#""files""#, with: #""defaults":2,"files""#)

    private static let objects =
        #"{"version":1,"starts_at":1795690800000000000,"objects":["#
        + #"["a/1.gz","\"0f343b0931126a20f133d67c2b018a3b\"",1795692910000000000],["b.log","\"x-2\"",1795692911000000000]]}"#

    @Test func `positions of version 1`() throws {
        let read = try Positions(Array(Self.positions.utf8), path: "file.positions.json")
        let entry = try #require(read.entries.first)
        #expect(read.entries.count == 1 && entry.path == "/var/log/apps/a.log" && entry.offset == 4090 && entry.seenAt == 1_797_570_000)
        #expect(entry.identity.inode == 16_228_488 && entry.identity.headCount == 1024 && entry.identity.headChecksum == 855_953_416)
        #expect(entry.marks.marks == [TimeMarks.Mark(start: 0, end: 4090, time: 1_797_572_231_441_878_627)])
        #expect(String(decoding: read.bytes, as: UTF8.self) == Self.rewritten)
    }

    @Test(arguments: [
        (#""head_bytes":1024"#, #""head_bytes":-1"#), (#""offset":4090"#, #""offset":-1"#),
        (#""seen":1797570000"#, #""seen":-9223372036854775808"#), ("[[0,4090,", "[[-9223372036854775808,4090,"),
        (#""cuts":[]"#, #""cuts":[],"tail":[4090,-1,7]"#), (#""cuts":[]"#, #""cuts":[],"place":[-1,5]"#),
    ])
    func `positions with impossible numbers are rejected`(valid: String, invalid: String) {
        let text = Self.positions.replacing(valid, with: invalid)
        #expect(throws: ConfigError.self) { try Positions(Array(text.utf8), path: "p") }
    }

    @Test func `what later releases add is read, and the first one steps over it`() throws {
        var positions = try Positions(Array(Self.positions.utf8), path: "p")
        positions.entries[0].tail = FileTail(end: 4090, count: 64, checksum: 7)
        positions.entries[0].place = LinePlaces.Place(start: 4000, time: 5)
        positions.entries[0].packedBytes = 9
        #expect(try Positions(positions.bytes, path: "p") == positions)
        #expect(String(decoding: positions.bytes, as: UTF8.self).hasPrefix(Self.rewritten.dropLast(3)))
    }

    /// `{app="a"} one`, in the buffer of the first release.
    private static let batch =
        "4c534231bf3dae9f010000000000000003000000000000001c6c0a1a0a097b6170703d2261227d120d0a0608a0ca93d20612"
        + "036f6e65"

    @Test func `a batch that the first release left is sent`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let digits = Array(Self.batch)
        let bytes = stride(from: 0, to: digits.count, by: 2).compactMap { UInt8(String(digits[$0...$0 + 1]), radix: 16) }
        File.write(bytes, "\(folder.path)/00000000000000000007.batch")
        var options = TargetOptions(name: "t", url: server.url)
        options.bufferFolder = folder.path
        let target = try Target(options, world: Listener().world, metrics: Metrics())
        OwnThread.start { target.run() }
        target.stop(by: .max)
        _ = target.finish()
        #expect(
            server.stored == [
                PushReceiver.Entry(labels: #"{app="a"}"#, time: 1_782_900_000_000_000_000, line: Array("one".utf8), metadata: [:])
            ])
        #expect(TemporaryFolder.entries(folder.path) == [])
    }

    @Test func `files of the first release go on without a gap`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        mkdir("\(folder.path)/state", 0o700)
        let path = folder.write("a.log", "one\ntwo\nthree\n")
        var info = stat()
        stat(path, &info)
        // As it was written when `one` was stored, and `two` under way.
        folder.write(
            "state/file.positions.json",
            #"{"version":1,"files":[{"path":"\#(path)","name":"\#(path)","device":"\#(info.st_dev)","inode":"\#(info.st_ino)","#
                + #""head_bytes":8,"head_crc32c":\#(CRC32C.checksum(Array("one\ntwo\n".utf8))),"offset":4,"seen":\#(WallClock.system.now() / 1_000_000_000),"#
                + #""marks":[[0,8,1797572231441878627]],"cuts":[]}]}"#)
        let run = try RunningAgent(FileSourceTests.config(server, folder))
        try server.wait { $0.count == 2 }
        run.stop()
        #expect(server.stored.map(\.text) == ["two", "three"])
        #expect(server.stored.first?.time == 1_797_572_231_441_878_631)
    }

    @Test func `objects of version 1`() throws {
        let read = try BucketCheckpoint(Array(Self.objects.utf8), path: "s3.objects.json")
        #expect(read.startsAt == 1_795_690_800_000_000_000)
        #expect(read.has("a/1.gz", #""0f343b0931126a20f133d67c2b018a3b""#) && read.has("b.log", #""x-2""#))
        #expect(!read.has("b.log", #""x-3""#) && !read.has("c.log", #""x-2""#))
        #expect(read.unreadFrom == 1_795_692_910_000_000_000)
        #expect(try BucketCheckpoint(read.bytes, path: "s3.objects.json") == read)
    }
}

extension Positions {
    var bytes: [UInt8] { Self.bytes(entries.map(\.bytes), horizon: horizon) }
}
