/// A frame as Lambda's Go runtime logs it: `{"path":"shop/cart.go","line":12,"label":"total"}`.
struct GoLambdaFrame {
    private var path: LineText?
    private var number: LineText?
    private var label: LineText?

    mutating func add(_ value: LineText, key: LineText) {
        if key.equals("path") && value.ends(".go") { path = value }
        if key.equals("line") { number = value }
        if key.equals("label") { label = value }
    }

    /// Spells the frame as Go prints it, if it is one, and begins the next.
    mutating func end(appendingTo trace: inout [UInt8]) {
        defer { self = GoLambdaFrame() }
        guard let path, let number, let label else { return }
        // A label lacks its package, by which the frames of the runtime are known.
        let directory = path.dropLast(path.afterLast { $0 == UInt8(ascii: "/") }.count + 1)
        let isRuntime = directory.equals("runtime") || directory.ends("src/runtime")
        if isRuntime && label.equals("gopanic") {
            trace += "panic".utf8
        } else {
            if isRuntime { trace += "runtime.".utf8 }
            trace += label
        }
        trace += "(...)\n\t".utf8
        trace += path
        trace.append(UInt8(ascii: ":"))
        trace += number
        trace.append(0x0A)
    }
}
