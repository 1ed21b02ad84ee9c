import LogModel
import LogParsing

extension Record {
    /// Takes an unwrapped line. Labels that the user has given are kept.
    mutating func take(_ exported: ExportedLine, isOfJournal: Bool) {
        line = exported.text
        lineNumber = exported.lineNumber
        if let time = exported.time {
            self.time = time
            isUnwrapped = true
        }
        guard !isOfJournal else {
            var fields = JournalFields()
            exported.metadata.withBytes { bytes in
                for index in 0..<exported.metadata.count {
                    let value = UnsafeRawBufferPointer(
                        rebasing: bytes[exported.metadata.valueRange(index)])
                    fields.take(exported.metadata.name(index), value, into: &self)
                }
            }
            return fields.finish(&self)
        }
        labels.merge(exported.labels, except: givenLabels)
        metadata.merge(exported.metadata)
        var hasher = Hasher()
        for name in ["container", "pod", "log_group"] {
            hasher.combine(exported.labels.valueBytes(of: name))
        }
        hasher.combine(exported.metadata.valueBytes(of: "log_stream"))
        sender = hasher.finalize()
        program = exported.labels["log_group"].map(LogGroupService.name)
    }
}
