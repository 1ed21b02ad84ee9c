import LogModel

/// What a source has observed about the time at which it got some lines.
/// The window ends at their read time.
public struct WriteWindow: Equatable, Sendable {
    /// The zone of the timestamps that have one layout. A file may have several writers.
    public struct Zone: Equatable, Sendable {
        /// The punctuation of the timestamps, such as `[--::,`.
        public var layout: String
        /// East of UTC; nil for the default zone.
        public var offsetSeconds: Int64?

        public init(layout: String, offsetSeconds: Int64?) {
            self.layout = layout
            self.offsetSeconds = offsetSeconds
        }
    }

    /// The lines were logged after this time. Nil if it is unknown, as for a copy of older lines.
    public var start: Timestamp?
    /// The source saw the lines arrive, so the window is short enough to reveal a zone.
    public var isLive = false
    /// The zones that live lines have revealed so far, the latest first.
    public var zones: [Zone] = []

    public init() {}
}
