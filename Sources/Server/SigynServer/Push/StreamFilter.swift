import LogModel
import LokiAPI
import Rules
import TenantData

/// Rejects the streams of a push that its credential may not write, or that lack one of `limits.enforced_labels`.
struct StreamFilter {
    let identity: Identity
    let tenant: String
    let enforcedLabels: [String]
    /// For pushed series and history, what the tenant's rules read.
    var rules: [RuleInputs] = []

    /// Removes those streams from a validated push, whose labels are those that would be stored, and updates the verdict.
    func apply(to push: inout DecodedPush, _ verdict: inout PushVerdict) {
        // As in Loki, the policy header restricts only reads.
        let policy = identity.streams(of: tenant)
        if policy.allowsAll && enforcedLabels.isEmpty { return }
        var forbidden: APIError?
        var incomplete: APIError?
        push.removeStreams { stream in
            if !policy.allowsWriting(stream.labels, beside: rules) {
                let error = forbidden ?? APIError(403, "stream \(stream.labels) is outside the selectors of credential `\(identity.name)`")
                forbidden = error
                return (.forbidden, error)
            }
            let missing = enforcedLabels.filter { !stream.labels.has($0) }
            if missing.isEmpty { return nil }
            let error =
                incomplete
                ?? APIError(400, "missing required labels \(missing.joined(separator: ",")) for user \(tenant) for stream \(stream.labels)")
            incomplete = error
            return (.missingEnforcedLabels, error)
        }
        guard let error = forbidden ?? incomplete else { return }
        verdict.error = APIError(error.status, ([error] + [verdict.error].compactMap(\.self)).map(\.message).joined(separator: "; "))
        verdict.refusedLines += verdict.lines - push.entries.count
        verdict.lines = push.entries.count
        verdict.bytes = min(verdict.bytes, push.entries.byteCount)
    }
}
