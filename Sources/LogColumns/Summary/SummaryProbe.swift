import LogModel
import LogScan

/// The filters of a request, prepared for ``SegmentSummary``s.
public struct SummaryProbe: Equatable, Sendable {
    indirect enum Factors: Equatable, Sendable {
        case needle(NeedleKeys)
        case all([Factors])
        case any([Factors])

        /// Nil if a summary cannot tell anything.
        init?(_ factors: LineFactors) {
            switch factors {
            case .anything: return nil
            case .needle(let needle):
                let keys = NeedleKeys(needle)
                if keys.isEmpty { return nil }
                self = .needle(keys)
            case .all(let factors):
                let known = factors.compactMap(Factors.init)
                if known.isEmpty { return nil }
                self = .all(known)
            case .any(let factors):
                let known = factors.compactMap(Factors.init)
                if known.count < factors.count { return nil }
                self = .any(known)
            }
        }
    }

    /// A label that rows must have.
    struct Label: Equatable, Sendable {
        /// Its name, and for a field also the labels that the line is made from.
        var names: [String]
        var nameHashes: [UInt8]
        /// It has one of these; empty: any value may pass.
        var values: [NeedleKeys]

        init(_ names: [String], values: [NeedleKeys]) {
            (self.names, self.values) = (names, values.contains(where: \.isEmpty) ? [] : values)
            nameHashes = names.map { Array($0.utf8).withUnsafeBytes(SegmentSummary.hash(ofName:)) }
        }
    }

    /// What the line or a metadata value must hold.
    struct Text: Equatable, Sendable {
        /// Nil: any block may hold it.
        var factors: Factors?
        var isOnlyInMetadata: Bool
    }

    private(set) var lines: [Factors]
    private(set) var texts: [Text]
    private(set) var fields: [Label] = []
    private(set) var metadata: [Label] = []

    /// Nil if the request has nothing to prune by.
    public init?(_ request: ScanRequest) {
        if request.isPlain { return nil }
        lines = request.conditions.filter { !$0.isNegative }.compactMap { Factors($0.factors) }
        texts = request.textFilters.map { Text(factors: Factors($0), isOnlyInMetadata: request.excludesLines(holding: $0)) }
        for filter in request.valueFilters {
            let keys = filter.literals.map { NeedleKeys($0.needle, isDelimited: $0.isDelimited) }
            let field = Label(filter.labels + request.lineSources, values: keys)
            if !field.values.isEmpty { fields.append(field) }
        }
        for filter in request.metadataFilters where !filter.mayPass(nil) {
            let values = filter.value.map { [$0] } ?? filter.alternatives
            let keys = values.contains(where: \.isEmpty) ? [] : values.map { NeedleKeys(LineNeedle($0), isDelimited: true) }
            metadata.append(Label([filter.name], values: keys))
        }
        if lines.isEmpty && texts.isEmpty && fields.isEmpty && metadata.isEmpty { return nil }
    }

    /// Returns the probe for streams that may have these labels, which hide fields and metadata of the same name.
    public func without(labels isHidden: (String) -> Bool) -> SummaryProbe {
        var probe = self
        probe.fields.removeAll { $0.names.contains(where: isHidden) }
        probe.metadata.removeAll { $0.names.contains(where: isHidden) }
        return probe
    }
}
