import LineReading
import LogModel

/// Tests that spare most lines of a push any further reading. No entry is joined without a cue.
public enum TraceCue {
    private typealias Lanes = SIMD16<UInt8>

    /// Frames behind a prefix begin within this many bytes.
    private static let searchedBytesMax = 256
    /// Syslog may have removed or escaped a frame's indentation.
    private static let frameMarks: [StaticString] = [
        "\tat ", "  at ", ": at ", "] at ", "| at ", "\t/", "\tfrom ", "File \"", "#0 ", "#011",
        ":in ", " +0x", "Stack trace",
    ]

    /// Whether the line is empty or indented, begins like an exception or a crash report, or may have a
    /// frame behind a prefix.
    static func isIn(_ line: UnsafeRawBufferPointer) -> Bool {
        guard let first = line.first else { return true }
        if first == UInt8(ascii: "{") { return false }
        if first == 0x20 || first == 0x09 || first == UInt8(ascii: "#") { return true }
        if line.has("** (") || line.has("fatal ") || line.has("SEVERE: ") || line.has("Traceback ")
        {
            return true
        }
        if first.isUppercase || first.isLowercase, beginsWithException(line) { return true }
        let head = line.prefix(searchedBytesMax).buffer
        return head.has("at ")
            || mayHaveFrame(head) && frameMarks.contains { head.end(of: $0) != nil }
    }

    private static func beginsWithException(_ line: UnsafeRawBufferPointer) -> Bool {
        let word = line[...].prefix(searchedBytesMax).prefix { $0 > 0x20 }
        return (word.ends(":") ? word.dropLast() : word).hasExceptionSuffix
    }

    /// Searches for a tab, ` at`, `e "`, `#0`, `:in`, `k t` of `Stack trace` and `+0x` in one pass.
    private static func mayHaveFrame(_ line: UnsafeRawBufferPointer) -> Bool {
        let last = line.count - Lanes.scalarCount - 2
        guard last >= 0 else { return true }
        var found = SIMDMask<SIMD16<Int8>>(repeating: false)
        var at = 0
        while true {
            let first = line.loadUnaligned(fromByteOffset: at, as: Lanes.self)
            let second = line.loadUnaligned(fromByteOffset: at &+ 1, as: Lanes.self)
            let third = line.loadUnaligned(fromByteOffset: at &+ 2, as: Lanes.self)
            found .|= equal(first, "\t") .| (equal(first, "#") .& equal(second, "0"))
            found .|= equal(first, " ") .& equal(second, "a") .& equal(third, "t")
            found .|= equal(first, "e") .& equal(second, " ") .& equal(third, "\"")
            found .|= equal(first, ":") .& equal(second, "i") .& equal(third, "n")
            found .|= equal(first, "k") .& equal(second, " ") .& equal(third, "t")
            found .|= equal(first, "+") .& equal(second, "0") .& equal(third, "x")
            if at == last { break }
            at = min(at &+ Lanes.scalarCount, last)
        }
        let halves = unsafeBitCast(found, to: SIMD2<UInt64>.self)
        return halves[0] | halves[1] != 0
    }

    @inline(__always)
    private static func equal(_ lanes: Lanes, _ byte: Unicode.Scalar) -> SIMDMask<SIMD16<Int8>> {
        lanes .== Lanes(repeating: UInt8(ascii: byte))
    }
}
