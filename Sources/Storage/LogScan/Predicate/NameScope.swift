/// What a query knows about the source of a label, before it sees any data.
public struct LabelOrigin: Sendable, Equatable {
    public enum Parsing: Sendable, Equatable {
        /// No parser can set the label.
        case never
        /// A parser may set it, in a way that templates do not reveal.
        case untraced
        /// Templates reveal its slot. These labels become the line first, as `log` does in `| json | line_format "{{.log}}" | json`.
        case traced(lineSources: [String])
    }

    public enum Place: Sendable { case stream, metadata, line }

    public let name: String
    public let parsing: Parsing
    /// The only place that is read, whether or not another hides it; nil: the first that has the name.
    public let place: Place?

    public init(_ name: String, _ parsing: Parsing, only place: Place? = nil) {
        self.place = place
        self.name = name
        self.parsing = parsing
    }

    /// The names of stream labels and metadata that its binding depends on.
    public var names: [String] {
        guard case .traced(let sources) = parsing else { return [name] }
        return place == .line ? sources : [name] + sources
    }
}

/// The names that some rows may have before any stage runs. This is the only code that knows which source of a label hides which.
public struct NameScope: Sendable {
    /// Where a label comes from.
    public enum Binding: Sendable {
        case stream
        /// In the rows whose metadata has the name.
        case metadata
        /// ``LabelPredicate/use(of:)`` says for each template which slot or part of one it is, or that the lines lack it.
        case line
        case absent
        case unknown
    }

    private let streamLabels: Set<String>
    private let metadataNames: Set<String>

    public init(streamLabels: Set<String> = [], metadataNames: Set<String> = []) {
        self.streamLabels = streamLabels
        self.metadataNames = metadataNames
    }

    /// A stream label hides metadata of its name, and both hide a parsed field. The hidden value gets the suffix `_extracted`.
    public func binding(of origin: LabelOrigin) -> Binding {
        if origin.place ?? .stream == .stream && streamLabels.contains(origin.name) { return .stream }
        if origin.place ?? .metadata == .metadata && metadataNames.contains(origin.name) { return .metadata }
        switch origin.parsing {
        case .never: return .absent
        case .untraced: return .unknown
        case .traced(let sources): return comeFromLine(sources) ? .line : .unknown
        }
    }

    /// Whether nothing hides the parsed fields of these names.
    public func comeFromLine(_ names: [String]) -> Bool {
        names.allSatisfy { binding(of: LabelOrigin($0, .traced(lineSources: []))) == .line }
    }

    /// Whether a test says anything about these rows that takes their lines to find out.
    public func needsLines(_ test: RowTest) -> Bool {
        switch test {
        // Line filters leave fewer rows whose metadata has to be rendered.
        case .line, .metadataValue: true
        case .label(let label): binding(of: label.origin) == .line
        case .dynamic: false
        case .literals(_, let names), .stages(_, let names): comeFromLine(names)
        }
    }
}
