import LogModel
import LogqLines

/// Turns members of a response into cells: rounded for a table, exact for CSV and JSON lines.
struct Figures {
    private static let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]

    let isExact: Bool
    let zone: TimeOutput

    init(_ table: TableOptions, _ zone: TimezoneOptions) throws(CommandFailure) {
        isExact = table.output != .table
        self.zone = try zone.output()
    }

    /// In a table, line breaks and tabs become spaces.
    func text(_ value: String?) -> String {
        let text = value ?? ""
        return isExact ? text : String(text.map { $0.isWhitespace ? " " : $0 })
    }

    func bytes(_ count: Int) -> String {
        if isExact { return "\(count)" }
        var (size, unit) = (Double(count), 0)
        while size >= 1000 && unit < Self.units.count - 1 {
            size /= 1024
            unit += 1
        }
        return unit == 0 ? "\(count) B" : Self.tenths(size) + " " + Self.units[unit]
    }

    /// The size of a limit, where 0 means that there is none.
    func limit(_ count: Int) -> String { isExact || count > 0 ? bytes(count) : "none" }

    func share(_ part: Double, of whole: Double = 1) -> String {
        guard whole > 0 else { return isExact ? "" : "-" }
        return isExact ? "\(part / whole)" : Self.tenths(100 * part / whole) + "%"
    }

    func seconds(_ value: Double) -> String { isExact ? "\(value)" : Self.tenths(value) + "s" }

    /// In a table, `85ms` or `1.5s`.
    func duration(_ seconds: Double) -> String {
        if isExact { return "\(seconds)" }
        return seconds < 1 ? "\(Int((seconds * 1000).rounded()))ms" : Self.tenths(seconds) + "s"
    }

    /// A time in Unix nanoseconds, or `absent` in a table.
    func time(_ time: Timestamp?, absent: String = "-") -> String {
        guard let time else { return isExact ? "" : absent }
        return zone.seconds(of: time)
    }

    private static func tenths(_ value: Double) -> String { "\((value * 10).rounded() / 10)" }
}
