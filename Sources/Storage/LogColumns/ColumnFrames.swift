import LogModel

/// Gathers the packed bytes of a block's columns: small ones share a frame, so that zstd has something to work with.
struct FrameBuilder {
    struct Frame {
        var bytes: [UInt8]
        /// Hashes and the like: nothing to gain by compressing.
        var isRandom = false
        /// After so many bytes they are of another kind.
        var partBytes = Int.max
    }

    /// What is longer has a frame of its own.
    private static let sharedBytesMax = 1 << 11
    /// A shared frame is closed when it is longer.
    private static let frameBytesMax = 1 << 14

    private(set) var frames: [Frame] = []
    private var open: Int?

    /// - Parameter fill: writes all `count` bytes.
    mutating func add(_ count: Int, isRandom: Bool = false, partBytes: Int = .max, _ fill: (UnsafeMutablePointer<UInt8>) -> Void)
        -> FramePlace
    {
        if count > Self.sharedBytesMax {
            frames.append(
                Frame(
                    bytes: [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
                        fill(buffer.baseAddress!)
                        filled = count
                    }, isRandom: isRandom, partBytes: partBytes))
            return FramePlace(frame: frames.count - 1, offset: 0)
        }
        if count == 0 { return FramePlace(frame: 0, offset: 0) }
        if open == nil || frames[open!].bytes.count > Self.frameBytesMax {
            frames.append(Frame(bytes: []))
            open = frames.count - 1
        }
        let offset = frames[open!].bytes.count
        frames[open!].bytes.append(contentsOf: repeatElement(0, count: count))
        frames[open!].bytes.withUnsafeMutableBufferPointer { fill($0.baseAddress! + offset) }
        return FramePlace(frame: open!, offset: offset)
    }
}

/// The frames of a block as stored, unpacked when they are first asked for. What it hands out lives as long as it does.
public final class ColumnFrames {
    public struct Range: Equatable, Sendable {
        /// As many as unpacked: plain; else one zstd frame.
        var storedBytes: Int
        var rawBytes: Int
    }

    /// How the stored bytes are fetched, and verified.
    public enum Source {
        /// All frames at once, when one is needed that is not cached.
        case whole(() throws -> SharedBytes)
        /// One frame, which begins so many bytes after the first.
        case frames((_ frame: Int, _ start: Int, UnsafeMutableRawBufferPointer) throws -> Void)
    }

    /// The stored size of the frames that were used, cached or not.
    fileprivate var usedBytes = 0
    let memory = ColumnMemory()
    /// See ``ColumnBlock/deferTimes(_:)``.
    fileprivate var readTimes: (() throws -> [Timestamp])?
    private(set) var loadedTimes: [Timestamp]?
    private let ranges: [Range]
    private var stored: SharedBytes?
    private let source: Source
    private let starts: [Int]
    private var unpacked: [UnsafePointer<UInt8>?]
    /// Keeps what `unpacked` points to.
    private var held: [SharedBytes] = []
    private let zstd: Zstd
    private let cache: (BlockCache, BlockCache.Key)?

    /// - Parameter stored: all frames, one behind the other.
    public convenience init(_ ranges: [Range], stored: SharedBytes, zstd: Zstd) throws(FormatError) {
        try self.init(ranges, storedBytes: stored.count, zstd: zstd, cache: nil, source: .whole { stored })
    }

    /// - Parameter cache: where unpacked frames are kept, and the key of the range. Those that nobody asks for take no room there.
    public init(_ ranges: [Range], storedBytes: Int, zstd: Zstd, cache: (BlockCache, BlockCache.Key)?, source: Source) throws(FormatError) {
        var starts: [Int] = []
        starts.reserveCapacity(ranges.count)
        var at = 0
        for range in ranges {
            starts.append(at)
            at += range.storedBytes
        }
        guard at == storedBytes else { throw FormatError(.truncated(needed: at, left: storedBytes), at: 0) }
        (self.ranges, self.source, self.starts, self.zstd, self.cache) = (ranges, source, starts, zstd, cache)
        unpacked = Array(repeating: nil, count: ranges.count)
    }

