import HTTPServer
import HTTPTypes
import LogModel
import Logging
import LokiAPI
import TenantData

/// The pushes of one client that were rejected, wholly or in part, for one reason.
struct Rejection: Sendable, Equatable {
    struct Source: Sendable, Hashable {
        /// Empty if the request was rejected before its tenant was known.
        var tenant: String
        /// A ``RejectionReason``; a peer may know more of them.
        var reason: String
        var address: String
        var credential: String
        /// These two are the client's claims.
        var forwardedFor: String
        var userAgent: String
    }

    var source: Source
    /// The entries that were decoded; an invalid request adds none.
    var entries = 0
    var requests = 0
    var first: Timestamp
    var last: Timestamp
    /// Of the latest request.
    var message = ""
}

extension Rejection.Source {
    private static let headerLengthMax = 120

    init(_ origin: PushOrigin, reason: RejectionReason?) {
        func header(_ name: String) -> String { String((origin.request.header(name) ?? "").unicodeScalars.prefix(Self.headerLengthMax)) }
        self.init(
            tenant: origin.tenant, reason: reason?.rawValue ?? "", address: Connection.current?.address ?? "",
            credential: origin.identity?.name ?? origin.refusedName, forwardedFor: header("X-Forwarded-For"),
            userAgent: header("User-Agent"))
    }

    /// The fields that identify the client in the server's log, and `details`. Empty ones are omitted.
    func logMetadata(with details: [String: String]) -> Logger.Metadata {
        let values = [
            "tenant": tenant, "reason": reason, "client": address, "credential": credential,
            "forwarded_for": forwardedFor, "user_agent": userAgent,
        ]
        return values.merging(details) { $1 }.filter { !$0.value.isEmpty }.mapValues { .string($0) }
    }
}

/// The JSON of the API, which peers also exchange.
extension Rejection {
    func write(to object: inout JSONObject) {
        object.string("tenant", source.tenant)
        object.string("reason", source.reason)
        object.string("address", source.address)
        object.string("credential", source.credential)
        object.string("claimedAddress", source.forwardedFor)
        object.string("claimedUserAgent", source.userAgent)
        object.int("entries", entries)
        object.int("requests", requests)
        object.time("first", first)
        object.time("last", last)
        object.string("message", message)
    }

    init(_ json: JSONValue) throws(FormatError) {
        func required<T>(_ name: String, _ read: (JSONValue) -> T?) throws(FormatError) -> T {
            guard let value = json[name].flatMap(read) else { throw FormatError(.invalid("a rejection has no valid \(name)"), at: 0) }
            return value
        }
        func time(_ value: JSONValue) -> Timestamp? { value.string.flatMap { Timestamp($0) } }
        source = try Source(
            tenant: required("tenant", \.string), reason: required("reason", \.string), address: required("address", \.string),
            credential: required("credential", \.string), forwardedFor: required("claimedAddress", \.string),
            userAgent: required("claimedUserAgent", \.string))
        entries = Int(try required("entries", \.integer))
        requests = Int(try required("requests", \.integer))
        first = try required("first", time)
        last = try required("last", time)
        message = try required("message", \.string)
    }

    /// Adds the rejections of the same source by another node, or by a later request.
    mutating func merge(_ other: Rejection) {
        entries &+= other.entries
        requests &+= other.requests
        first = min(first, other.first)
        if other.last >= last { message = other.message }
        last = max(last, other.last)
    }
}
