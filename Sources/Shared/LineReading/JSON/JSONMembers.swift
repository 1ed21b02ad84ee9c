/// Walks the members of one object, leniently; `fault` says why it stopped early.
public struct JSONMembers {
    public struct Member {
        public var key: Range<Int>
        public var keyIsEscaped: Bool
        public var value: JSONScan.Value
    }

    private let line: UnsafeRawBufferPointer
    private let end: Int
    private var at: Int
    private var isDone = false
    public private(set) var fault: JSONScan.Fault?

    public init(_ line: UnsafeRawBufferPointer, _ from: Int, _ end: Int) {
        self.line = line
        self.end = end
        at = from
        guard let open = JSONScan.token(line, from, end), line[open] == UInt8(ascii: "{") else {
            stop(.object)
            return
        }
        guard let first = JSONScan.token(line, open + 1, end) else {
            stop(.malformed)
            return
        }
        at = first
    }

    private mutating func stop(_ fault: JSONScan.Fault?) {
        isDone = true
        self.fault = fault
    }

    public mutating func next() -> Member? {
        guard !isDone else { return nil }
        if line[at] == UInt8(ascii: "}") {
            isDone = true
            return nil
        }
        guard line[at] == UInt8(ascii: "\"") else { return failed(.object) }
        guard let key = JSONScan.stringEnd(line, at + 1, end) else { return failed(.malformed) }
        let range = at + 1..<key.quote
        guard let colon = JSONScan.token(line, key.quote + 1, end), line[colon] == UInt8(ascii: ":")
        else { return failed(.malformed) }
        switch JSONScan.value(line, colon + 1, end) {
        case .fault(let fault): return failed(fault)
        case .value(let value):
            step(behind: value.end)
            return Member(key: range, keyIsEscaped: key.isEscaped, value: value)
        }
    }

    /// Goes to the next key or the closing brace; a fault here shows only after this member was
    /// given out.
    private mutating func step(behind valueEnd: Int) {
        guard let next = JSONScan.token(line, valueEnd, end) else { return stop(.array) }
        switch line[next] {
        case UInt8(ascii: "}"): stop(nil)
        case UInt8(ascii: ","):
            guard let key = JSONScan.token(line, next + 1, end) else { return stop(.array) }
            at = key
        default: stop(.object)
        }
    }

    private mutating func failed(_ fault: JSONScan.Fault) -> Member? {
        stop(fault)
        return nil
    }
}

/// Walks the elements of one array, up to its end or its first syntax error.
public struct JSONElements {
    private let line: UnsafeRawBufferPointer
    private var rest: Range<Int>

    /// - Parameter array: with its brackets.
    public init(_ line: UnsafeRawBufferPointer, _ array: Range<Int>) {
        self.line = line
        rest = array
    }

    public mutating func next() -> JSONScan.Value? {
        let end = rest.upperBound
        guard let sign = JSONScan.token(line, rest.lowerBound, end), line[sign].isOne(of: "[,"),
            case .value(let value) = JSONScan.value(line, sign + 1, end)
        else { return nil }
        rest = value.end..<end
        return value
    }
}
