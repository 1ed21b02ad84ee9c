import LogModel
import LogScan
import LogSegments

/// The contents of a derived object that describes the streams of one segment.
protocol SegmentContents: Sendable {
    associatedtype Builder: SegmentContentsBuilder where Builder.Built == Self

    static var kind: DerivedObject.Kind { get }
    static var memoryBytesMax: Int { get }

    init?(_ contents: DerivedObject.Contents)

    var contents: DerivedObject.Contents { get }
    var memoryBytes: Int { get }
    var streams: Set<Int> { get }

    func selecting(_ choose: (_ stream: Int) -> (stream: Int, time: TimeRange)?) -> Self
}

protocol SegmentContentsBuilder {
    associatedtype Built

    init()

    var memoryBytes: Int { get }

    mutating func add(_ part: Built)
    mutating func finish() -> Built
}

extension ErrorIndex: SegmentContents {
    typealias Builder = ErrorIndexBuilder

    static var kind: DerivedObject.Kind { .errorIndex }

    init?(_ contents: DerivedObject.Contents) {
        guard case .errorIndex(let index) = contents else { return nil }
        self = index
    }

    var contents: DerivedObject.Contents { .errorIndex(self) }
    var streams: Set<Int> { Set(entries.map(\.stream)) }
}

extension ErrorIndexBuilder: SegmentContentsBuilder {
    mutating func add(_ part: ErrorIndex) { add(part, stepEnd: nil) }
}

extension OutcomeSummary: SegmentContents {
    typealias Builder = OutcomeSummaryBuilder

    static var kind: DerivedObject.Kind { .outcomeSummary }

    init?(_ contents: DerivedObject.Contents) {
        guard case .outcomeSummary(let summary) = contents else { return nil }
        self = summary
    }

    var contents: DerivedObject.Contents { .outcomeSummary(self) }
    var streams: Set<Int> { Set(series.map(\.key.stream) + startList.starts.map(\.stream)) }
}

extension OutcomeSummaryBuilder: SegmentContentsBuilder {}
