import LogModel
import TestSupport
import Testing

@testable import LogShipping

private let second = Timestamp.nanosecondsPerSecond
private let epoch = 1_000_000 * second

private struct MemoryFile: ObservedFile {
    var inode: UInt64
    var text: [UInt8]
    var isPacked = false
    var changed = epoch
    var born: Timestamp?

    var node: FileNode { FileNode(device: 1, inode: inode) }
    var size: Int64 { Int64(text.count) }
    var modified: Timestamp { changed }
    var head: [UInt8] { Array(text.prefix(FileIdentity.headBytesMax)) }
    var end: FileTail { FileTail(text.suffix(FileTail.bytesMax), end: size) }
    var gzipLength: UInt32? { isPacked ? UInt32(text.count) : nil }
    var identity: FileIdentity { FileIdentity(self) }

    func isShorter(than end: Int64) -> Bool { size < end }

    func holds(_ identity: FileIdentity, _ tail: FileTail?) -> Bool {
        guard let tail else { return identity.matches(head: head) }
        return identity.matches(head: head) && size >= tail.end
            && FileTail(text[..<Int(tail.end)].suffix(tail.count), end: tail.end) == tail
    }

    /// Its entry after it was read to its end.
    func entry(_ path: String) -> Positions.Entry {
        var marks = TimeMarks()
        marks.append(start: 0, end: size, time: epoch)
        return Positions.Entry(path: path, name: path, identity: identity, offset: size, marks: marks, seenAt: 0, tail: end)
    }
}

/// An open file that was read to its end.
private struct MemoryTail: FollowedFile {
    let path = "/app.log"
    let name = "/app.log"
    let root = "app.log"
    let identity: FileIdentity
    let readOffset: Int64
    let last: [UInt8]
    var text: [UInt8]
    var rotatedAt: Timestamp?
    let isClosed = false
    let isPacked = false

    init(_ text: [UInt8]) {
        self.text = text
        identity = MemoryFile(inode: 1, text: text).identity
        readOffset = Int64(text.count)
        last = Array(text.suffix(FileTail.bytesMax))
    }

    func bytes(_ count: Int, at offset: Int64) -> [UInt8] { Array(text.dropFirst(Int(offset)).prefix(count)) }
}

private struct MemoryFiles: ObservedFileSystem {
    var files: [String: MemoryFile]

    func file(at path: String) -> MemoryFile? { files[path] }

    func nearbyFile(namedAfter origin: String, near place: String, where isWanted: (String, MemoryFile) -> Bool) -> (String, MemoryFile)? {
        files.first { $0.key != place && Rotation.areRelated($0.key, origin) && isWanted($0.key, $0.value) }.map { ($0.key, $0.value) }
    }
}

/// The rotation decisions, driven without files, threads or a clock.
@Suite struct RotationDecisionTests {
    private let text = Array((0..<300).map { "line \($0)\n" }.joined().utf8)
    private let noneOpen: [MemoryTail] = []

    enum Fate: CaseIterable { case renamed, copiedAndTruncated, copiedShort, movedToOtherDisk, compressed, copiedAndKept, inodeReused }

    @Test(arguments: Fate.allCases) func `a file continues an entry only if rotation made it of that file`(fate: Fate) {
        var random = SeededRandom(seed: 1)
        for _ in 0..<50 {
            let lines = (0..<Int.random(in: 2...200, using: &random)).map { _ in Array("\(random.next())\n".utf8) }
            let original = MemoryFile(inode: 1, text: lines.flatMap { $0 })
            let entry = original.entry("/app.log")
            var rotated = MemoryFile(inode: 2, text: original.text + text.prefix(Int.random(in: 0...100, using: &random)))
            var current = MemoryFile(inode: 3, text: text)
            switch fate {
            case .renamed: rotated.inode = 1
            case .copiedAndTruncated: current.inode = 1
            case .copiedShort:
                current.inode = 1
                rotated.text = lines.prefix(Int.random(in: 1..<lines.count, using: &random)).flatMap { $0 }
            case .movedToOtherDisk: break
            case .compressed: rotated.isPacked = true
            case .copiedAndKept: current = original
            case .inodeReused: rotated = MemoryFile(inode: 1, text: text)
            }
            let path = rotated.isPacked ? "/app.log.1.gz" : "/app.log.1"
            let lineage = FileLineage(files: MemoryFiles(files: ["/app.log": current, path: rotated]))
            let isContinued = fate != .copiedAndKept && fate != .inodeReused
            #expect(lineage.past(of: rotated, at: path, KnownFiles([entry])) == (isContinued ? [entry] : []))
            #expect(lineage.past(of: current, at: "/app.log", KnownFiles([entry])) == (fate == .copiedAndKept ? [entry] : []))
            #expect((lineage.copy(of: entry)?.0 == path) == [.copiedAndTruncated, .movedToOtherDisk, .compressed].contains(fate))
        }
    }

