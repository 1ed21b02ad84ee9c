import LogModel

/// The hash by which distinct values are counted. It is the same on every node, and never 0.
public enum ValueHash {
    public static func of(_ value: UnsafeRawBufferPointer) -> UInt32 { max(1, UInt32(truncatingIfNeeded: KeyedHash.stable(value) >> 32)) }
}
