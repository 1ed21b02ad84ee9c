/// Raw bytes of the streams of a scan, by bucket of time, as far as the segment indexes have them.
public struct KnownVolumes: Sendable {
    public struct Volume: Sendable, Equatable {
        /// Index into the streams of the scan.
        public var stream: Int
        public var bucket: Int
        public var bytes: Int

        public init(stream: Int, bucket: Int, bytes: Int) {
            self.stream = stream
            self.bucket = bucket
            self.bytes = bytes
        }
    }

    public var volumes: [Volume] = []
    /// Units that have to be read, each with the streams to count in it: their timestamps cross the edge of a bucket, or their rows
    /// may have duplicates in other units.
    public var unitsToRead: [Int: Set<Int>] = [:]

    public init() {}
}
