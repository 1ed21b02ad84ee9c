import LogModel

/// PromQL's functions, which Loki does not have.
extension Parser {
    /// `round(v)`, `clamp_max(v, 100)`
    mutating func functionCall(_ function: FunctionCall.Function) throws(SyntaxError) -> Expression {
        let inner = try firstArgument(of: function.rawValue)
        var call = FunctionCall(function: function, inner: inner.query)
        if function.allowsParameter && take(.comma) {
            let second = try metric().query
            guard case .literal(let number) = second else {
                throw .meaning("invalid second argument of \(function.rawValue) `\(second)`: expected a number")
            }
            call.parameter = number
        } else if function.needsParameter {
            throw unexpected([","])
        }
        try expect(.closeParen)
        return Expression(kind: .metric(.function(call)), height: try height(over: inner.height))
    }

    /// `label_join(v, "dst", "-", "a", "b")`
    mutating func labelJoin() throws(SyntaxError) -> Expression {
        let inner = try firstArgument(of: Word.labelJoin.rawValue)
        try expect(.comma)
        let destination = try string()
        try expect(.comma)
        var join = LabelJoin(inner: inner.query, destination: destination, separator: try string(), sources: [])
        while take(.comma) { join.sources.append(try string()) }
        try expect(.closeParen, expected: ",", ")")
        if destination.utf8.first.map(Bytes.isDigit) != false || !destination.utf8.allSatisfy(Bytes.isNameByte) {
            note(.meaning("invalid destination of label_join \(GoQuote.quoted(destination)): expected a label name"))
        }
        return Expression(kind: .metric(.labelJoin(join)), height: try height(over: inner.height))
    }

    private mutating func firstArgument(of name: String) throws(SyntaxError) -> (query: MetricQuery, height: Int) {
        advance()
        try expect(.openParen)
        let inner = try metric()
        if case .literal = inner.query {
            note(.meaning("invalid argument of \(name) `\(inner.query)`: expected series, such as vector(\(inner.query))"))
        }
        return inner
    }
}