    /// Frames that were just made, before they are compressed: for the look at what would be read.
    init(_ frames: [FrameBuilder.Frame], zstd: Zstd) {
        ranges = frames.map { Range(storedBytes: $0.bytes.count, rawBytes: $0.bytes.count) }
        held = frames.map { frame in SharedBytes(frame.bytes.count) { out in frame.bytes.withUnsafeBytes { out.copyMemory(from: $0) } } }
        unpacked = held.map(\.base)
        (source, starts, self.zstd, cache) = (.frames { _, _, _ in }, Array(repeating: 0, count: frames.count), zstd, nil)
    }

    /// `count` bytes from `place` on.
    func bytes(_ place: FramePlace, count: Int) throws(FormatError) -> Stored<UInt8> {
        if count == 0 { return .none }
        guard place.frame < ranges.count else { throw FormatError(.invalid("frame \(place.frame) of \(ranges.count)"), at: 0) }
        let raw = ranges[place.frame].rawBytes
        guard count <= raw, place.offset <= raw - count else {
            throw FormatError(.truncated(needed: place.offset + count, left: raw), at: starts[place.frame])
        }
        if let frame = unpacked[place.frame] { return Stored(frame + place.offset, count: count) }
        let frame = try unpack(place.frame)
        unpacked[place.frame] = frame
        usedBytes += ranges[place.frame].storedBytes
        return Stored(frame + place.offset, count: count)
    }

    /// A form calls it when it opens values that are stored relative to the timestamps of their rows.
    func loadTimes() throws(FormatError) {
        if loadedTimes == nil, let readTimes { loadedTimes = try Self.fetching(readTimes) }
    }

    /// One piece that is worked out from the frames, kept as they are; nil: they are not.
    func keptBeside(_ make: () -> SharedBytes) -> SharedBytes? {
        guard let (cache, key) = cache else { return nil }
        return cache.bytes(BlockCache.Key(segment: key.segment, offset: key.offset, frame: ranges.count), make: make)
    }

    private func unpack(_ frame: Int) throws(FormatError) -> UnsafePointer<UInt8> {
        let range = ranges[frame]
        let isPlain = range.storedBytes == range.rawBytes
        if isPlain && cache == nil, case .whole(let read) = source { return try all(read) + starts[frame] }
        // zstd packs a byte into no less than a 30,000th of it or so: a frame that claims more is damaged.
        guard range.rawBytes >> 17 <= range.storedBytes else {
            throw FormatError(.invalid("a frame of \(range.rawBytes) bytes"), at: starts[frame])
        }
        func make() throws(FormatError) -> SharedBytes {
            try SharedBytes(range.rawBytes) { (out) throws(FormatError) in try read(frame, into: out) }
        }
        let bytes: SharedBytes
        if let (cache, key) = cache {
            bytes = try cache.bytes(BlockCache.Key(segment: key.segment, offset: key.offset, frame: frame), make: make)
        } else {
            bytes = try make()
        }
        held.append(bytes)
        return bytes.base
    }

    private func read(_ frame: Int, into out: UnsafeMutableRawBufferPointer) throws(FormatError) {
        let (count, start) = (ranges[frame].storedBytes, starts[frame])
        switch source {
        case .whole(let read):
            let packed = UnsafeRawBufferPointer(start: try all(read) + start, count: count)
            if count == out.count { out.copyMemory(from: packed) } else { try zstd.decompress(packed, into: out, offset: start) }
        case .frames(let read):
            if count == out.count { return try Self.fetching { try read(frame, start, out) } }
            let packed = UnsafeMutableRawBufferPointer.allocate(byteCount: count, alignment: 1)
            defer { packed.deallocate() }
            try Self.fetching { try read(frame, start, packed) }
            try zstd.decompress(UnsafeRawBufferPointer(packed), into: out, offset: start)
        }
    }

    private func all(_ read: () throws -> SharedBytes) throws(FormatError) -> UnsafePointer<UInt8> {
        if let stored { return stored.base }
        let bytes = try Self.fetching(read)
        stored = bytes
        return bytes.base
    }

    private static func fetching<T>(_ body: () throws -> T) throws(FormatError) -> T {
        do { return try body() } catch { throw error as? FormatError ?? FormatError(.unread("\(error)"), at: 0) }
    }
}

extension ColumnBlock {
    /// The stored size of the frames that were used so far, cached or not.
    public var usedBytes: Int { frames.usedBytes }

    /// For a block that was made without its exact timestamps: they are read when the first column that needs them is opened.
    public func deferTimes(_ read: @escaping () throws -> [Timestamp]) { frames.readTimes = read }
}
