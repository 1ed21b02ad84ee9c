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

    let memory = ColumnMemory()
    private let ranges: [Range]
    private var stored: SharedBytes?
    private let read: () throws -> SharedBytes
    private let starts: [Int]
    private var unpacked: [UnsafePointer<UInt8>?]
    /// Keeps what `unpacked` points to.
    private var held: [SharedBytes] = []
    private let zstd: Zstd
    private let cache: (BlockCache, BlockCache.Key)?

    /// - Parameter stored: all frames, one behind the other.
    public convenience init(_ ranges: [Range], stored: SharedBytes, zstd: Zstd) throws(FormatError) {
        try self.init(ranges, storedBytes: stored.count, zstd: zstd, cache: nil) { stored }
    }

    /// - Parameters:
    ///   - cache: where unpacked frames are kept, and the key of the range. Those that nobody asks for take no room there.
    ///   - read: gives all frames, once one is needed that is not kept.
    public init(
        _ ranges: [Range], storedBytes: Int, zstd: Zstd, cache: (BlockCache, BlockCache.Key)?, read: @escaping () throws -> SharedBytes
    )
        throws(FormatError)
    {
        var starts: [Int] = []
        starts.reserveCapacity(ranges.count)
        var at = 0
        for range in ranges {
            starts.append(at)
            at += range.storedBytes
        }
        guard at == storedBytes else { throw FormatError(.truncated(needed: at, left: storedBytes), at: 0) }
        (self.ranges, self.read, self.starts, self.zstd, self.cache) = (ranges, read, starts, zstd, cache)
        unpacked = Array(repeating: nil, count: ranges.count)
    }

    /// Frames that were just made, before they are compressed: for the look at what would be read.
    init(_ frames: [FrameBuilder.Frame], zstd: Zstd) {
        ranges = frames.map { Range(storedBytes: $0.bytes.count, rawBytes: $0.bytes.count) }
        held = frames.map { frame in SharedBytes(frame.bytes.count) { out in frame.bytes.withUnsafeBytes { out.copyMemory(from: $0) } } }
        unpacked = held.map(\.base)
        (read, starts, self.zstd, cache) = ({ SharedBytes(0) { _ in } }, Array(repeating: 0, count: frames.count), zstd, nil)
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
        return Stored(frame + place.offset, count: count)
    }

    /// One piece that is worked out from the frames, kept as they are; nil: they are not.
    func keptBeside(_ make: () -> SharedBytes) -> SharedBytes? {
        guard let (cache, key) = cache else { return nil }
        return cache.bytes(BlockCache.Key(segment: key.segment, offset: key.offset, frame: ranges.count), make: make)
    }

    private func unpack(_ frame: Int) throws(FormatError) -> UnsafePointer<UInt8> {
        let range = ranges[frame]
        let isPlain = range.storedBytes == range.rawBytes
        if isPlain && cache == nil { return try source(frame) }
        // zstd packs a byte into no less than a 30,000th of it or so: a frame that claims more is damaged.
        guard range.rawBytes >> 17 <= range.storedBytes else {
            throw FormatError(.invalid("a frame of \(range.rawBytes) bytes"), at: starts[frame])
        }
        func make() throws(FormatError) -> SharedBytes {
            try SharedBytes(range.rawBytes) { (out) throws(FormatError) in
                let source = UnsafeRawBufferPointer(start: try source(frame), count: range.storedBytes)
                if isPlain { out.copyMemory(from: source) } else { try zstd.decompress(source, into: out, offset: starts[frame]) }
            }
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

    private func source(_ frame: Int) throws(FormatError) -> UnsafePointer<UInt8> {
        do {
            let bytes = try stored ?? read()
            stored = bytes
            return bytes.base + starts[frame]
        } catch { throw error as? FormatError ?? FormatError(.unread("\(error)"), at: 0) }
    }
}
