/// Memory that lives as long as its owner: what is written line by line must not count references. Small pieces share an allocation.
final class ColumnMemory {
    private static let sharedBytes = 32 << 10
    private static let alignment = 16
    private var allocations: [UnsafeMutableRawPointer] = []
    private var free = UnsafeMutableRawPointer(bitPattern: alignment)!
    private var left = 0

    /// - Parameter fill: writes all values that are read later.
    func make<T: BitwiseCopyable>(_ type: T.Type, _ count: Int, _ fill: (UnsafeMutablePointer<T>) -> Void) -> Stored<T> {
        let memory = allocate(type, count)
        fill(memory)
        return Stored(UnsafePointer(memory), count: count)
    }

    func allocate<T: BitwiseCopyable>(_ type: T.Type, _ count: Int) -> UnsafeMutablePointer<T> {
        let bytes = (max(1, count) * MemoryLayout<T>.stride + Self.alignment - 1) & -Self.alignment
        if bytes > Self.sharedBytes / 4 { return new(bytes).bindMemory(to: type, capacity: max(1, count)) }
        if bytes > left { (free, left) = (new(Self.sharedBytes), Self.sharedBytes) }
        defer { (free, left) = (free + bytes, left - bytes) }
        return free.bindMemory(to: type, capacity: max(1, count))
    }

    private func new(_ bytes: Int) -> UnsafeMutableRawPointer {
        let allocation = UnsafeMutableRawPointer.allocate(byteCount: bytes + Stored<UInt8>.slack, alignment: Self.alignment)
        allocations.append(allocation)
        return allocation
    }

    func copy<T: BitwiseCopyable>(_ values: [T]) -> Stored<T> {
        make(T.self, values.count) { copy in
            values.withUnsafeBufferPointer { if let base = $0.baseAddress { copy.update(from: base, count: $0.count) } }
        }
    }

    deinit { for allocation in allocations { allocation.deallocate() } }
}
