import LogModel

/// Decides whether, when and from where a file is read. It does no I/O and has no clock.
///
/// A rotated file that no glob names and that has no entry is unread. It is shipped only if it appeared during a gap in watching, or with
/// a rotation of the path that it is named after.
struct RotationPolicy {
    /// A file that is not open.
    struct Sighting {
        var file: any ObservedFile
        var path: String
        /// The entries that it continues, from ``FileLineage``.
        var past: [Positions.Entry] = []
        /// Whether all of it is stored or in flight, according to those.
        var isRead = false
    }

    enum MatchedDecision: Equatable {
        /// It may become the copy of an open file.
        case wait
        /// It has nothing to read until it changes.
        case finished
        case resume
        case start(at: Int64)
    }

    enum RotatedDecision {
        /// It is recorded as not shipped.
        case skip
        case finished
        /// From its entries, or without any from the beginning.
        case read
    }

    /// A new file whose text is so far that of an open one: a copy made by `copytruncate`, or a file of its own.
    private struct Suspect {
        var size: Int64
        var quietSince: Timestamp
    }

    /// A copy is made and its original truncated without a pause; a file that only looks like a copy is read after this time.
    private static let suspicionNanoseconds = Timestamp.nanosecondsPerSecond
    /// The maximum duration of a rotation, with compression.
    private static let rotationNanoseconds = 60 * Timestamp.nanosecondsPerSecond
    private static let rotationMemoryNanoseconds = 10 * rotationNanoseconds
    /// A longer pause between two looks is a gap in watching.
    private static let gapNanoseconds = 2 * Timestamp.nanosecondsPerSecond
    private static let copyEndsMax = 1000

    /// True until the files that existed at the very first start have been seen.
    var isFirstScan: Bool
    var startedAt: Timestamp = 0
    private let start: FileOptions.Start
    /// Another agent's positions, by path.
    private let inherited: [String: Int64]
    private var suspects: [FileNode: Suspect] = [:]
    private var hasUndecidedFile = false
    private var lookedAt: Timestamp = 0
    private var gapEndedAt: Timestamp = 0
    private var rotationSeenAt: [String: Timestamp] = [:]
    /// The last bytes of files that begin like an open one, and their change time then.
    private var copyEnds: [FileNode: (changed: Timestamp, end: FileTail)] = [:]

    init(isFirstScan: Bool, start: FileOptions.Start = .beginning, inherited: [String: Int64] = [:]) {
        self.isFirstScan = isFirstScan
        self.start = start
        self.inherited = inherited
    }

    /// Whether a decision is outstanding, so that scans must continue although no name changes.
    var isWaiting: Bool { isFirstScan || hasUndecidedFile || !suspects.isEmpty }

    // MARK: Observations

    mutating func noteLook(at now: Timestamp) {
        if now - lookedAt > Self.gapNanoseconds { gapEndedAt = now }
        lookedAt = now
    }

    /// Whether a gap in watching lasts, or has just ended.
    func hasJustPaused(at now: Timestamp) -> Bool { now - lookedAt > Self.gapNanoseconds || lookedAt == gapEndedAt }

    /// A followed path was renamed or truncated, or its first bytes were read.
    mutating func noteRotation(of name: String, at time: Timestamp) { rotationSeenAt[name] = time }

    /// - Parameter unopened: the files that globs match and that are not open.
    mutating func beginScan(unopened: Set<FileNode>, now: Timestamp) {
        hasUndecidedFile = false
        suspects = suspects.filter { unopened.contains($0.key) }
        rotationSeenAt = rotationSeenAt.filter { now - $0.value < Self.rotationMemoryNanoseconds }
        if copyEnds.count > Self.copyEndsMax { copyEnds = [:] }
    }

    // MARK: Files that globs match

    mutating func decide(matched sighting: Sighting, open: [some FollowedFile], now: Timestamp) -> MatchedDecision {
        let file = sighting.file
        if file.isPacked && sighting.isRead { return .finished }
        if sighting.past.isEmpty && isSuspect(file, at: sighting.path, open: open, now: now) { return .wait }
        suspects[file.node] = nil
        guard sighting.past.isEmpty else { return .resume }
        guard isFirstScan, !file.isPacked else { return .start(at: 0) }
        if let offset = inherited[sighting.path], offset <= file.size { return .start(at: offset) }
        return .start(at: start == .end ? file.size : 0)
    }

