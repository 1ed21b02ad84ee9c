import LogModel
import LogParsing

/// Turns the text of one file into the entries that logship would send. logq searches them.
package final class LocalReader {
    package struct Failure: Error {
        package let message: String
        /// The format of input that is not text.
        package var binaryFormat: String?
    }

    /// The limit of a line without detection.
    package static let rawLineBytesMax = 64 << 20
    /// A longer line is cut. No server limits these lines, and a search must see their ends.
    package static let lineBytesMax = 16 << 20
    private static let requestMarks = ["START RequestId: ", #""platform.start""#].map {
        Array($0.utf8)
    }
    private static let slowQueryMark = Array("\n# ".utf8)

    private let reader: ObjectReader
    private let detects: Bool
    private var mayHaveSlowQueries = false
    /// Whether lines may get the ID of their request from an earlier line.
    package private(set) var hasLambdaRequests = false

    /// - Parameters:
    ///   - path: nil for a pipe.
    ///   - time: for lines that state none.
    ///   - detects: false makes each line an entry, unchanged.
    package init(
        path: String?, time: Timestamp, detects: Bool,
        take: @escaping (Record) -> Void
    ) throws(Failure) {
        var detection = DetectStage()
        detection.times.isBackfill = true
        detection.times.secondaryTimes = .used
        var source = SourceOptions.backfill()
        source.stages = detects ? [detection] : []
        let world = World(clock: .system, random: World.system.random, say: { _ in })
        let delivery: Delivery
        do { delivery = try Delivery([], world: world, metrics: Metrics()) } catch {
            throw Failure(message: "\(error)")
        }
        let config = ShipConfig()
        var flow = SourceFlow(
            source, delivery: delivery, limits: config.batch,
            lineBytesMax: detects ? config.lineBytesMax : Self.rawLineBytesMax,
            isStopping: { false })
        flow.show = take
        if detects { flow.sentBytesMax = Self.lineBytesMax }
        if detects { flow.serviceNames = ServiceNames() }
        // As metadata, the name would make `error` match all lines of error.log.
        if let path { flow.baseLabels.set("filename", Nearby.realpath(path)) }
        self.detects = detects
        var format = detects ? .automatic : FormatOptions()
        format.unwrapsExports = detects
        reader = ObjectReader(format, flow: flow, lineBytesMax: flow.sentBytesMax)
        reader.begin(key: path ?? "-", time: time)
        reader.text.isLiteral = !detects
    }

    package func take(_ text: UnsafeRawBufferPointer) throws(Failure) {
        do { _ = try reader.take(text) } catch { throw failure(error) }
    }

    package func end() throws(Failure) {
        do { try reader.end() } catch { throw failure(error) }
    }

    /// Sets the time for further lines of a growing input.
    package func advance(to now: Timestamp) { reader.lines.fallback = now }

    /// Decides the format by the lines so far, instead of waiting for more.
    package func decideFormat() { reader.startEarly() }

    /// Ends the entry that further lines could have continued.
    package func endEntry() { reader.lines.flow.flush(all: true) }

    /// Whether entries consist of the bytes of their lines. False until the format is known.
    package var isVerbatim: Bool { reader.isVerbatim }

    package var untimed: UntimedCounts { reader.lines.flow.untimed }

    /// The number of lines that were cut at ``lineBytesMax``.
    package var truncatedCount: Int { reader.lines.flow.truncatedCount }

    /// Must see all text before boundaries are sought in it.
    package func preview(_ text: UnsafeRawBufferPointer) {
        guard detects else { return }
        mayHaveSlowQueries = mayHaveSlowQueries || Bytes.find(Self.slowQueryMark, in: text) != nil
        hasLambdaRequests =
            hasLambdaRequests || Self.requestMarks.contains { Bytes.find($0, in: text) != nil }
    }

    /// Whether reading can stop before this line, and resume at it.
    package func isBoundary(
        _ line: UnsafeRawBufferPointer, after previous: UnsafeRawBufferPointer
    ) -> Bool {
        !detects
            || EntryBoundary.isCertain(
                before: line, after: previous, needsLevel: mayHaveSlowQueries)
    }

    /// Notes that the text between two boundaries is left out.
    package func skip(_ text: UnsafeRawBufferPointer, lines count: Int) {
        endEntry()
        if hasLambdaRequests { reader.lines.requests.skip(text) }
        reader.lines.counts.lines += count
    }

    private func failure(_ error: ObjectReader.Unreadable) -> Failure {
        Failure(message: error.description, binaryFormat: reader.binary.map { "\($0.format)" })
    }
}
