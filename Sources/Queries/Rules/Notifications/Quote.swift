import LineReading
import LogModel
import LogQL

/// What a notification shows of a log entry. It is never stored.
public struct Quote: Equatable, Sendable {
    /// In Unicode scalars.
    private static let lineMax = 4096

    /// The entry itself, for programs. A long one is shortened around its exception.
    public var line: String
    public var headline: String
    /// The application's file, line and function, such as `cart/views.py:12 in post`.
    public var place: String?
    var isException: Bool
    /// The entry's `error_title`, if the query has made one.
    var title: String?
    /// What it was made of, for masking.
    let entry: String
    let labels: Labels

    /// - Parameter labels: all that the query has returned, including structured metadata.
    public init(_ line: String, labels: Labels = Labels()) {
        entry = line
        self.labels = labels
        let metadata = Dictionary(labels.pairs.map { ($0.name, $0.value) }) { first, _ in first }
        let summary = EntrySummary(line, metadata: metadata)
        let fits = line.unicodeScalars.count <= Self.lineMax
        self.line = fits ? line : ShortEntry.text(of: line, bytesMax: Self.lineMax)
        headline = summary.headline
        isException = summary.exception != nil
        title = labels[ErrorLabel.title]
        guard let frame = summary.frame, frame.isApplication else { return }
        let addsFunction = !frame.function.isEmpty && !frame.path.isEmpty
        let function = addsFunction ? " in " + frame.function.cut(to: 60) : ""
        place = frame.place.cut(to: 120) + function
    }

    /// The headline, followed by the whole place.
    func text(headlineMax: Int = .max) -> String {
        headline.cut(to: headlineMax) + (place.map { " (\($0))" } ?? "")
    }
}

extension AlertNotice {
    /// Replaces an event's title, which is text of its line, while that line is not at hand.
    static let missingTitle = "(line not available)"

    public var readsLines: Bool { lineQuery != nil || causeQuery != nil }

    /// Whether its line has yet to be looked up.
    public var awaitsQuote: Bool { lineQuery != nil && quote == nil }

    /// Removes all text that its queries can find again.
    public mutating func forgetQuote() {
        guard readsLines else { return }
        cause = nil
        quote = nil
        replaceTitle(with: Self.missingTitle)
    }

    /// Takes the result of ``lineQuery``; nil: no line matches.
    public mutating func setQuote(_ found: Quote?) {
        guard let found else {
            forgetQuote()
            lineQuery = nil
            return
        }
        quote = found
        if let title = found.title, labels[ErrorLabel.title] == Self.missingTitle {
            replaceTitle(with: title)
        }
    }

    mutating func replaceTitle(with title: String) {
        guard event != nil, let old = labels[ErrorLabel.title], !old.isEmpty else { return }
        labels[ErrorLabel.title] = title
        annotations = annotations.map { Label($0.name, $0.value.replacing(old, with: title)) }
    }
}
