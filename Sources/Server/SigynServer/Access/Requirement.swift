import TenantData

/// What a route asks of a request where credentials are needed at all.
enum Requirement: Sendable, Equatable {
    /// Nobody is asked.
    case nothing
    /// Nothing where `auth.ready_open` is on, else any credential.
    case ready
    /// Nothing where `auth.metrics_open` is on, else the right `metrics`.
    case metrics
    /// Any credential, whatever its rights.
    case credential
    case push
    case read
    case rules
    case admin
    /// An unrestricted administrator, or the holder of the setup link. It applies to an open server too.
    case management
    /// The holder of the setup link or of an invitation.
    case link

    /// Nil where any credential will do.
    var rights: Rights? {
        switch self {
        case .nothing, .ready, .credential, .link: nil
        case .metrics: .metrics
        case .push: .push
        case .read: .read
        case .rules: .rules
        case .admin, .management: .admin
        }
    }
}
