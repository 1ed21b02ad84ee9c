import LogCatalog

/// Tests whether a bucket enforces conditional writes. Some S3-compatible stores ignore the headers and overwrite.
public enum ConditionProbe {
    static let prefix = "probe/"

    /// Returns what the bucket lacks, or nil.
    public static func problem(of bytes: any NamedBytes, needsIfMatch: Bool, id: UInt64 = .random(in: 0 ... .max))
        throws(CatalogError) -> String?
    {
        let name = prefix + JournalEntry.hex(id)
        // The object holds no data, and a failed cleanup must not prevent a start.
        defer { try? bytes.delete(name) }
        do throws(CatalogError) {
            _ = try bytes.put(name, [1], .ifAbsent)
            if try bytes.put(name, [2], .ifAbsent) { return "the bucket ignores conditional writes (If-None-Match)" }
            guard let (stored, tag) = try bytes.get(name), stored != [2] else {
                return "the bucket does not store conditional writes correctly (If-None-Match)"
            }
            if !needsIfMatch { return nil }
            if try !bytes.put(name, [3], .ifUnchanged(tag: tag)), try bytes.get(name)?.bytes != [3] {
                return "the bucket rejects valid conditional writes (If-Match)"
            }
            return try bytes.put(name, [4], .ifUnchanged(tag: tag)) ? "the bucket ignores conditional writes (If-Match)" : nil
        } catch {
            guard error.kind == .incompatible else { throw error }
            return "the bucket does not implement conditional writes (\(error.message))"
        }
    }
}
