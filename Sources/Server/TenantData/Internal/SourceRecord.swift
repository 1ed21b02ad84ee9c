import LogModel
import LogRetention
import LokiAPI
import Rules

/// The record of where entries of a series or of alert history come from (docs/format/series.md).
///
/// Records are streams of an internal tenant of their own, so the results keep their labels and
/// lines. They name a result only by hashes, because no delete request applies to them.
enum SourceRecord {
    static let kindLabel = "kind"
    static let nameLabel = "name"
    static let resultLabel = "result"
    static let sourceLabel = "source"
    /// The source of entries that a client has pushed.
    static let pushed = "push"
    /// The line of every record is its format version.
    static let line = "v=1"
    /// It divides a day.
    private static let seriesPeriod: Int64 = 900 * .nanosecondsPerSecond

    static func tenant(of owner: String) -> String {
        RetentionPolicy.internalPrefix + "sources/" + owner
    }

    /// Returns the labels of the records of one internal stream.
    ///
    /// - Parameter source: nil for pushed entries.
    static func labels(of stream: Labels, kind: InternalStream, source: ResultSource?) -> Labels {
        Labels([
            Label(kindLabel, kind.label),
            Label(nameLabel, hash(Array((stream[kind.label] ?? "").utf8))),
            Label(resultLabel, hash(stream.encoded)),
            Label(sourceLabel, source?.json(relativeTo: stream).text ?? pushed),
        ])
    }

    /// Returns the selector of the records that the results of another selector can have.
    static func matchers(for selector: [Matcher], kind: InternalStream) -> [Matcher] {
        let names = selector.filter { $0.name == kind.label && $0.operation == .equal }
        return [Matcher(kindLabel, .equal, kind.label)]
            + names.map { Matcher(nameLabel, .equal, hash(Array($0.value.utf8))) }
    }

    /// Returns the times of the entries that a record is about. One of a series applies for the
    /// rest of its quarter of an hour, so that few are needed, and a changed source soon counts.
    static func period(at time: Timestamp, kind: InternalStream) -> TimeRange {
        let length = kind == .series ? seriesPeriod : 1
        let elapsed = (time % length + length) % length
        return TimeRange(start: time, end: time.saturatingAdd(length - elapsed))
    }

    static func hash(_ bytes: [UInt8]) -> String {
        Hex.text(Array(CryptoHash.sha256.digest(bytes).prefix(16)))
    }
}
