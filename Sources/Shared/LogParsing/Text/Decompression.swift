import LogModel

/// Decompresses input that arrives in parts, if its first bytes say that it is compressed. Names and headers are not trusted.
public final class Decompression {
    private var head: [UInt8]? = []
    private var layer: (unpacker: Unpacker, inner: Decompression)?
    private let layersMax: Int

    /// - Parameter layersMax: Firehose can compress what CloudWatch Logs has compressed.
    public init(layersMax: Int = 2) { self.layersMax = layersMax }

    /// Returns false as soon as `output` does.
    public func take(_ part: UnsafeRawBufferPointer, output: (UnsafeRawBufferPointer) -> Bool) throws(Unpacker.Damage) -> Bool {
        if head != nil {
            head?.append(contentsOf: part)
            return Packing.mayBegin(head ?? []) ? true : try start(output)
        }
        guard let layer else { return output(part) }
        var damage: Unpacker.Damage?
        let goesOn = try layer.unpacker.take(part) { part in
            do throws(Unpacker.Damage) { return try layer.inner.take(part, output: output) } catch { damage = error }
            return false
        }
        if let damage { throw damage }
        return goesOn
    }

    public func end(output: (UnsafeRawBufferPointer) -> Bool) throws(Unpacker.Damage) {
        if head?.isEmpty == false { _ = try start(output) }
        try layer?.inner.end(output: output)
        try layer?.unpacker.end()
    }

    private func start(_ output: (UnsafeRawBufferPointer) -> Bool) throws(Unpacker.Damage) -> Bool {
        let bytes = exchange(&head, with: nil) ?? []
        if layersMax > 0, let packing = Packing(bytes) { layer = (Unpacker(packing), Decompression(layersMax: layersMax - 1)) }
        return try bytes.withBytes { (bytes) throws(Unpacker.Damage) in try take(bytes, output: output) }
    }

    /// Returns nil if the result exceeds `bytesMax`.
    public static func whole(_ data: [UInt8], bytesMax: Int) throws(Unpacker.Damage) -> [UInt8]? {
        var out: [UInt8] = []
        func collect(_ part: UnsafeRawBufferPointer) -> Bool {
            out.append(contentsOf: part)
            return out.count <= bytesMax
        }
        let decompression = Decompression()
        guard try data.withBytes({ (bytes) throws(Unpacker.Damage) in try decompression.take(bytes, output: collect) }) else { return nil }
        try decompression.end(output: collect)
        return out
    }
}
