/// A label as `sort`, `distinct`, `in` and `approx_count_distinct` read it: a missing one is empty.
public struct RowField: Sendable {
    let name: Int32
    private let isError: Bool

    public init(_ name: String, names: inout RowNames) {
        self.name = names.number(name)
        isError = name == RowNames.error
    }

    @inline(__always)
    public func withValue<T>(in labels: borrowing RowLabels, _ body: (UnsafeRawBufferPointer) -> T) -> T {
        if isError { return Array((labels.error ?? "").utf8).withUnsafeBytes(body) }
        return labels.withValue(name, body) ?? body(UnsafeRawBufferPointer(start: nil, count: 0))
    }
}
