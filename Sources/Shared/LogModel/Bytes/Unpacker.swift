import CShims

/// Unpacks what comes in parts, of one or several members; holds no more than one part of what it makes.
public final class Unpacker {
    /// Why unpacking ended.
    public struct Damage: Error, Equatable, CustomStringConvertible {
        /// Unpacked bytes before it.
        public var offset: Int64
        public var packing: Packing
        public var reason: String

        public var description: String { "\(packing.rawValue) data is corrupt after \(offset) bytes: \(reason)" }
    }

    public let packing: Packing
    private let handle: OpaquePointer
    private var out: [UInt8]
    public private(set) var made: Int64 = 0
    /// Whether the text may end here: every member that began has ended.
    public private(set) var isBetweenMembers = true

    public init(_ packing: Packing, partBytes: Int = 256 << 10) {
        guard let handle = shim_unpacker_new(packing.shim) else { fatalError("\(packing.rawValue) could not be started: no memory") }
        self.packing = packing
        self.handle = handle
        out = [UInt8](repeating: 0, count: partBytes)
    }

    deinit { shim_unpacker_free(handle) }

    /// Takes a part; `part` gets what it unpacks to, in pieces, and ends it by answering false.
    ///
    /// - Returns: false when `part` did.
    public func take(_ bytes: UnsafeRawBufferPointer, part: (UnsafeRawBufferPointer) -> Bool) throws(Damage) -> Bool {
        var at = 0
        while true {
            var used = 0
            var count = 0
            let code = shim_unpacker_step(
                handle, bytes.baseAddress.map { $0 + at }, bytes.count - at, &out, out.count, &used, &count, &isBetweenMembers)
            guard code == 0 else { throw damage("invalid data or checksum (\(code))") }
            at += used
            made += Int64(count)
            if count > 0, !out.withUnsafeBytes({ part(UnsafeRawBufferPointer(rebasing: $0[..<count])) }) { return false }
            if count < out.count && (used == 0 || at == bytes.count) { return true }
        }
    }
    /// - Throws: when the last member has not ended.
    public func end() throws(Damage) { if !isBetweenMembers { throw damage("it is truncated") } }

    private func damage(_ reason: String) -> Damage { Damage(offset: made, packing: packing, reason: reason) }
}
