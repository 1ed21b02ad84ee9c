/// Finds layouts that are none of Go's: they would match no time ever.
enum LayoutCheck {
    private static let names = Set(["RFC3339", "RFC3339Nano", "Unix", "UnixMs", "UnixUs", "UnixNs"] + TimestampStage.layouts.keys)

    /// What other languages write, and Go's element for it.
    private static let foreign = [
        ("yyyy", "2006"), ("YYYY", "2006"), ("MMM", "Jan"), ("MM", "01"), ("dd", "02"), ("DD", "02"), ("HH", "15"), ("hh", "03"),
        ("mm", "04"),
        ("ss", "05"), ("SSS", "000"), ("%Y", "2006"), ("%m", "01"), ("%d", "02"), ("%H", "15"), ("%M", "04"), ("%S", "05"), ("%b", "Jan"),
    ]

    /// Elements of Go's layouts that say when, the longest first.
    private static let elements = [
        "January", "Monday", "2006", "-07:00", "Z07:00", "-0700", "Z0700", "Jan", "Mon", "MST", "002", "01", "02", "03", "04", "05", "06",
        "15", "_2", "PM",
        "pm", "1", "2", "3", "4", "5",
    ]

    /// What is wrong with a format, and what to write; nil: nothing.
    static func fault(_ format: String) -> String? {
        if names.contains(format) { return nil }
        var found = 0
        var literals = ""
        var rest = format[...]
        while !rest.isEmpty {
            if let element = elements.first(where: { rest.hasPrefix($0) }) {
                found += 1
                rest = rest.dropFirst(element.count)
                literals += " "
            } else {
                literals.append(rest.removeFirst())
            }
        }
        if let (word, element) = foreign.first(where: { literals.contains($0.0) }) {
            return "has `\(word)`, which is invalid in a Go time layout: write `\(element)`, as in 2006-01-02 15:04:05.000"
        }
        return found > 0
            ? nil
            : "is not a valid time layout: expected a Go layout such as 2006-01-02 15:04:05, or RFC3339, Unix, UnixMs, UnixUs or UnixNs"
    }
}
