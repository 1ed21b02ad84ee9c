/// A set of what a predicate prunes: blocks of a segment, or rows of a block.
public protocol UnitSet {
    var isEmpty: Bool { get }
    mutating func formUnion(_ other: Self)
    mutating func formIntersection(_ other: Self)
    mutating func subtract(_ other: Self)
}

extension UnitSet {
    @inlinable
    public func without(_ other: Self) -> Self {
        var rest = self
        rest.subtract(other)
        return rest
    }
}

/// The verdicts of a predicate: units outside `possible` fail, and those in `certain` pass.
public struct Matches<Units: UnitSet> {
    public var possible: Units
    /// A subset of `possible`.
    public var certain: Units

    @inlinable
    public init(possible: Units, certain: Units) {
        self.possible = possible
        self.certain = certain
    }

    @inlinable public init(exactly units: Units) { self.init(possible: units, certain: units) }

    @inlinable public init(atMost units: Units) { self.init(possible: units, certain: units.without(units)) }

    @inlinable public var undecided: Units { possible.without(certain) }

    @inlinable
    public func restricted(to units: Units) -> Matches {
        var matches = self
        matches.possible.formIntersection(units)
        matches.certain.formIntersection(units)
        return matches
    }

    @inlinable
    static func all<Child, Failure>(_ children: [Child], among units: Units, _ test: (Child, Units) throws(Failure) -> Matches)
        throws(Failure) -> Matches
    {
        var matches = Matches(exactly: units)
        for child in children where !matches.possible.isEmpty {
            let found = try test(child, matches.possible)
            matches.possible = found.possible
            matches.certain.formIntersection(found.certain)
        }
        return matches
    }

    @inlinable
    public static func any<Child, Failure>(_ children: [Child], among units: Units, _ test: (Child, Units) throws(Failure) -> Matches)
        throws(Failure) -> Matches
    {
        var matches = Matches(exactly: units.without(units))
        var left = units
        for child in children where !left.isEmpty {
            let found = try test(child, left)
            matches.possible.formUnion(found.possible)
            matches.certain.formUnion(found.certain)
            left.subtract(found.certain)
        }
        return matches
    }
}
