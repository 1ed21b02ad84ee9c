import LogModel

/// The label sets of a scan's streams. Beyond the first few megabytes they are built on access, so that a stream costs a few bytes.
public struct StreamList: RandomAccessCollection, Sendable {
    private let held: [Labels]
    private let make: @Sendable (Int) -> Labels
    public let endIndex: Int

    public init(_ labels: [Labels]) { self.init(count: labels.count, held: labels) { labels[$0] } }

    /// - Parameter held: the first of the sets.
    public init(count: Int, held: [Labels] = [], make: @escaping @Sendable (Int) -> Labels) {
        (endIndex, self.held, self.make) = (count, held, make)
    }

    public var startIndex: Int { 0 }

    public subscript(stream: Int) -> Labels { stream < held.count ? held[stream] : make(stream) }
}
