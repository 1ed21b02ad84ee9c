import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import StoreAdmin
import TenantData
import WorkScheduling

/// The administrator's routes that only tokens have.
enum TokenRoutes {
    private static let path = "/sigyn/api/v1/tokens/*/"
    private static let replacedMax = 5

    static let all = [
        Route(path + "rotate", [.post], .admin, .open) { try await rotate($0) },
        Route(path + "previous", [.delete], .admin, .open) { call in
            let wantsReport = try call.wantsReport
            _ = try await AccountEditor(call, .token, named: call.name).update { $0.replaced = [] }
            return call.removalReply(reporting: wantsReport)
        },
    ]

    /// All earlier secrets end with the overlap at the latest, so that its end holds for each.
    private static func rotate(_ call: Call) async throws -> Reply {
        let hasBody = call.body.readableBytes > 0
        let request =
            hasBody ? try call.accountRequest(keys: ["overlap", "expires"]) : .members([])
        let terms = try AccountTerms(request, access: call.server.access)
        let editor = try AccountEditor(call, .token, named: call.name)
        let token = IssuedSecret.token.generate()
        let now = editor.accounts.clock.now()
        let (account, _) = try await editor.update { stored throws(APIError) in
            // A new end date does not revive or extend the old secret.
            let end = min(now.saturatingAdd(terms.overlap), stored.expires ?? .max)
            let last = StoredCredential.Replaced(
                hash: stored.hash, until: end, issuer: stored.issuer)
            let earlier = stored.replaced.map {
                StoredCredential.Replaced(
                    hash: $0.hash, until: min($0.until, end), issuer: $0.issuer)
            }
            stored.replaced = (earlier + [last]).filter { $0.until > now }
            guard stored.replaced.count <= replacedMax else {
                let remedy = "end their overlap first"
                throw APIError(
                    409, "\(replacedMax) old secrets of the token still work: \(remedy)\n")
            }
            try terms.apply(to: &stored)
            guard stored.expires ?? .max > now else {
                throw APIError(409, "the token has expired: give it a new end, with --expires\n")
            }
            stored.hash = IssuedSecret.digest(token.revealed)
            stored.renewed = now
            stored.renewedBy = call.scope.identity.author
        }
        let warnings = account.stored.replaced.dropLast().map {
            "the secret of an earlier rotation works until \(RFC3339.text($0.until))"
        }
        return try call.reply(
            about: account, adding: [("token", .text(token.revealed))], warnings: warnings)
    }
}