    @Test(arguments: ["/app.log", "/other.log", "/sibling/app.log"])
    func `a new file with a reused inode and the same text continues nothing`(path: String) {
        let entry = MemoryFile(inode: 1, text: text, born: epoch).entry("/app.log")
        for (born, expected) in [(epoch + 1, []), (epoch, [entry]), (nil, [entry])] as [(Timestamp?, [Positions.Entry])] {
            let file = MemoryFile(inode: 1, text: text, born: born)
            #expect(FileLineage(files: MemoryFiles(files: [path: file])).past(of: file, at: path, KnownFiles([entry])) == expected)
        }
    }

    @Test func `a short file is not taken for the copy when a whole copy exists`() {
        let entry = MemoryFile(inode: 1, text: text).entry("/app.log")
        let short = MemoryFile(inode: 2, text: Array(text.prefix(100)))
        let lineage = FileLineage(files: MemoryFiles(files: ["/app.log.1": MemoryFile(inode: 3, text: text), "/app.log.2": short]))
        #expect(lineage.past(of: short, at: "/app.log.2", KnownFiles([entry])) == [])
    }

    @Test func `start_at and inherited positions apply only to plain files of the first scan`() {
        var policy = RotationPolicy(isFirstScan: true, start: .end, inherited: ["/a": 7, "/b": .max])
        func decide(_ path: String, isPacked: Bool = false) -> RotationPolicy.MatchedDecision {
            let file = MemoryFile(inode: 2, text: text, isPacked: isPacked)
            return policy.decide(matched: .init(file: file, path: path), open: noneOpen, now: epoch)
        }
        #expect(decide("/a") == .start(at: 7))
        #expect(decide("/b") == .start(at: Int64(text.count)))
        #expect(decide("/a", isPacked: true) == .start(at: 0))
        policy.isFirstScan = false
        #expect(decide("/a") == .start(at: 0))
    }

    @Test(arguments: [true, false]) func `a file that was read is resumed, unless it is compressed`(isPacked: Bool) {
        var policy = RotationPolicy(isFirstScan: false)
        let file = MemoryFile(inode: 2, text: text, isPacked: isPacked)
        let sighting = RotationPolicy.Sighting(file: file, path: "/a", past: [file.entry("/a")], isRead: true)
        #expect(policy.decide(matched: sighting, open: noneOpen, now: epoch) == (isPacked ? .finished : .resume))
    }

    @Test func `a file that looks like a copy is read after it has not grown for a second`() {
        var policy = RotationPolicy(isFirstScan: false)
        func decide(size: Int, after elapsed: Timestamp) -> RotationPolicy.MatchedDecision {
            let file = MemoryFile(inode: 2, text: Array(text.prefix(size)))
            return policy.decide(matched: .init(file: file, path: "/app.1.log"), open: [MemoryTail(text)], now: epoch + elapsed)
        }
        #expect(decide(size: 100, after: 0) == .wait)
        #expect(decide(size: .max, after: second) == .wait)
        #expect(decide(size: .max, after: 2 * second - 1) == .wait)
        #expect(policy.isWaiting)
        #expect(decide(size: .max, after: 2 * second) == .start(at: 0))
        #expect(!policy.isWaiting)
    }

