/// A label set that ``Relabeling`` rules read and change.
public protocol Relabelable {
    var labelNames: [String] { get }
    /// Returns an empty value for a missing label.
    func labelValue(of name: String) -> [UInt8]
    /// Appends the value that `source_labels` reads under this name, which may come from outside the labels.
    func appendSourceValue(of name: String, to output: inout [UInt8])
    /// An empty value removes the label.
    mutating func setLabel(_ name: String, to value: [UInt8])
}

extension Labels: Relabelable {
    public var labelNames: [String] { pairs.map(\.name) }

    public func labelValue(of name: String) -> [UInt8] { withValue(of: name) { Array($0) } ?? [] }

    public func appendSourceValue(of name: String, to output: inout [UInt8]) { withValue(of: name) { output.append(contentsOf: $0) } }

    public mutating func setLabel(_ name: String, to value: [UInt8]) {
        self[name] = value.isEmpty ? nil : String(decoding: value, as: UTF8.self)
    }
}
