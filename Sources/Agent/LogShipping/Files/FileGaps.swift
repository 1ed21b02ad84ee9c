import Glibc
import LogModel

/// Recognizes the lines that rotation or truncation has removed before they were read, and
/// estimates their size.
struct FileGaps {
    /// An entry from before the start whose file was not found.
    private struct Vanished {
        var entry: Positions.Entry
        /// It was being written when the agent stopped.
        var wasCurrent: Bool
        /// An unknown text has its path now.
        var isReplaced: Bool
        /// The file at its path begins with all that was read of it.
        var isRewritten: Bool
    }

    private let reporter: GapReporter
    private var vanished: [Vanished] = []

    private static let remedy =
        "Keep logship running and its buffer from filling, or keep more rotated files"

    init(_ reporter: GapReporter) { self.reporter = reporter }

    var hasVanishedFiles: Bool { !vanished.isEmpty }

    mutating func noteVanished(
        _ entry: Positions.Entry, wasCurrent: Bool, isReplaced: Bool, isRewritten: Bool
    ) {
        guard !entry.isGapReported, wasCurrent || entry.unstoredBytes > 0 else { return }
        vanished.append(
            Vanished(
                entry: entry, wasCurrent: wasCurrent, isReplaced: isReplaced,
                isRewritten: isRewritten))
    }

    /// Call it for the oldest rotated file that was never read. If the file that was current at the
    /// stop is gone, rotation has outrun the agent.
    ///
    /// - Returns: the entry of that file.
    mutating func noteUnread(_ next: some ObservedFile, of name: String) -> Positions.Entry? {
        guard let index = vanished.firstIndex(where: { $0.wasCurrent && $0.entry.name == name })
        else { return nil }
        let entry = vanished.remove(at: index).entry
        let lastRead = entry.marks.marks.last?.time ?? .max
        // Files that rotate by size are equally long.
        let rest = max(entry.unstoredBytes, next.size - entry.offset)
        let size = max(rest, Self.bytes(from: lastRead, before: next) ?? 0)
        report(
            .rotated, name, "rotation has deleted files of \(name) while logship was stopped", size)
        return entry
    }

    /// Call it for a rotated file that was never read, if the open file before it has been deleted.
    func noteUnread(_ next: some ObservedFile, of name: String, afterDeleted previous: stat) {
        let size = Self.bytes(from: previous.modified, before: next)
        // Whole files are missing, or nothing.
        if let size, size < next.size / 2 { return }
        let error = "rotation has deleted files of \(name) before logship could open them"
        report(.rotated, name, error, size ?? 0)
    }

    /// Reports the vanished files that no scan has found a copy of, and returns their entries.
    mutating func settle(known: [Positions.Entry]) -> [Positions.Entry] {
        var reported: [Positions.Entry] = []
        for file in exchange(&vanished, with: []) where known.contains(file.entry) {
            let entry = file.entry
            let name = entry.name
            if file.isRewritten {
                // Nothing is missing, and a later start must not report it either.
                reported.append(entry)
                continue
            }
            if file.isReplaced {
                let error = "\(name) was truncated or replaced while logship was stopped"
                report(
                    .truncated, name, error + ", after byte \(entry.offset)", entry.unstoredBytes)
            } else if entry.unstoredBytes > 0 {
                let error = "a file of \(name) was deleted before all its lines were stored"
                report(.rotated, name, error, entry.unstoredBytes)
            } else {
                continue
            }
            reported.append(entry)
        }
        return reported
    }

    /// Call it for a file that was truncated without a copy.
    ///
    /// - Parameter hasPaused: the source has not been reading, so it may have missed the last size.
    func noteTruncated(_ file: TailedFile, hasPaused: Bool) {
        let unread = max(0, file.sizeSeen - file.readOffset)
        guard unread > 0 || hasPaused else { return }
        let error =
            "\(file.name) was truncated while logship was behind, after byte \(file.readOffset)"
        report(.truncated, file.name, error, unread)
    }

    /// Call it for a compressed file that is incomplete, and that nobody writes any more.
    func noteEarlyEnd(of path: String) {
        let error = "\(path) ends in the middle of its compressed data"
        report(.corrupt, path, error, 0, remedy: "Check the file, and the free disk space")
    }

    /// Call it for a deleted file that a program writes, but that cannot be followed any more.
    func noteUnreachableWriter(of name: String) {
        let error = "a program writes to a deleted file of \(name) that logship has closed"
        report(.rotated, name, error, 0, remedy: "Make the program reopen its log")
    }

    private func report(
        _ cause: Gap.Cause, _ name: String, _ error: String, _ bytes: Int64,
        remedy: String = FileGaps.remedy
    ) {
        reporter.report(
            Gap(
                cause: cause, subject: name, error: error, remedy: remedy, size: bytes,
                unit: .bytes, isExact: false))
    }

    /// Estimates the bytes that were written from `start` until a file's creation, at that file's
    /// rate. Nil if the file system does not tell that rate.
    ///
    /// The estimate is at most that file's size: a burst's rate says nothing about other times.
    private static func bytes(from start: Timestamp, before next: some ObservedFile) -> Int64? {
        guard let born = next.born, !next.isPacked, next.modified >= born else { return nil }
        // The times of files advance in ticks of up to this length.
        let duration = max(next.modified - born, 10_000_000)
        let share = Double(max(0, born.saturatingSubtract(start))) / Double(duration)
        return share < 1 ? Int64(share * Double(next.size)) : next.size
    }
}
