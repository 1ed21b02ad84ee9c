import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import StoreAdmin
import TenantData

extension Call {
    private static let accountBytesMax = 8 << 10

    /// Parses the body. Errors quote nothing of it, because it may have a password.
    func accountRequest(keys: [String]) throws(APIError) -> JSONValue {
        guard body.readableBytes <= Self.accountBytesMax else {
            throw APIError(413, "the request exceeds \(Self.accountBytesMax >> 10) KiB\n")
        }
        let expected = "a JSON object with no keys other than \(keys.joined(separator: ", "))"
        let invalid = APIError(400, "invalid request: expected \(expected)\n")
        let json: JSONValue
        do { json = try JSONValue(parsing: Array(body.readableBytesView)) } catch { throw invalid }
        guard let names = json.object?.map(\.name),
            names.count == Set(names).intersection(keys).count
        else { throw invalid }
        return json
    }

    /// Returns the entry as the listing has it.
    ///
    /// - Parameter secret: a new token or invitation, which no other response has.
    func reply(about account: Account, adding secret: Grant.Members = [], warnings: [String] = [])
        throws(APIError) -> Reply
    {
        var warnings = warnings + backupWarnings
        let all = try ready().accounts.snapshot.accounts
        if let owner = account.stored.owner, account.isLimitedByOwner(among: all) {
            warnings.append("the token is limited to the rights and the end date of \(owner)")
        }
        if account.kind == .user && account.isAdministrator && account.stored.expires != nil {
            warnings.append("an administrator can change their own end date, and create tokens")
        }
        let members = try AccountListing(self).members(of: account)
        return .uncached(members + secret + [("warnings", Grant.texts(warnings))])
    }

    /// Not empty if a backup location, or the original of a copy, lacks the latest change of users,
    /// tokens or receivers.
    var backupWarnings: [String] {
        guard services?.isPassive == true else { return services?.backups.locations.warnings ?? [] }
        return ["this server is a passive copy, so its original lacks the change"]
    }

    /// Returns 204 unless the client has asked for a report, and there are warnings.
    func removalReply(reporting wantsReport: Bool) -> Reply {
        let warnings = wantsReport ? backupWarnings : []
        return warnings.isEmpty
            ? Reply(.noContent) : .uncached([("warnings", Grant.texts(warnings))])
    }

    var wantsReport: Bool { get throws { try form()["report"] == "true" } }

    /// What a first credential would do to the server's clients.
    var closingWarnings: [String] {
        if server.access.isOn { return [] }
        return [
            "The first administrator turns authentication on, permanently. Agents, Grafana and "
                + "Prometheus are rejected until they have a token, and some agents drop their lines "
                + "after retrying for a few minutes."
        ]
    }
}

extension Reply {
    /// A JSON object that may have a secret.
    static func uncached(_ members: Grant.Members) -> Reply {
        var reply = Reply.json(Array(JSONValue.members(members).text.utf8))
        reply.headers[.cacheControl] = "no-store"
        return reply
    }
}
