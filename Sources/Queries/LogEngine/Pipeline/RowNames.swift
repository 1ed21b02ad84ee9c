import LogModel

/// Label names by number, shared by all stages of one worker; and the `_extracted` twin of a name.
public struct RowNames: Sendable {
    static let error = "__error__"
    static let errorDetails = "__error_details__"

    public var table = LabelNameTable()
    private var known = NumberedTexts()
    private var knownNumbers: [Int32] = []
    private var twins: [Int32: Int32] = [:]

    mutating func number(_ name: String) -> Int32 {
        var name = name
        return name.withUTF8 { number(UnsafeRawBufferPointer($0)) }
    }

    /// The same of bytes that are UTF-8.
    mutating func number(_ name: UnsafeRawBufferPointer) -> Int32 {
        let (place, isNew) = known.number(of: name)
        if isNew { knownNumbers.append(Int32(table.pin(String(decoding: name, as: UTF8.self)))) }
        return knownNumbers[place]
    }

    func text(_ number: Int32) -> String { table.name(Int(number)) }

    /// `app` → `app_extracted`
    mutating func extracted(_ name: Int32) -> Int32 {
        if let twin = twins[name] { return twin }
        let twin = number(text(name) + "_extracted")
        twins[name] = twin
        return twin
    }
}
