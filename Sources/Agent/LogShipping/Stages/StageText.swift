import LogParsing

/// What a stage reads.
enum StageText {
    /// A value by name, or the line where no name is given; nil when there is none.
    static func source(_ name: String?, _ record: Record) -> [UInt8]? { name.map { value($0, record) } ?? record.line }

    static func value(_ name: String, _ record: Record) -> [UInt8]? { record.value(named: name).map(Array.init) }
}

extension Record {
    /// A value by name: extracted, else a label, else metadata.
    func value(named name: String) -> ArraySlice<UInt8>? {
        extracted.valueBytes(of: name) ?? labels.valueBytes(of: name) ?? (exposesMetadata ? metadata.valueBytes(of: name) : nil)
    }
}
