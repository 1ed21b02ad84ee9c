import LogModel

/// Where a frame is in the source code. Each text is one line of valid UTF-8, and may be empty.
public struct FramePlace: Sendable {
    /// As printed. In Java, the package gives the directory.
    public private(set) var path: [UInt8] = []
    public private(set) var line: Int?
    public private(set) var function: [UInt8] = []
    /// The line of code, which Python and Gin print.
    public private(set) var source: [UInt8] = []
    public private(set) var isApplication = false

    public var isEmpty: Bool { path.isEmpty && function.isEmpty }

    mutating func reset() {
        path.removeAll(keepingCapacity: true)
        function.removeAll(keepingCapacity: true)
        source.removeAll(keepingCapacity: true)
        line = nil
        isApplication = false
    }

    mutating func set(_ frame: LocatedFrame, in trace: UnsafeRawBufferPointer, isEscaped: Bool) {
        reset()
        let file = trace[frame.path]
        if frame.language == .java && trace[..<file.startIndex].ends("(") && !file.isEmpty {
            var rest = trace[frame.function]
            while let (package, after) = rest.cut(at: "."), after.contains(UInt8(ascii: ".")) {
                OneLine.append(package, to: &path, after: "/")
                rest = after
            }
        }
        OneLine.append(file, to: &path, after: "/", isEscaped: isEscaped)
        OneLine.append(trace[frame.function], to: &function, isEscaped: isEscaped)
        OneLine.append(trace[frame.source], to: &source)
        line = file.isEmpty ? nil : Int(String(decoding: trace[frame.number], as: UTF8.self))
        isApplication = frame.owner >= .presumed
    }
}
