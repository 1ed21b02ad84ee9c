/// A set of label names: some names, or all but some.
package struct NameSet: Sendable, Equatable, ExpressibleByArrayLiteral {
    private var names: Set<String>
    private var isComplement = false

    package static let all = NameSet([]).complement
    /// Stands for the error of a row, which is not a label: a parsed key named `__error__` does not set it.
    static let error: NameSet = ["(error)"]

    private static let extractedSuffix = "_extracted"

    package init(_ names: some Sequence<String>) { self.names = Set(names) }

    package init(arrayLiteral names: String...) { self.names = Set(names) }

    /// Nil if the set is infinite.
    var members: Set<String>? { isComplement ? nil : names }

    var complement: NameSet {
        var other = self
        other.isComplement.toggle()
        return other
    }

    func contains(_ name: String) -> Bool { names.contains(name) != isComplement }

    func union(_ other: NameSet) -> NameSet {
        switch (isComplement, other.isComplement) {
        case (false, false): NameSet(names.union(other.names))
        case (false, true): NameSet(other.names.subtracting(names)).complement
        case (true, false): NameSet(names.subtracting(other.names)).complement
        case (true, true): NameSet(names.intersection(other.names)).complement
        }
    }

    func subtracting(_ other: NameSet) -> NameSet { complement.union(other).complement }

    func intersection(_ other: NameSet) -> NameSet { subtracting(other.complement) }

    func overlaps(_ other: NameSet) -> Bool { intersection(other) != [] }

    /// Adds ``error`` where `__error__` or `__error_details__` shows it.
    package var withError: NameSet { contains(RowNames.error) || contains(RowNames.errorDetails) ? union(.error) : self }

    /// Adds `app` for `app_extracted`, which is where a value of `app` goes when the row has that label already.
    var withSources: NameSet {
        if isComplement { return .all }
        var all = names
        for var name in names {
            while name.hasSuffix(Self.extractedSuffix) {
                name.removeLast(Self.extractedSuffix.count)
                all.insert(name)
            }
        }
        return NameSet(all)
    }
}