    private mutating func isSuspect(_ file: any ObservedFile, at path: String, open: [some FollowedFile], now: Timestamp) -> Bool {
        if isFirstScan { return false }
        let root = Rotation.root(Rotation.name(path))
        guard let original = open.first(where: { $0.root == root && Self.mayBecomeCopy(file, at: path, of: $0) }) else { return false }
        var suspect = suspects[file.node] ?? Suspect(size: file.size, quietSince: now)
        // A compressed file is recognized as soon as its original is closed.
        if suspect.size != file.size || file.isPacked && original.rotatedAt != nil { suspect = Suspect(size: file.size, quietSince: now) }
        suspects[file.node] = suspect
        return now - suspect.quietSince < Self.suspicionNanoseconds
    }

    /// A copy has another name than the original, which stays in place until it is truncated, or removed once the copy is compressed.
    private static func mayBecomeCopy(_ file: any ObservedFile, at path: String, of original: some FollowedFile) -> Bool {
        guard !original.isClosed, original.readOffset > 0, !original.isPacked, path != original.path, path != original.name,
            file.isPacked || original.rotatedAt == nil
        else { return false }
        // It may still be growing.
        if file.isPacked || file.size < original.readOffset { return original.bytes(file.head.count, at: 0) == file.head }
        // Compared with what was read: the original may have been truncated since.
        return file.holds(original.identity, FileTail(original.last, end: original.readOffset))
    }

    // MARK: Rotated files

    /// Whether a file was rotated before the very first start. Such a file is skipped.
    func predatesFirstStart(_ file: some ObservedFile) -> Bool { isFirstScan && file.modified < startedAt }

    /// - Parameter name: the followed path that it was rotated from.
    func decide(rotated sighting: Sighting, from name: String, open: [some FollowedFile], now: Timestamp) -> RotatedDecision {
        if sighting.past.contains(where: \.wasSkipped) { return .skip }
        if sighting.past.isEmpty && !canBeMissed(sighting.file, name: name, open: open, now: now) { return .skip }
        return sighting.isRead ? .finished : .read
    }

    /// Whether a file without an entry can have been missed, rather than written under its own name.
    private func canBeMissed(_ file: any ObservedFile, name: String, open: [some FollowedFile], now: Timestamp) -> Bool {
        let isUnread = open.contains { !$0.isClosed && $0.name == name && $0.readOffset == 0 }
        let rotation = isUnread ? now : rotationSeenAt[name] ?? 0
        return file.changed <= max(gapEndedAt.saturatingAdd(.nanosecondsPerSecond), rotation.saturatingAdd(Self.rotationNanoseconds))
    }

    /// Returns the open files that a file may be the copy of, or nil while rotation may still be at work on it.
    mutating func predecessors<Open: FollowedFile>(
        of file: some ObservedFile, rotatedFrom name: String, open: [Open], now: Timestamp
    ) -> [Open]? {
        let root = Rotation.root(Rotation.name(name))
        let folder = Rotation.folder(name)
        let related = open.filter {
            !$0.isClosed && ($0.root == root || file.isPacked && $0.rotatedAt != nil) && Rotation.folder($0.name) == folder
        }
        let isBeingWritten = file.head.isEmpty || file.isPacked && abs(now - file.changed) < Timestamp.nanosecondsPerSecond
        guard isBeingWritten || related.contains(where: { repeats(file, $0) }) else { return related }
        if now - file.changed < Self.rotationNanoseconds { hasUndecidedFile = true }
        return nil
    }

    /// Whether a file repeats an open one, which is then about to be truncated or removed.
    private mutating func repeats(_ file: some ObservedFile, _ original: some FollowedFile) -> Bool {
        guard !original.isPacked, original.bytes(file.head.count, at: 0) == file.head else { return false }
        if file.isPacked && original.rotatedAt != nil { return true }
        // It is compared again at every scan until the original is rotated.
        if copyEnds[file.node]?.changed != file.changed { copyEnds[file.node] = (file.changed, file.end) }
        guard let end = copyEnds[file.node]?.end else { return false }
        return FileTail(original.bytes(end.count, at: end.end - Int64(end.count)), end: end.end) == end
    }
}
