import HTTPServer
import IngestRules
import LogModel
import LogParsing
import LokiAPI
import ServerConfig

/// Whether the server joins the lines of a push, or why it does not.
enum LineJoining: String, CaseIterable, Sendable {
    case joins
    /// The tenant does not have `limits.join_lines`.
    case off
    /// logship reads lines again after a failure, and batches them differently. It joins them itself.
    case leftToAgent = "agent"
    /// The client wants its lines as they are.
    case declined

    /// Applies if lines may have any size.
    private static let entryBytesMax = 1 << 20

    init(_ request: RouteRequest, limits: TenantLimits) {
        let wish = request.header(JoinHeader.name)
        if wish == "false" || request.header(ImportHeader.name) == "1" {
            self = .declined
        } else if wish == nil && request.header("User-Agent") == "logship" {
            self = .leftToAgent
        } else {
            self = limits.validator.limits.joinLines ? .joins : .off
        }
    }

    /// - Throws: if the push's budget is exhausted.
    func apply(to push: inout DecodedPush, limits: TenantLimits) throws(APIError) {
        guard self == .joins else { return }
        let lineBytesMax = limits.validator.limits.maxLineSize
        var bytesMax = lineBytesMax > 0 ? lineBytesMax : Self.entryBytesMax
        // A mask can be longer than its text, and must not get a joined entry rejected.
        if limits.ingestRules.redacts { bytesMax /= 2 }
        var joiner = PushJoiner(bytesMax: bytesMax)
        joiner.addsMetadata = limits.validator.limits.allowStructuredMetadata
        joiner.levelFields = limits.validator.levelFields
        let joined = joiner.join(push.entries)
        // An interrupted regular expression would make a retry differ.
        do throws(BudgetError) { try Budget.check() } catch { throw APIError(push: error) }
        guard let joined else { return }
        push.entries = joined.entries
        push.items?.joinRows(joined.rows)
    }

    /// Returns what an administrator can do about split traces that still arrive for this reason.
    func remedy(limits: Config.Limits) -> String? {
        switch self {
        case .off where !limits.push.joinLines:
            "set `limits.join_lines: true` in the server's configuration and restart it, or set it in the tenant's overrides"
        case .leftToAgent: "add `detect: true` to their source in logship's configuration"
        default: nil
        }
    }
}
