/// Rules out, in one pass over its capitals, that a line has the text of a request or a job.
struct OutcomeCues {
    private(set) var mayHaveRequest = false
    private(set) var mayHaveJob = false

    init(_ line: UnsafeRawBufferPointer) {
        var at = 0
        while at < line.count {
            // The last step overlaps the one before it.
            let start = max(0, min(at, line.count &- ByteLanes.count))
            var capitals = ByteLanes(padding: line, at: start).within("A"..."Z")
            while capitals != 0 {
                note(line, at: start &+ ByteLanes.first(capitals))
                capitals &= capitals &- 1
            }
            at &+= ByteLanes.count
        }
    }

    @inline(__always)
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
