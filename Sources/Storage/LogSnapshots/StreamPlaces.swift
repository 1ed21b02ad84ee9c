import LogHead
import LogModel
import LogSegments

/// Where the streams of a scan are stored: for each, its number in every source that has rows of it. Sources are segments, then heads.
struct StreamPlaces: Sendable {
    /// The rows of one stream in one source.
    struct Extent: Sendable {
        var source: Int
        /// The stream's number there.
        var local: Int32
        var first: Timestamp
        var last: Timestamp
        var rows: Int
    }

    private struct Place {
        var source: Int32
        var local: Int32
        /// The stream's place in an earlier source, or -1.
        var previous: Int32
    }

    var tables: [StreamTable] = []
    var heads: [HeadColumns] = []
    private var places: [Place] = []
    private var lastPlaces: [Int32] = []

    /// The number of streams.
    var count: Int { lastPlaces.count }

    /// - Parameter stream: a known one, or ``count`` for the next.
    mutating func add(_ stream: Int, source: Int, local: Int) {
        if stream == count { lastPlaces.append(-1) }
        places.append(Place(source: Int32(source), local: Int32(local), previous: lastPlaces[stream]))
        lastPlaces[stream] = Int32(places.count - 1)
    }

    func labels(_ stream: Int) -> Labels {
        let place = places[Int(lastPlaces[stream])]
        let (source, local) = (Int(place.source), Int(place.local))
        return source < tables.count ? tables[source].labels(local) : heads[source - tables.count].streams[local].labels
    }

    /// False if each source has only later rows of the stream than the one before, which is the rule.
    func mayOverlap(_ stream: Int) -> Bool {
        var later = places[Int(lastPlaces[stream])]
        while later.previous >= 0 {
            let earlier = places[Int(later.previous)]
            guard Int(later.source) < tables.count else { return true }
            if tables[Int(earlier.source)].lasts[Int(earlier.local)] >= tables[Int(later.source)].firsts[Int(later.local)] { return true }
            later = earlier
        }
        return false
    }

    /// In the order of the sources.
    func extents(_ stream: Int) -> [Extent] {
        var extents: [Extent] = []
        var next = lastPlaces[stream]
        while next >= 0 {
            let place = places[Int(next)]
            let (source, local) = (Int(place.source), Int(place.local))
            if source < tables.count {
                let (first, last, rows) = (tables[source].firsts[local], tables[source].lasts[local], tables[source].rows[local])
                extents.append(Extent(source: source, local: place.local, first: first, last: last, rows: Int(rows)))
            } else {
                let stream = heads[source - tables.count].streams[local]
                extents.append(Extent(source: source, local: place.local, first: stream.first, last: stream.last, rows: stream.rows))
            }
            next = place.previous
        }
        extents.reverse()
        return extents
    }
}
