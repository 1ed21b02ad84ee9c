import LogModel

/// The label `severity`, in PagerDuty's terms.
enum AlertSeverity: Int, Comparable {
    case info, warning, error, critical

    /// An unknown severity becomes `error`, which PagerDuty treats as urgent.
    init(_ labels: Labels) {
        switch labels["severity"]?.lowercased() {
        case "critical", "page": self = .critical
        case "warning", "warn": self = .warning
        case "info": self = .info
        default: self = .error
        }
    }

    static func < (left: AlertSeverity, right: AlertSeverity) -> Bool {
        left.rawValue < right.rawValue
    }
}
