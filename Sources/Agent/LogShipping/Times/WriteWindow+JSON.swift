import LogModel
import LogParsing

/// The form in a positions file (docs/format/logship.md).
extension WriteWindow {
    private static let validOffsets: ClosedRange<Int64> = -86_400...86_400

    init(_ json: JSONValue?) {
        self.init()
        let live = json?["live_from"]?.integer
        start = live ?? json?["from"]?.integer
        isLive = live != nil
        for zone in (json?["zones"]?.array ?? []).prefix(WriteObserver.zonesMax) {
            let offset = zone["offset"]?.integer
            guard let layout = zone["layout"]?.string, Self.validOffsets.contains(offset ?? 0)
            else {
                continue
            }
            zones.append(Zone(layout: layout, offsetSeconds: offset))
        }
    }

    /// Nil if nothing is known.
    var json: JSONValue? {
        var members: [(String, JSONValue)] = []
        if let start { members.append((isLive ? "live_from" : "from", .number("\(start)"))) }
        if !zones.isEmpty { members.append(("zones", .array(zones.map(Self.json(of:))))) }
        return members.isEmpty ? nil : .members(members)
    }

    private static func json(of zone: Zone) -> JSONValue {
        var members: [(String, JSONValue)] = [("layout", .text(zone.layout))]
        if let offset = zone.offsetSeconds { members.append(("offset", .number("\(offset)"))) }
        return .members(members)
    }
}
