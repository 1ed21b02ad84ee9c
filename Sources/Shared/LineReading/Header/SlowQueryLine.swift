import LogModel

/// The lines that MySQL's and MariaDB's slow query logs have before each statement.
///
///     # Time: 2026-08-20T10:00:00.123456Z
///     # User@Host: shop[shop] @ localhost []  Id:     8
///     # Query_time: 2.5  Lock_time: 0.000003 Rows_sent: 1  Rows_examined: 90000
///     SET timestamp=1787220000;
public enum SlowQueryLine: Sendable {
    /// MariaDB omits it for further statements of the same second.
    case time
    case user
    case measurements

    public init?(_ line: UnsafeRawBufferPointer) {
        if line.has("# Time: ") {
            self = .time
        } else if line.has("# User@Host: ") {
            self = .user
        } else if line.has("# Query_time: ") {
            self = .measurements
        } else {
            return nil
        }
    }

    /// Whether it is the first of the three lines that the server writes when it opens the file.
    public static func isBanner(_ line: UnsafeRawBufferPointer) -> Bool {
        line[...].trimmed.ends("). started with:")
    }

    /// The time in a `SET` line, which needs no zone.
    public static func statementTime(in line: UnsafeRawBufferPointer) -> Timestamp? {
        guard line.has("SET "), let start = line.end(of: "timestamp=") else { return nil }
        return DecimalTime.inAnyUnit(line[start...].before(";").buffer)
    }
}
