import LogModel

extension StreamPolicy {
    /// The same for policies with the same selectors, and safe to store; empty if all streams are visible.
    public var identifier: String { Hex.text(fingerprint) }
}
