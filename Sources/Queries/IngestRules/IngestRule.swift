import LineRules

/// What the server does to some of a tenant's entries before it stores them, or at an age.
public struct IngestRule: Sendable {
    public enum Kind: String, CaseIterable, Sendable {
        case drop
        case sample
        case redact
    }

    public enum Action: Sendable {
        case drop
        case sample(Sampler)
        case redact(Redactor)

        public var kind: Kind {
            switch self {
            case .drop: .drop
            case .sample: .sample
            case .redact: .redact
            }
        }

        var sampler: Sampler? { if case .sample(let sampler) = self { sampler } else { nil } }
    }

    public let name: String
    /// Nil: all entries.
    public let selector: RuleSelector?
    public private(set) var action: Action
    /// The nanoseconds after which it applies to a stored entry; nil: it applies at ingestion.
    public var age: Int64?
    /// A hash of all settings but the name.
    public var fingerprint = ""
    /// Whether it was applied over the API, and is not from the overrides file.
    public var isStored = false

    public init(name: String, selector: RuleSelector?, action: Action) {
        self.name = name
        self.selector = selector
        self.action = action
    }

    public var replacement: [UInt8]? {
        if case .redact(let redactor) = action { redactor.mask.text } else { nil }
    }

    /// Returns the rule that neither masks these texts nor samples by them.
    public func sparing(_ replacements: Set<[UInt8]>) -> IngestRule {
        var rule = self
        switch action {
        case .drop: break
        case .sample(var sampler):
            sampler.replacements += replacements.subtracting(sampler.replacements)
            rule.action = .sample(sampler)
        case .redact(var redactor):
            redactor.mask.others += replacements.subtracting(redactor.mask.others).sorted {
                $1.lexicographicallyPrecedes($0)
            }
            rule.action = .redact(redactor)
        }
        return rule
    }
}
