import LogModel

/// ``DocumentFields`` prepared for one request. Each distinct field has a slot, which holds its value while a document is read.
struct DocumentLayout {
    struct LabelSource {
        let name: [UInt8]
        /// In the order of precedence.
        var slots: [Int] = []
        /// The value from the URL, used if the document has none of the fields.
        var constant: [UInt8] = []
    }

    /// The normalized field name of each slot.
    private(set) var names: [[UInt8]] = []
    private(set) var message: [Int] = []
    private(set) var time: [Int] = []
    /// Sorted by name.
    private(set) var labels: [LabelSource] = []
    /// Whether the names of labels from the URL were invalid.
    var hasCorrectedNames = false
    /// A bit for each length of a name, modulo 64.
    private var lengths: UInt64 = 0

    /// Bounds the work for each key of a document.
    private static let fieldsMax = 64

    /// - Throws: 400 for an invalid name, or too many.
    init(_ fields: DocumentFields, constants: [Label]) throws(APIError) {
        guard fields.message.count + fields.time.count + fields.labels.count + constants.count <= Self.fieldsMax else {
            throw APIError(400, "too many labels and fields: the maximum is \(Self.fieldsMax)")
        }
        for field in fields.message { message.append(try slot(forField: field)) }
        for field in fields.time { time.append(try slot(forField: field)) }
        for text in fields.labels {
            guard let (label, field) = DocumentFields.labelField(text) else {
                throw APIError(400, "invalid label field \(GoQuoted.text(text)): expected FIELD or LABEL=FIELD")
            }
            let slot = slot(forName: field)
            let index = index(ofLabel: label)
            labels[index].slots.append(slot)
        }
        for label in constants {
            let index = index(ofLabel: Array(label.name.utf8))
            labels[index].constant = Array(label.value.utf8)
        }
        labels.sort { $0.name.lexicographicallyPrecedes($1.name) }
    }

    @inline(__always)
    func slot(of name: UnsafeRawBufferPointer) -> Int? {
        guard lengths &>> UInt64(name.count) & 1 == 1 else { return nil }
        return names.firstIndex { $0.count == name.count && Bytes.equal(name, $0) }
    }

    private mutating func slot(forField field: String) throws(APIError) -> Int {
        guard let name = DocumentFields.normalized(field) else {
            throw APIError(400, "invalid field name \(GoQuoted.text(field)): expected at least one letter or digit")
        }
        return slot(forName: name)
    }

    private mutating func slot(forName name: [UInt8]) -> Int {
        if let known = names.firstIndex(of: name) { return known }
        names.append(name)
        lengths |= 1 &<< UInt64(name.count)
        return names.count - 1
    }

    private mutating func index(ofLabel name: [UInt8]) -> Int {
        if let known = labels.firstIndex(where: { $0.name == name }) { return known }
        labels.append(LabelSource(name: name))
        return labels.count - 1
    }
}
