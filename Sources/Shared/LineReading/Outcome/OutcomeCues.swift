/// Rules out, in one pass over its capitals, that a line has the text of a request or a job.
struct OutcomeCues {
    private(set) var mayHaveRequest = false
    private(set) var mayHaveJob = false

    /// The starts of the words that ``note(_:at:)`` looks for. User agents have many other capitals.
    private static let starts = PairFilter(
        "Co Ch CO DE DO FA Fa GE HE Ha Jo JI OP PO PU PA Pr Re RE Se Ta Wo")

    init(_ line: UnsafeRawBufferPointer) {
        let starts = Self.starts
        // No cue is so short that it begins in the last two bytes.
        let end = line.count &- 2
        var at = 0
        while at &+ ByteLanes.count < line.count {
            var capitals = ByteLanes(line, at: at).capitals
            while capitals != 0 {
                let start = at &+ ByteLanes.first(capitals)
                if starts.mayContain(line[start], line[start &+ 1]) { note(line, at: start) }
                capitals &= capitals &- 1
            }
            at &+= ByteLanes.count
        }
        while at < end {
            if starts.mayContain(line[at], line[at &+ 1]) { note(line, at: at) }
            at &+= 1
        }
    }

    @inline(never)
    private mutating func note(_ line: UnsafeRawBufferPointer, at start: Int) {
        @inline(__always) func has(_ word: StaticString) -> Bool { line.has(word, at: start) }
        switch Unicode.Scalar(line[start]) {
        case "C": if has("Comp") || has("Chun") || has("CONN") { mayHaveRequest = true }
        case "D":
            if has("DELE") { mayHaveRequest = true }
            if has("DONE") { mayHaveJob = true }
        case "F": if has("FAIL") || has("Fail") { mayHaveJob = true }
        case "G": if has("GET") { mayHaveRequest = true }
        case "H":
            if has("HEAD") { mayHaveRequest = true }
            if has("Hard") { mayHaveJob = true }
        case "J": if has("Job ") || has("JID-") { mayHaveJob = true }
        case "O": if has("OPTI") { mayHaveRequest = true }
        case "P":
            if has("POST") || has("PUT") || has("PATC") { mayHaveRequest = true }
            if has("Processed:") { mayHaveJob = true }
        case "R":
            if has("Request fin") { mayHaveRequest = true }
            if has("REPO") { mayHaveJob = true }
        case "S": if has("Sent") { mayHaveRequest = true }
        case "T": if has("Task") { mayHaveJob = true }
        case "W": if has("Worker ") { mayHaveJob = true }
        default: break
        }
    }

    /// False if no field of the line can end a request or a job.
    static func mayHaveKeys(_ line: UnsafeRawBufferPointer) -> Bool {
        Request.mayHaveKeys(line) || line.end(of: "utcome") != nil || line.end(of: "jid") != nil
    }
}

/// Rules out most pairs of bytes that are not among some given ones.
private struct PairFilter {
    private var bits = SIMD4<UInt64>()

    init(_ pairs: String) {
        for pair in pairs.utf8.split(separator: 0x20).map(Array.init) {
            let bit = Self.bit(pair[0], pair[1])
            bits[bit >> 6] |= 1 &<< UInt64(bit)
        }
    }

    @inline(__always)
    func mayContain(_ first: UInt8, _ second: UInt8) -> Bool {
        let bit = Self.bit(first, second)
        return bits[bit >> 6] &>> UInt64(bit) & 1 == 1
    }

    @inline(__always)
    private static func bit(_ first: UInt8, _ second: UInt8) -> Int { Int(first &* 29 &+ second) }
}
