import Glibc
import LogModel
import Testing

@testable import ObjectStores

/// In shared memory: temporary folders may lie on a file system whose files are never cut.
final class RemovedFilesTests: Sendable {
    private static let piece = RemovedFiles.pieceBytes
    private let content = [UInt8](repeating: 7, count: 2 * piece + 5)
    private let path = "/dev/shm/sigyn-test-\(UInt64.random(in: 0 ... .max))"

    init() throws { try SystemDisk().create(path).append(content) }

    deinit { for name in [path, path + "-other"] { unlink(name) } }

    /// Removes a file, and answers how large it was before each piece.
    private func sizes(removing path: String, bytesMax: Int = .max) throws -> [Int] {
        let seen = Monitor<(removed: RemovedFiles?, sizes: [Int])>((nil, []))
        let removed = RemovedFiles(bytesMax: bytesMax) {
            seen.withLock { seen in seen.sizes += seen.removed?.waiting.withLock { [lseek($0[0].descriptor, 0, SEEK_END)] } ?? [] }
        }
        seen.withLock { $0.removed = removed }
        defer { seen.withLock { $0.removed = nil } }
        try SystemDisk(removed: removed).remove(path)
        #expect(access(path, F_OK) != 0, "the name goes at once")
        _ = removed.waiting.wait { $0.isEmpty ? true : nil }
        return seen.withLock { $0.sizes }
    }

    @Test func `a file that nobody has goes piece by piece`() throws {
        // A program that another test is just starting has, for a moment, all that is open here.
        for _ in 0..<20 {
            if try sizes(removing: path) == [content.count, 2 * Self.piece, Self.piece] { return }
            try SystemDisk().create(path).append(content)
        }
        Issue.record("it is never cut")
    }

    @Test func `a backup's name for it keeps all of it`() throws {
        try #require(link(path, path + "-other") == 0)
        #expect(try sizes(removing: path) == [content.count])
        #expect(try SystemDisk().open(path + "-other").readAll() == content)
    }

    @Test func `whoever has it open reads all of it`() throws {
        let reader = try SystemDisk().open(path)
        #expect(try sizes(removing: path) == [content.count])
        #expect(try reader.readAll() == content)
    }

    @Test func `what a symbolic link leads to is left alone`() throws {
        try #require(symlink(path, path + "-other") == 0)
        #expect(try sizes(removing: path + "-other") == [])
        #expect(try SystemDisk().open(path).readAll() == content)
    }

    @Test func `beyond the bound it goes at once`() throws {
        #expect(try sizes(removing: path, bytesMax: content.count - 1) == [])
    }
}
