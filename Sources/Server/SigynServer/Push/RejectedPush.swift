import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerSupport
import TenantData

/// The request of a push, and its sender.
struct PushOrigin {
    let request: RouteRequest
    /// Empty if the request was rejected before its tenant was known.
    let tenant: String
    /// Nil if the sender is unknown.
    let identity: Identity?
    /// The credential of a sender that was refused, if it is known.
    var refusedName = ""
    /// Whether this is the part of the push with internal streams.
    var isInternal = false

    var isImport: Bool { request.header(ImportHeader.name) == "1" }

    /// logship and imports send a push again in halves after 413.
    var dividesLargePushes: Bool { isImport || request.header("User-Agent") == "logship" }

    /// See ``StreamProgress/client``.
    var client: Int64 {
        let address = request.header("X-Forwarded-For") ?? Connection.current?.address ?? ""
        let agent = request.header("User-Agent") ?? ""
        return Int64(CRC32C.checksum(Array(address.utf8) + agent.utf8))
    }
}

/// The event that a push, or a part of it, was not stored. It is the same for every protocol.
struct RejectedPush {
    let origin: PushOrigin
    /// It has no entries if the request was not decoded, and no streams if they were not validated.
    let part: PushRejections.Group
    /// The accepted streams of the same push.
    var others: [PushedEntries.Stream] = []

    /// Invalid documents belong to the service of the others, if that is one. Other undecoded entries have none.
    var entriesByService: [String: Int] {
        guard part.streams.isEmpty else {
            return Dictionary(
                part.streams.map { (LostEntries.service(of: $0.labels), $0.count) },
                uniquingKeysWith: +)
        }
        // A push that was rejected as a whole may have had no entries left.
        if part.count == 0 && [.blocked, .quota].contains(part.reason) { return [:] }
        guard !part.items.isEmpty else { return ["": part.count] }
        let services = Set(others.map { LostEntries.service(of: $0.labels) })
        return [services.count == 1 ? services.first ?? "" : "": part.count]
    }

    /// The label `reason` of `sigyn_push_refused_entries_total`, which groups the reasons.
    var metricLabel: String {
        switch part.reason {
        case .blocked: "blocked"
        case .quota: "quota"
        case .rateLimited: "rate_limited"
        case .streamRateLimited, .streamLimit: "stream_limited"
        case .overloaded, .unavailable: "unavailable"
        default: "invalid"
        }
    }
}

/// Passes each ``RejectedPush`` to all of its readers.
struct RejectionRecorder: Sendable {
    let metrics: ServerMetrics
    let log: RejectionLog
    /// These two are nil until the store is open.
    var attempts: PushAttempts?
    var activity: ActivityTable?
    var clock = WallClock.system

    func record(
        _ rejections: PushRejections, of origin: PushOrigin,
        beside others: [PushedEntries.Stream] = []
    ) {
        for part in rejections.groups {
            let push = RejectedPush(origin: origin, part: part, others: others)
            metrics.refusedEntries(part.count, reason: push.metricLabel)
            let source = Rejection.Source(origin, reason: part.reason)
            log.record(source, entries: part.count, message: part.example, now: clock.now())
            // An unknown sender must not be able to raise or hold alerts.
            guard origin.identity != nil else { continue }
            attempts?.record(push)
            activity?.record(push)
        }
    }

    /// Records an error that rejects a whole request.
    func record(_ error: APIError, entries: Int = 0, of origin: PushOrigin) {
        var whole = PushRejections()
        whole.add(RejectionReason(status: error.status), count: entries, example: error.message)
        record(whole, of: origin)
    }
}
