import Synchronization

/// Zones that templates named, read from disk once. A lookup per call of `toDateInZone`, which parses text anyway.
enum GoZoneCache {
    private static let zonesMax = 1024
    private static let readSteps = 200
    private static let zones = Mutex<[String: GoZone]>([:])

    /// Returns the zone, or UTC for an unknown name.
    static func zone(_ name: [UInt8], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> GoZone {
        if name.isEmpty || name.elementsEqual("UTC".utf8) || name.count > GoZone.nameBytesMax { return .utc }
        let name = String(decoding: name, as: UTF8.self)
        if let known = zones.withLock({ $0[name] }) { return known }
        try context.spend(readSteps)
        let zone = GoZone.named(name) ?? .utc
        return zones.withLock { zones in
            // Names may come from log lines; those beyond the limit are read each time.
            if zones.count < zonesMax, zones[name] == nil { zones[name] = zone }
            return zones[name] ?? zone
        }
    }
}
