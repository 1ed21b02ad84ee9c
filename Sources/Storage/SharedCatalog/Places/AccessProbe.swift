import LogCatalog
import LogModel

/// Tests whether this process may use the bucket. Each call blocks, and returns the error or nil.
public struct AccessProbe: Sendable {
    private static let name = ConditionProbe.prefix + "health"

    private let bytes: any NamedBytes

    public init(_ bytes: any NamedBytes) { self.bytes = bytes }

    /// The permission is checked before the condition, so all nodes share one object, and a versioned bucket gains no versions.
    public func writeProblem() -> String? { problem { () throws(CatalogError) in _ = try bytes.put(Self.name, [1], .ifAbsent) } }

    public func readProblem() -> String? { problem { () throws(CatalogError) in _ = try bytes.get(Self.name) } }

    /// Returns the bucket's clock, or nil if it is unknown. ``readProblem()`` reports a failure to read.
    public func bucketTime() -> Timestamp? { try? (bytes as? BucketBytes)?.serviceTime(Self.name) }

    /// Deletes a name that is never written.
    public func deleteProblem() -> String? { problem { () throws(CatalogError) in try bytes.delete(ConditionProbe.prefix + "delete") } }

    private func problem(_ request: () throws(CatalogError) -> Void) -> String? {
        do throws(CatalogError) { try request() } catch { return error.message }
        return nil
    }
}
