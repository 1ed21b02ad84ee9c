/// Bytes that are written once and then read by any number of threads.
public final class SharedBytes: @unchecked Sendable {
    // Sendable: nobody writes after `init`.
    /// The readable bytes after the end, which let a short text be copied in one step.
    public static let slack = 32

    public let base: UnsafePointer<UInt8>
    public let count: Int

    /// - Parameter fill: writes all bytes.
    public init<E: Error>(_ count: Int, fill: (UnsafeMutableRawBufferPointer) throws(E) -> Void) throws(E) {
        let memory = UnsafeMutableRawPointer.allocate(byteCount: count + Self.slack, alignment: 16)
        (base, self.count) = (UnsafePointer(memory.bindMemory(to: UInt8.self, capacity: max(1, count))), count)
        try fill(UnsafeMutableRawBufferPointer(start: memory, count: count))
    }

    deinit { UnsafeMutableRawPointer(mutating: base).deallocate() }
}
