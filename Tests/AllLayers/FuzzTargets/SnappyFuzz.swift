import CShims
import LokiAPI

extension FuzzTarget {
    /// A snappy block. It never becomes longer than the limit; and any bytes, encoded, come back.
    static let snappy = FuzzTarget(name: "snappy") { input in
        for limit in [64, 1 << 20] {
            guard let out = decoded(input, limit: limit) else { continue }
            if out.count > limit { return "\(out.count) bytes past the limit of \(limit)" }
            if decoded(Snappy.encode(out), limit: out.count) != out { return "what came out does not come back" }
        }
        if !input.isEmpty && decoded(input, limit: 1 << 16) != byLibrary(input, limit: 1 << 16) { return "the library reads it otherwise" }
        let block = Snappy.encode(input)
        if decoded(block, limit: input.count) != input { return "it does not come back" }
        if !input.isEmpty && decoded(block, limit: input.count - 1) != nil { return "a block longer than the limit is taken" }
        return nil
    }

    private static func decoded(_ block: [UInt8], limit: Int) -> [UInt8]? {
        block.withUnsafeBytes { try? Snappy.decode($0, limit: limit) }
    }

    private static func byLibrary(_ block: [UInt8], limit: Int) -> [UInt8]? {
        var (out, length) = ([UInt8](repeating: 0, count: limit), limit)
        return snappy_uncompress(block, block.count, &out, &length) == SNAPPY_OK ? Array(out[..<length]) : nil
    }
}
