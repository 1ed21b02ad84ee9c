import CShims
import LogScan

extension LineSearch {
    /// Returns the numbers of the texts that hold the needle, ascending.
    static func rows(_ texts: StoredTexts, holding needle: LineNeedle) -> [UInt32] {
        let count = texts.count
        if count == 0 { return [] }
        let end = Int(texts.ends[count - 1])
        let bytes = texts.bytes[0..<end].buffer.baseAddress!
        let isOdd =
            needle.meetsSigns
            && LineNeedle.foldingSigns.contains { sign in
                sign.withUnsafeBytes { shim_find(bytes, end, 0, $0.baseAddress, $0.count) } != Int(bitPattern: UInt.max)
            }
        if isOdd { return (0..<UInt32(count)).filter { needle.isFound(in: texts[Int($0)].raw) } }
        return [UInt32](unsafeUninitializedCapacity: count) { out, found in
            found = needle.bytes.withUnsafeBytes {
                (needle.isFolded ? shim_rows_containing_folded : shim_rows_containing)(
                    bytes, texts.ends.buffer.baseAddress!, count, $0.baseAddress!, $0.count, out.baseAddress!)
            }
        }
    }
}
