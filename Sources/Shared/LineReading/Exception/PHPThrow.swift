import LogModel

/// What the heading of a PHP exception says. Its frames pair each function with the file of its
/// caller, so only the heading has the place.
///
///     [object] (TypeError(code: 0): Unsupported operand types at /srv/shop/app/Cart.php:20)
struct PHPThrow {
    private(set) var type: LineText?
    private var message: LineText?
    private(set) var path: LineText?
    /// The template in which Laravel met it.
    private(set) var view: LineText?

    /// Reads a line that is no frame. A message may have several.
    mutating func read(_ line: LineText) {
        var text = line
        if let (_, rest) = line.cut(at: "[object] ("), let (name, after) = rest.cut(at: "(code: ") {
            type = name
            text = after.cut(at: "): ")?.after ?? after
            message = text
        }
        guard let last = line.last, Bytes.isDigit(last) || last == UInt8(ascii: ")") else { return }
        guard text.cut(at: ".php:") != nil else { return }
        view = text.cut(at: "(View: ")?.after.before(")") ?? view
        var place = text
        while let (_, after) = place.cut(at: " at ") ?? place.cut(at: " in ") { place = after }
        guard place.startIndex > text.startIndex, let (file, _) = place.cut(at: ".php:") else {
            return
        }
        path = place[..<(file.endIndex + 4)]
        let heading = text[..<(place.startIndex - 4)]
        if message == nil {
            message =
                heading.cut(at: "Exception: ")?.after ?? heading.cut(at: "Error: ")?.after
                ?? heading
        } else if message?.startIndex == text.startIndex {
            message = heading
        }
    }

    /// Returns a frame for the place of the throw if the line says that it was outside any function.
    func topLevelFrame(_ line: LineText) -> StackFrame? {
        guard let path, line.begins("#0 {main}") else { return nil }
        return StackFrame(language: .php, function: line.prefix(0), path: path)
    }

    /// The message without the template, the SQL and the causes that Laravel and Monolog append to it.
    var briefMessage: LineText? {
        guard let text = message?.before(" (View: ").before(" (SQL: ").before(" (Connection: ")
        else { return nil }
        return text.cut(at: "(code: ") == nil ? text : text.before(" at ")
    }
}
