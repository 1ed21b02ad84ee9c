extension StringProtocol {
    /// The text without white space at both ends.
    public func trimmingSpaces() -> String {
        var text = Substring(self).drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }
}
