import LogModel

/// Corrects label names as those of metadata are: `k8s.pod` becomes `k8s_pod`.
///
/// Decoders call it, so that the selectors of ingest rules see the names that will be stored.
enum LabelNameRepair {
    /// A name that was valid keeps its last value. Other values of that name get a suffix.
    static func corrected(_ pairs: [Label]) -> Labels {
        let valid = PushedLabels.make(pairs.filter { LabelName.isValid($0.name) }).pairs
        let renamed = pairs.filter { !$0.value.isEmpty }.map { pair in
            if LabelName.isValid(pair.name) { return pair }
            var name: [UInt8] = []
            Array(pair.name.utf8).withUnsafeBytes { MetadataName.append($0, to: &name) }
            return Label(String(decoding: name, as: UTF8.self), pair.value)
        }
        // Sorted, because some clients write the pairs of a stream in any order.
        return PushedLabels.make(UniqueNames.merging(renamed.sorted(), into: valid))
    }
}
