/// The filters of a query, as far as storage can evaluate them.
public typealias RowPredicate = PredicateTree<RowTest>

/// A leaf of a ``RowPredicate``.
public enum RowTest: Sendable {
    /// The line holds the factors. Unless `isExact`, that is necessary but not sufficient.
    case line(LineFactors, isExact: Bool)
    /// A metadata value holds the factors, which is necessary but not sufficient. See ``SearchedMetadata``.
    case metadataValue(LineFactors)
    case label(any LabelPredicate)
    /// A label predicate that gets stricter while the query runs, as the cutoff of a `sort` does. Nil: every row passes so far.
    case dynamic(LabelOrigin, current: @Sendable () -> (any LabelPredicate)?)
    /// The line spells one of the literals, provided that these labels are parsed from it.
    case literals([ValueLiteral], parsedLabels: [String])
    /// The line passes the stages of the query, provided that these labels are parsed from it.
    case stages(any LineTester, parsedLabels: [String])

    /// The label names that must be bound to evaluate it.
    public var names: [String] {
        switch self {
        case .line, .metadataValue: []
        case .label(let label): label.origin.names
        case .dynamic(let origin, _): origin.names
        case .literals(_, let names), .stages(_, let names): names
        }
    }

    public var label: (any LabelPredicate)? { if case .label(let label) = self { label } else { nil } }
}

/// A test of one label: `status >= 500`.
///
/// Storage knows no parsers. It shows each template, learns which slot has the value, and then asks for a verdict value by value.
public protocol LabelPredicate: Sendable {
    var origin: LabelOrigin { get }

    /// The only values that may pass; empty: they are not known.
    var values: [[UInt8]] { get }

    /// The same, if lines must spell them out.
    var literals: [ValueLiteral] { get }

    /// A line without them has the verdict of a missing label; nil: none are known.
    var cues: FieldCues? { get }

    /// It takes the place of the cues for shapes.
    var shapes: (any ShapeReader)? { get }

    /// A value of only hexadecimal digits fails unless it begins with one of these; nil: any may pass.
    var hexPrefixes: HexPrefixes? { get }

    /// Returns where the value is in lines of this template; nil: that differs from line to line.
    func use(of template: TemplateText) -> TemplateUse?

    /// For JSON lines without a template: whether the value at each path matters.
    func uses(of paths: KeyPaths) -> [KeyUse]

    /// - Parameter value: as the line spells it.
    func verdict(ofField value: UnsafeRawBufferPointer) -> ValueVerdict

    /// - Parameter value: as metadata stores it; nil: the row has no such label.
    func verdict(ofLabel value: UnsafeRawBufferPointer?) -> ValueVerdict
}

extension LabelPredicate {
    /// The verdict of all lines of a template whose value is in no slot.
    public func verdict(withoutSlot use: TemplateUse) -> ValueVerdict {
        use.before.isEmpty ? verdict(ofLabel: nil) : use.before.withUnsafeBytes(verdict(ofField:))
    }

    /// Whether a row may pass that has the name neither in its stream nor in its metadata.
    public var mayPassWithoutMetadata: Bool { origin.parsing != .never || verdict(ofLabel: nil) != .fails }
}

extension PredicateTree where Leaf == RowTest {
    public init(_ conditions: [LineCondition]) { self = .all(conditions.map(\.predicate)) }

    /// Nil unless it is a line filter.
    public var lineCondition: LineCondition? {
        switch self {
        case .leaf(.line(let factors, let isExact)): LineCondition(factors, isExact: isExact)
        case .not(.leaf(.line(let factors, let isExact))): LineCondition(factors, isExact: isExact, isNegative: true)
        default: nil
        }
    }

    /// The same conjuncts, of which the dynamic ones have their present value.
    public var current: RowPredicate {
        .all(
            conjuncts.map { conjunct in
                guard case .leaf(.dynamic(_, let current)) = conjunct, let label = current() else { return conjunct }
                return .leaf(.label(label))
            })
    }
}

extension LineCondition {
    public var predicate: RowPredicate {
        let test = RowPredicate.leaf(.line(factors, isExact: isExact))
        return isNegative ? .not(test) : test
    }
}
