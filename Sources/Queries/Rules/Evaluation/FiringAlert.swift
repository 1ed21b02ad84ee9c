import LogModel

/// What a firing alert says about the state of its service.
public struct FiringAlert: Sendable {
    public let name: String
    public let labels: Labels
    /// Such as "failure rate is 20 %"; nil if its rule has no words for it.
    public let statement: String?
    public let isSevere: Bool
    /// Whether it fires because too few lines arrive.
    public let isSilence: Bool
    /// Whether its condition has ended, so that only `keep_firing_for` holds it.
    public let isRecovering: Bool

    init(_ alert: Alert, rule: CompiledRule?) {
        name = alert.name
        labels = alert.labels
        statement = rule?.meaning.isSearch == true ? rule?.meaning.statement(of: alert.value) : nil
        isSevere = AlertSeverity(alert.labels) > .warning
        isSilence = rule.flatMap { AlertLines($0, series: alert.series) }?.isSilence == true
        isRecovering = alert.missingSince != nil && alert.annotation(Alert.heldAnnotation) == nil
    }
}