    @Test func `a copy is undecided until its original is truncated, and polled for a minute`() {
        var policy = RotationPolicy(isFirstScan: false)
        var original = MemoryTail(text)
        func predecessorCount(after elapsed: Timestamp) -> Int? {
            policy.beginScan(unopened: [], now: epoch + elapsed)
            let copy = MemoryFile(inode: 2, text: text)
            return policy.predecessors(of: copy, rotatedFrom: "/app.log", open: [original], now: epoch + elapsed)?.count
        }
        #expect(predecessorCount(after: 59 * second) == nil)
        #expect(policy.isWaiting)
        #expect(predecessorCount(after: 60 * second) == nil)
        #expect(!policy.isWaiting)
        original.text = []
        #expect(predecessorCount(after: 61 * second) == 1)
    }

    @Test func `a compressed file is undecided for a second after its last change`() {
        var policy = RotationPolicy(isFirstScan: false)
        let file = MemoryFile(inode: 2, text: text, isPacked: true)
        let early = policy.predecessors(of: file, rotatedFrom: "/app.log", open: noneOpen, now: epoch + second - 1)
        let late = policy.predecessors(of: file, rotatedFrom: "/app.log", open: noneOpen, now: epoch + second)
        #expect(early == nil && late != nil)
    }

    @Test func `an unknown rotated file is read only after a gap in watching or a rotation`() {
        var watching = RotationPolicy(isFirstScan: false)
        for elapsed in -100...Int64(0) { watching.noteLook(at: epoch + elapsed * second) }
        func decide(_ policy: RotationPolicy, open: [UInt8]) -> RotationPolicy.RotatedDecision {
            let sighting = RotationPolicy.Sighting(file: MemoryFile(inode: 2, text: text), path: "/app.log.1")
            return policy.decide(rotated: sighting, from: "/app.log", open: [MemoryTail(open)], now: epoch + 3 * second)
        }
        #expect(decide(watching, open: text) == .skip)
        #expect(decide(watching, open: []) == .read)
        var blocked = watching
        blocked.noteLook(at: epoch + 3 * second)
        #expect(decide(blocked, open: text) == .read)
        watching.noteRotation(of: "/app.log", at: epoch - 61 * second)
        #expect(decide(watching, open: text) == .skip)
        watching.noteRotation(of: "/app.log", at: epoch - 60 * second)
        #expect(decide(watching, open: text) == .read)
    }

    @Test func `a known rotated file is read once, and a skipped one stays skipped`() {
        let file = MemoryFile(inode: 2, text: text)
        var entry = file.entry("/app.log")
        func decide(isRead: Bool) -> RotationPolicy.RotatedDecision {
            let sighting = RotationPolicy.Sighting(file: file, path: "/app.log.2", past: [entry], isRead: isRead)
            return RotationPolicy(isFirstScan: false).decide(rotated: sighting, from: "/app.log", open: noneOpen, now: epoch)
        }
        #expect(decide(isRead: false) == .read && decide(isRead: true) == .finished)
        entry.path = "/app.log.1"
        entry.marks = TimeMarks()
        #expect(decide(isRead: false) == .skip)
    }

    @Test func `an ambiguous name counts as rotated once such a rotation was seen`() {
        var schemes = RotationSchemes(includesHidden: false)
        let lookouts = [Lookout(folder: "/log", word: "app.log")]
        let state = RotationSchemes.FolderState(modified: epoch, lookouts: Set(lookouts))
        func origin(_ name: String, isExcluded: Bool = false) -> String? {
            schemes.origin(of: name, lookouts, isExcluded: { _ in isExcluded }, exists: { _ in true })
        }
        #expect(origin("app.log.3.gz") == "/log/app.log" && origin("app.log.3.gz", isExcluded: true) == nil && origin("app-2.log") == nil)
        schemes.noteExamined("/log", state, isDecided: true, now: epoch + 3 * second)
        #expect(schemes.isExamined("/log", state))
        schemes.learn("/log/app.log", wasRotatedTo: "/old/app-1.log", archive: "/old")
        #expect(origin("app-2.log") == "/log/app.log" && !schemes.isExamined("/log", state))
        #expect(schemes.archiveLookouts == [Lookout(folder: "/old", word: "app.log", name: "/log/app.log")])
    }
}
