/// Rules out, in one pass, that a line has the text of a request or a job.
struct OutcomeCues {
    private(set) var mayHaveRequest = false
    private(set) var mayHaveJob = false

    /// The starts of the words that ``note(_:at:)`` looks for.
    private static let starts = GramSet([
        ["GET?"], ["PUT?"], ["POST", "PATC", "OPTI"], ["CONN", "DONE", "DELE", "HEAD"],
        ["FAIL", "Fail", "JID-"], ["Comp", "Chun", "Job "], ["Requ", "REPO", "Sent"],
        ["Hard", "Task", "Work", "Proc"],
    ])

    init(_ line: UnsafeRawBufferPointer) {
        _ = Self.starts.occurs(in: line) {
            note(line, at: $0)
            return false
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
