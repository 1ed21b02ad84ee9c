import LogModel
import LokiAPI

extension FormValues: ExpressibleByDictionaryLiteral {
    /// Leaves out the parameters that are nil.
    public init(dictionaryLiteral parameters: (String, String?)...) {
        self.init()
        for case (let name, let value?) in parameters { append(name, value) }
    }

    /// The parameters `query`, `start` and `end`, followed by others.
    public init(_ query: String?, in range: TimeRange, _ others: FormValues = [:]) {
        self = [
            "query": query, "start": TimeText.parameter(for: range.start),
            "end": TimeText.parameter(for: range.end),
        ]
        for (name, value) in others.pairs { append(name, value) }
    }
}
