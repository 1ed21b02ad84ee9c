import FoundationEssentials
import Glibc
import LogModel
import ServerSupport

/// How far an import is, and its state file:
///
///     sigyn import 2
///     journey http://old-loki:3100 http://127.0.0.1:3100 team-a
///     range 1785000000000000000 1787592000000000000
///     labels service_name job
///     done 0 1785000000000000000 120000
///     flags 30d now
///     day 1785974400000000000 1786000000000000000
///     copied "job {job=\"a\"}"
///     copying "job {job=\"e\"}"
///     origin 1785000012000000000
///     incomplete 20668
///
/// The last number of `done` counts the lines that were read. The other two are unused.
public struct ImportProgress: Equatable, Sendable {
    private static let heading: Substring = "sigyn import 2"

    /// The day that is being copied. Earlier ones are complete.
    struct Day: Equatable {
        let start: Timestamp
        /// The ``StreamList`` position of the last stream that is complete.
        var copied = ""
        /// The position of the last stream that is copied up to `time`.
        var copying = ""
        var time: Timestamp = 0
    }

    let journey: String
    public let range: TimeRange
    public let labels: [String]
    /// `--since` and `--until`.
    public let flags: String
    public var lines = 0
    var day: Day
    /// The time of the first line that was read.
    var origin: Timestamp?
    /// The numbers of the UTC days in which lines were skipped.
    public internal(set) var incompleteDays: Set<Int64> = []

    public init(journey: String, range: TimeRange, labels: [String], flags: String) {
        self.flags = flags
        self.journey = journey
        self.range = range
        self.labels = labels
        day = Day(start: range.start)
    }

    /// Those first that nearly every stream has: what is left for the others is little.
    public static func ordered(_ names: [String]) -> [String] {
        let usual = ["service_name", "job", "app", "container", "namespace", "host", "filename"]
        return usual.filter(names.contains) + names.filter { !usual.contains($0) }.sorted()
    }

    /// Nil where there is no such file.
    public static func read(_ path: String, _ journey: String) throws(CommandFailure) -> ImportProgress? {
        guard access(path, F_OK) == 0 else { return nil }
        let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        let lines = text.split(separator: "\n")
        func field(_ name: String) -> String? { lines.first { $0.hasPrefix(name + " ") }.map { String($0.dropFirst(name.count + 1)) } }
        func words(_ name: String) -> [String] { (field(name) ?? "").split(separator: " ").map(String.init) }
        func numbers(_ name: String) -> [Int64] { words(name).compactMap { Int64($0) }.filter { $0 >= 0 } }
        let (range, done, day) = (numbers("range"), numbers("done"), numbers("day"))
        guard lines.first == heading, text.hasSuffix("\n"), field("labels") != nil, range.count == 2, range[0] <= range[1],
            done.count == 3, day.count == 2, day[0] >= range[0]
        else { throw CommandFailure(sentence: "\(path) is not a valid state file: remove it, and the import starts over") }
        guard field("journey") == journey else {
            throw CommandFailure(sentence: "\(path) belongs to another import; name another file with --state")
        }
        var known = ImportProgress(
            journey: journey, range: TimeRange(start: range[0], end: range[1]), labels: words("labels"), flags: field("flags") ?? "")
        known.lines = Int(done[2])
        known.day = Day(start: day[0], copied: field("copied") ?? "", copying: field("copying") ?? "", time: day[1])
        known.origin = numbers("origin").first
        known.incompleteDays = Set(numbers("incomplete"))
        return known
    }

    /// Replaces the file as a whole.
    func write(_ path: String) throws(CommandFailure) {
        let text = """
            \(Self.heading)
            journey \(journey)
            range \(range.start) \(range.end)
            labels \(labels.joined(separator: " "))
            done 0 \(range.start) \(lines)
            flags \(flags)
            day \(day.start) \(day.time)
            copied \(day.copied)
            copying \(day.copying)
            origin \(origin.map { "\($0)" } ?? "")
            incomplete \(incompleteDays.sorted().map { "\($0)" }.joined(separator: " "))

            """
        do { try text.write(toFile: path, atomically: true, encoding: .utf8) } catch {
            let reason = (error as? CocoaError)?.underlying as? POSIXError
            throw CommandFailure(
                sentence: "cannot write the state file \(path): \(reason.map { String(cString: strerror($0.code.rawValue)) } ?? "\(error)")"
            )
        }
    }
}
