import LogHead
import LogModel
import LogScan
import LogSegments

extension StoreScan {
    /// A stream whose entries all lie in one bucket counts as its directory says; the others' blocks are to be read.
    func knownVolumes(_ buckets: TimeBuckets) -> KnownVolumes {
        var known = KnownVolumes()
        if request.isPlain {
            for unit in units.indices { known.unitsToRead[unit] = Set(streams.indices) }
            return known
        }
        // What cannot be read now cannot be read later either, and then somebody is told.
        try? duplicates.findAll()
        var isCut = numbers.map { [Bool](repeating: false, count: $0.count) }
        let edited = numbers.indices.map(editedStreams)
        func take(_ source: Int, _ local: Int, first: Timestamp, last: Timestamp, bytes: Int) {
            let stream = Int(numbers[source][local])
            guard stream >= 0 else { return }
            let isInside = request.time.contains(first) && request.time.contains(last) && first >= starts[stream]
            let isExact = !duplicates.mayRepeat(stream, in: source) && !edited[source].contains(local)
            if isInside, isExact, buckets.index(of: first) == buckets.index(of: last) {
                known.volumes.append(KnownVolumes.Volume(stream: stream, bucket: buckets.index(of: first), bytes: bytes))
            } else {
                isCut[source][local] = true
            }
        }
        for (source, reader) in readers.enumerated() {
            let streams = reader.directory.streams
            for id in 0..<streams.count {
                take(source, id, first: streams.firsts[id], last: streams.lasts[id], bytes: streams.rawBytes[id])
            }
        }
        for (offset, head) in heads.enumerated() {
            for (id, stream) in head.streams.enumerated() {
                take(readers.count + offset, id, first: stream.first, last: stream.last, bytes: stream.bytes)
            }
        }
        for unit in units.indices {
            let (source, locals) = place(of: unit)
            let wanted = Set(locals.lazy.filter { isCut[source][$0] }.map { Int(numbers[source][$0]) })
            if !wanted.isEmpty { known.unitsToRead[unit] = wanted }
        }
        return known
    }
}
