import LogModel
import LokiAPI
import ServerConfig
import ServerSupport

/// Loki's header `X-Prom-Label-Policy`: values of the form `TENANT:URL-ENCODED-SELECTOR`, repeated or separated by commas.
public enum LabelPolicyHeader {
    public static let name = "X-Prom-Label-Policy"

    /// The header is compiled before its request is admitted, so it has limits of its own.
    private static let bytesMax = 64 << 10
    private static let compiledBytesMax = 16 << 20

    /// Returns the policy of each tenant that the header names.
    ///
    /// - Parameter alias: a name that stands for another tenant.
    /// - Throws: ``APIError`` 400 if any value is invalid or empty, as when a gateway has failed to find a policy.
    public static func policies(_ values: [String], alias: (name: String, tenant: String)? = nil) throws(APIError) -> [String: StreamPolicy]
    {
        if values.isEmpty { return [:] }
        guard values.reduce(0, { $0 + $1.utf8.count }) <= bytesMax else { throw invalid("it is longer than \(bytesMax) bytes") }
        let budget = Budget(pool: MemoryPool(limit: compiledBytesMax))
        var selectors: [String: [LabelMatching]] = [:]
        for value in values.flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false) }) {
            let parts = value.trimmingSpaces().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            guard parts.count == 2, parts[0] == Config.Audit.tenant || TenantHeader.isPlainID(String(parts[0])) else {
                throw invalid("expected TENANT:URL-ENCODED-SELECTOR")
            }
            let compiled = Budget.$current.withValue(budget) { Result { () throws(APIError) in try selector(parts[1]) } }
            guard budget.failure == nil else { throw invalid("its regular expressions need more than \(compiledBytesMax) bytes") }
            let tenant = alias.flatMap { $0.name == parts[0] ? $0.tenant : nil } ?? String(parts[0])
            do throws(APIError) { selectors[tenant, default: []].append(try compiled.get()) } catch { throw invalid(error.message) }
        }
        return selectors.mapValues { StreamPolicy(clauses: [$0]) }
    }

    /// A tenant without a policy is not restricted, so a policy whose tenant is misspelled would show everything.
    ///
    /// - Throws: ``APIError`` 400 if one of the request's tenants has no policy, while a policy applies to none of them.
    public static func check(_ policies: [String: StreamPolicy], appliesTo tenants: [String]) throws(APIError) {
        guard let unused = policies.keys.filter({ !tenants.contains($0) }).min(),
            let unrestricted = tenants.first(where: { policies[$0] == nil })
        else { return }
        throw invalid("expected a policy for the request's tenant `\(unrestricted)`, not for `\(unused)`")
    }

    public static let serverWide = invalid("this route covers the whole server, so no policy can apply to it")

    private static func selector(_ encoded: Substring) throws(APIError) -> LabelMatching {
        let text = try URLEscape.unescaped(path: encoded)
        do throws(APIError) { return try StreamPolicy.compile(text) } catch {
            // Form encoding writes the space between two matchers as `+`.
            guard encoded.contains("+") else { throw error }
            return try StreamPolicy.compile(URLEscape.unescaped(path: encoded.replacing("+", with: "%20")))
        }
    }

    private static func invalid(_ problem: String) -> APIError { APIError(400, "invalid \(name): \(problem.prefix(500))\n") }
}
