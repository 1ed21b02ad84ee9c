/// An exception's type and message, each one line of valid UTF-8.
public struct ExceptionText: Sendable, Equatable {
    /// With its package. It is `panic` for a panic, and empty if the trace names none.
    public internal(set) var type: [UInt8] = []
    public internal(set) var message: [UInt8] = []

    public var isEmpty: Bool { type.isEmpty && message.isEmpty }

    /// Names that say nothing without the one before them: `Order.DoesNotExist`.
    private static let dependentNames = Vocabulary("error exception doesnotexist timeout")

    mutating func reset() {
        type.removeAll(keepingCapacity: true)
        message.removeAll(keepingCapacity: true)
    }

    /// Appends `Type: message`, without the type's package.
    func append(to line: inout [UInt8], after separator: StaticString = "") {
        type.withUnsafeBytes { type in
            var name = type[...].afterLast { $0.isOne(of: ".\\") }
            if Self.dependentNames.contains(name) {
                let owner = type[..<name.startIndex].dropLast().afterLast { $0.isOne(of: ".\\") }
                if !owner.equals("lang") && !owner.equals("System") {
                    name = type[owner.startIndex...]
                }
            }
            OneLine.append(name, to: &line, after: separator)
        }
        OneLine.append(message, to: &line, after: type.isEmpty ? separator : ": ")
    }
}
