import LogModel

/// How the values of a slot are stored. What there is to know of a form stands in its own file: which values it takes, its bytes, how values are
/// read, and what can be told of them without reading.
///
/// Every form gives back the very bytes of the value; where a value does not fit, the column takes another form.
protocol ColumnForm: Sendable {
    /// Its place in ``ColumnForms/all``, and its kind in a segment.
    static var number: UInt8 { get }

    /// Its description, without the stamp.
    func encode(_ out: inout [UInt8])

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> Self

    /// One column of values of other blocks, the first of which has this form, without writing them out; nil: the forms do not agree.
    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column?

    /// Itself, where its values can be those of a dictionary.
    var dictionaryTexts: (any DictionaryTexts)? { get }

    /// Adds where its values lie.
    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError)

    /// Whether a value can hold a piece of a needle that the column's stamp admits, or be it if it `isWhole`.
    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool
}

extension ColumnForm {
    var dictionaryTexts: (any DictionaryTexts)? { nil }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? { nil }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool { true }
}

enum ColumnForms {
    /// By number. A new form has its file beside this one, a line here, and one in ``ColumnEncoder/encode(_:depth:)``.
    static let all: [any ColumnForm.Type] = [
        ConstantForm.self, StringsForm.self, DictionaryForm.self, IntegersForm.self, DigitsForm.self, DecimalsForm.self, HexForm.self,
        TimesForm.self, ClockForm.self, ShapeForm.self, FieldsForm.self, BlobsForm.self,
    ]
}

/// Which values of a column are wanted, and where its packed bytes lie.
struct ValueChoice {
    let frames: ColumnFrames
    /// Of the column.
    let count: Int
    /// The numbers of the wanted ones, ascending; nil: all.
    let picks: [Int]?
    /// Bytes of the longest value.
    let longest: Int
    /// Of the rows of all values, for a form that puts its values together when it is opened.
    let times: [Timestamp]?

    var wantedCount: Int { picks?.count ?? count }
}

/// A form whose values can be the texts of a dictionary.
protocol DictionaryTexts: ColumnForm {
    /// All values, written out.
    func texts(_ frames: ColumnFrames, count: Int) throws(FormatError) -> StoredTexts
}

extension DictionaryTexts {
    var dictionaryTexts: (any DictionaryTexts)? { self }
}
