#if DEBUG
    import Glibc
#endif

/// A protection against losing data. A debug build disables the one named by `SIGYN_TEST_DISABLE_SAFEGUARD`, so that
/// `make check SUITE=safeguards` can show that the tests notice. In a release build all are constant and enabled.
public enum Safeguard: String, Sendable {
    case storeIdentity
    case conditionProbe
    case rollbackDetection
    case checksums
    case adoption
    case walRecovery
    case retentionGrace
    case clockJump
    case erasureBeforeProcessed
    case gapReporting
    case damageIsolation
    case spaceReserve
    case backupLineage
    case backupVerification

    #if DEBUG
        private static let disabled = getenv("SIGYN_TEST_DISABLE_SAFEGUARD").flatMap { Safeguard(rawValue: String(cString: $0)) }

        public var isEnabled: Bool { self != Self.disabled }
    #else
        public var isEnabled: Bool { true }
    #endif
}
