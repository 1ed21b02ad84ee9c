import FoundationEssentials
import Glibc
import LogModel
import ServerSupport

/// How far an import is, and the file that knows it:
///
///     sigyn import 1
///     journey http://old-loki:3100 http://127.0.0.1:3100 team-a
///     range 1785000000000000000 1787592000000000000
///     labels service_name job
///     done 0 1786000000000000000 120000
///     flags 30d now
///
/// A stream belongs to the first of `labels` that it has. So each is copied once, whatever labels it has.
public struct ImportProgress: Equatable, Sendable {
    private static let heading = "sigyn import 1"

    let journey: String
    public let range: TimeRange
    public let labels: [String]
    /// `--since` and `--until`; nil in a file of af7b7e8.
    public let flags: String?
    /// Streams of the labels before this one are copied.
    var label = 0
    /// Of this label's streams, lines before this time are copied.
    var time: Timestamp
    public var lines = 0

    public init(journey: String, range: TimeRange, labels: [String], flags: String?) {
        self.flags = flags
        self.journey = journey
        self.range = range
        self.labels = labels
        time = range.start
    }

    /// Those first that nearly every stream has: what is left for the others is little.
    public static func ordered(_ names: [String]) -> [String] {
        let usual = ["service_name", "job", "app", "container", "namespace", "host", "filename"]
        return usual.filter(names.contains) + names.filter { !usual.contains($0) }.sorted()
    }

    /// `{job=~".+",service_name="",…}`: the streams that belong to one of the labels, without Loki's own.
    static func selector(_ index: Int, of labels: [String]) -> String {
        // Loki returns no lines, and no error, for a selector that names `__aggregated_metric__`.
        "{" + labels[index] + "=~\".+\"" + labels[..<index].map { ",\($0)=\"\"" }.joined()
            + #"} | __aggregated_metric__!~".+" | __pattern__!~".+""#
    }

    /// Nil where there is no such file.
    public static func read(_ path: String, _ journey: String) throws(CommandFailure) -> ImportProgress? {
        guard access(path, F_OK) == 0 else { return nil }
        let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        let lines = text.split(separator: "\n").map { $0.split(separator: " ", omittingEmptySubsequences: false).map(String.init) }
        let numbers = lines.map { $0.compactMap(Int64.init) }
        guard text.hasPrefix(heading + "\n"), text.hasSuffix("\n"), (5...6).contains(lines.count), numbers[2].count == 2,
            numbers[4].count == 3, numbers[2][0] <= numbers[2][1], numbers[4][0] >= 0, numbers[4][0] <= lines[3].count - 1
        else { throw CommandFailure(sentence: "\(path) is not a valid state file: remove it, and the import starts over") }
        // Files written by af7b7e8 contain the passwords of both URLs.
        let stored = lines[1].dropFirst().enumerated().map { $0 < 2 ? Secret(url: $1).description : $1 }
        guard stored.joined(separator: " ") == journey else {
            throw CommandFailure(sentence: "\(path) belongs to another import; name another file with --state")
        }
        var known = ImportProgress(
            journey: journey, range: TimeRange(start: numbers[2][0], end: numbers[2][1]),
            labels: lines[3].dropFirst().filter { !$0.isEmpty }, flags: lines.dropFirst(5).first?.dropFirst().joined(separator: " "))
        known.label = Int(numbers[4][0])
        known.time = numbers[4][1]
        known.lines = Int(numbers[4][2])
        return known
    }

    /// Replaces the file as a whole.
    func write(_ path: String) throws(CommandFailure) {
        let text = """
            \(Self.heading)
            journey \(journey)
            range \(range.start) \(range.end)
            labels \(labels.joined(separator: " "))
            done \(label) \(time) \(lines)
            \(flags.map { "flags \($0)\n" } ?? "")
            """
        do { try text.write(toFile: path, atomically: true, encoding: .utf8) } catch {
            let reason = (error as? CocoaError)?.underlying as? POSIXError
            throw CommandFailure(
                sentence: "cannot write the state file \(path): \(reason.map { String(cString: strerror($0.code.rawValue)) } ?? "\(error)")"
            )
        }
    }
}
