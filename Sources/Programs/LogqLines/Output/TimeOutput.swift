import Glibc
import LogModel

/// Times as they are shown: in UTC, in the zone of this machine (`TZ`, or /etc/localtime), or in a named one.
package struct TimeOutput: Sendable {
    package enum Zone: Sendable {
        case utc
        /// As the C library has it: a named zone was made the one of this process.
        case local

        package init(named name: String) throws(CommandFailure) {
            switch name {
            case "UTC", "utc": self = .utc
            case "Local", "local": self = .local
            default:
                // The C library takes an unknown name for UTC: whether there is such a zone has to be asked before.
                let isName = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/_+-".contains($0)) } && !name.hasPrefix("/")
                guard isName, !name.isEmpty, access("/usr/share/zoneinfo/" + name, R_OK) == 0 else {
                    throw CommandFailure(
                        sentence: "--timezone expects UTC, Local or an installed time zone such as Europe/Berlin, not `\(name)`")
                }
                setenv("TZ", name, 1)
                tzset()
                self = .local
            }
        }
    }

    var zone: Zone

    package init(zone: Zone) { self.zone = zone }

    /// The zone's name in tzdata, for a server; empty for UTC.
    package var zoneName: String {
        guard zone == .local else { return "" }
        var name = getenv("TZ").map { String(String(cString: $0).trimmingPrefix(":")) } ?? "/etc/localtime"
        if name.hasPrefix("/") {
            guard let path = realpath(name, nil) else { return "" }
            name = String(cString: path)
            free(path)
        }
        return name.firstRange(of: "zoneinfo/").map { String(name[$0.upperBound...]) } ?? name
    }

    /// `2026-08-20T10:00:00.123456789Z`, `2026-08-20T12:00:00.123456789+02:00`
    package func nanoseconds(_ time: Timestamp) -> String { text(time, digits: 9) }

    /// `2026-08-20T10:00:00.123Z`, for tables.
    package func milliseconds(_ time: Timestamp) -> String { text(time, digits: 3) }

    /// `2026-08-20T10:00:00Z`, of seconds since 1970.
    package func seconds(_ time: Int) -> String {
        let (nanoseconds, overflow) = Int64(time).multipliedReportingOverflow(by: Timestamp.nanosecondsPerSecond)
        return text(overflow ? (time < 0 ? .min : .max) : nanoseconds, digits: 0)
    }

    /// The same for a timestamp, without its fraction.
    package func seconds(of time: Timestamp) -> String { seconds(Int(time / .nanosecondsPerSecond)) }

    /// Characters of ``milliseconds(_:)``.
    func millisecondsWidth(_ times: some Sequence<Timestamp>) -> Int { times.map { milliseconds($0).count }.max() ?? 0 }

    private func text(_ time: Timestamp, digits: Int) -> String {
        let offset = offset(at: time)
        // Nothing that nanoseconds hold comes near the end of the range by a zone's few hours, but a bad time may.
        let (shifted, overflow) = time.addingReportingOverflow(offset * Timestamp.nanosecondsPerSecond)
        let local = RFC3339.text(overflow ? time : shifted, fractionDigits: digits)
        return zone == .utc ? local : String(local.dropLast()) + Self.offsetText(overflow ? 0 : offset)
    }

    package func offset(at time: Timestamp) -> Int64 { zone == .local ? Self.localOffset(at: time) : 0 }

    /// Seconds east of Greenwich at that time.
    private static func localOffset(at time: Timestamp) -> Int64 {
        var seconds = time_t(time / Timestamp.nanosecondsPerSecond)
        var parts = tm()
        guard localtime_r(&seconds, &parts) != nil else { return 0 }
        return Int64(parts.tm_gmtoff)
    }

    private static func offsetText(_ offset: Int64) -> String {
        let minutes = Int64(offset.magnitude) / 60
        return (offset < 0 ? "-" : "+") + padded(minutes / 60, 2) + ":" + padded(minutes % 60, 2)
    }

    private static func padded(_ value: Int64, _ width: Int) -> String {
        let digits = String(value)
        return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }
}
