import LogModel

/// The metadata that keeps the identity of a masked entry: a keyed hash of its original
/// (docs/format/rewrites.md). Deduplication reads it, and no ``LogBatch`` has it.
public enum EntryTag {
    public static let name = "sigyn_redaction_id"
    public static let nameBytes = Array(name.utf8)
    /// A sampled entry is the same entry.
    public static let rateName = "ingest_sample_rate"
    private static let rateBytes = Array(rateName.utf8)
    private static let hashBytes = 6
    /// The metadata that no query sees.
    public static let hiddenNames = Set([name] + JoinTag.names)

    public static func isHash(_ part: String) -> Bool {
        part.utf8.count == 2 * hashBytes && part.utf8.allSatisfy { Hex.value($0) != nil }
    }

    /// Returns the hashes of an entry and the marks of rules; none if it has no valid tag.
    public static func parts(in metadata: Labels) -> [String] {
        let parts = metadata[name]?.split(separator: ".").map(String.init) ?? []
        return parts.first.map(isHash) == true ? parts : []
    }

    /// Returns false if neither a rule nor joining has added to this metadata.
    public static func mayBeRewritten(_ metadata: UnsafeRawBufferPointer) -> Bool {
        Bytes.find(nameBytes, in: metadata) != nil || Bytes.find(rateBytes, in: metadata) != nil
            || JoinTag.mayBe(in: metadata)
    }

    /// Writes an entry without what rules and joining have added, and returns the hashes of its tag.
    ///
    /// - Parameter line: in place of that in the columns.
    public static func content(
        ofRow row: Int, in columns: EntryColumns, line: ArraySlice<UInt8>? = nil,
        into out: inout [UInt8]
    ) -> [String] {
        var hashes: [String] = []
        out.removeAll(keepingCapacity: true)
        columns.metadata[columns.metadataRange(row)].withUnsafeBytes { metadata in
            if mayBeRewritten(metadata) {
                var sent = Labels(encodedUnchecked: metadata)
                hashes = parts(in: sent).filter(isHash)
                sent[rateName] = nil
                JoinTag.remove(from: &sent)
                if !hashes.isEmpty { sent[name] = nil }
                out.append(counted: sent.encoded)
            } else {
                out.append(varint: metadata.count)
                out += metadata
            }
        }
        out += line ?? columns.lines[columns.lineRange(row)]
        return hashes
    }

    /// Returns the hash that an entry gets when it is first masked.
    public static func hash(
        of content: some Collection<UInt8>, at time: Timestamp, in labels: Labels, key: [UInt8]
    ) -> String {
        var bytes: [UInt8] = []
        bytes.append(int64: time)
        bytes.append(counted: labels.encoded)
        bytes += content
        return Hex.text(Array(CryptoHash.hmacSHA256(bytes, key: key).prefix(hashBytes)))
    }

    /// Moves the tags of a batch from its metadata to ``LogBatch/tagHashes``.
    public static func hide(in batch: inout LogBatch) {
        let isHidden = { (name: String) in name.hasPrefix("sigyn_") && hiddenNames.contains(name) }
        guard batch.metadataSets.joined().contains(where: { isHidden($0.name) }) else { return }
        let tags = batch.metadataSets.map { set in set.first { $0.name == name }?.value.utf8 }
        let hashes = tags.map { tag in
            tag.map { Array($0).withUnsafeBytes { KeyedHash.stable($0) } } ?? 0
        }
        if hashes.contains(where: { $0 != 0 }) {
            batch.tagHashes = batch.metadataCodes.map { hashes[Int($0)] }
        }
        MetadataDictionary.narrow(&batch) { !isHidden($0) }
    }
}
