/// Bytes that are written once and then read by any number of threads.
final class SharedBytes: @unchecked Sendable {
    // Sendable: nobody writes after `init`.
    let base: UnsafePointer<UInt8>
    let count: Int

    /// - Parameter fill: writes all bytes.
    init<E: Error>(_ count: Int, fill: (UnsafeMutableRawBufferPointer) throws(E) -> Void) throws(E) {
        let memory = UnsafeMutableRawPointer.allocate(byteCount: count + Stored<UInt8>.slack, alignment: 16)
        (base, self.count) = (UnsafePointer(memory.bindMemory(to: UInt8.self, capacity: max(1, count))), count)
        try fill(UnsafeMutableRawBufferPointer(start: memory, count: count))
    }

    deinit { UnsafeMutableRawPointer(mutating: base).deallocate() }
}
