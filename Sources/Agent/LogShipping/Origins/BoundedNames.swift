/// Limits the cardinality of a label whose values come from the input.
struct BoundedNames {
    private var names: Set<String> = []

    private static let countMax = 1000
    private static let nameBytesMax = 255

    /// Returns whether the name may be a value of the label.
    mutating func admits(_ name: String) -> Bool {
        guard (1...Self.nameBytesMax).contains(name.utf8.count) else { return false }
        if names.count < Self.countMax { names.insert(name) }
        return names.contains(name)
    }
}
