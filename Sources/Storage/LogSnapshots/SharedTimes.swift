import LogModel

/// Goes through lists of ascending times side by side, once, for those that stand in several.
enum SharedTimes {
    struct Part {
        var list: Int
        var rows: Range<Int>
    }

    private typealias Cursor = (time: Timestamp, list: Int, row: Int)

    /// Advances the sorted cursors, without allocating, until the first two have the same time or a list would end.
    private static func skipUnshared(_ lists: [[Timestamp]], _ open: UnsafeMutableBufferPointer<Cursor>) {
        while open[0].time < open[1].time {
            var cursor = open[0]
            cursor.row = lists[cursor.list].place(of: open[1].time, behind: cursor.row)
            guard cursor.row < lists[cursor.list].count else { return }
            cursor.time = lists[cursor.list][cursor.row]
            var place = 0
            while place + 1 < open.count && (open[place + 1].time, open[place + 1].list) < (cursor.time, cursor.list) {
                open[place] = open[place + 1]
                place += 1
            }
            open[place] = cursor
        }
    }

    /// Calls `body` with the rows of each such time, lists ascending.
    static func forEach(_ lists: [[Timestamp]], _ body: ([Part]) -> Void) {
        // Where each list stands, by the time there.
        var open: [Cursor] = lists.indices.filter { !lists[$0].isEmpty }.map { (time: lists[$0][0], list: $0, row: 0) }
        open.sort { ($0.time, $0.list) < ($1.time, $1.list) }
        while open.count > 1 {
            open.withUnsafeMutableBufferPointer { skipUnshared(lists, $0) }
            let time = open[0].time
            let count = open.prefix { $0.time == time }.count
            var parts: [Part] = []
            var moved = Array(open[..<count])
            open.removeFirst(count)
            for index in moved.indices {
                let (list, start) = (lists[moved[index].list], moved[index].row)
                // Alone, it goes on to where the next one stands.
                let end = count == 1 ? list.place(of: open[0].time, behind: start) : list.place(behind: time, from: start)
                if count > 1 { parts.append(Part(list: moved[index].list, rows: start..<end)) }
                moved[index].row = end
                if end < list.count { moved[index].time = list[end] }
            }
            if count > 1 { body(parts) }
            for one in moved where one.row < lists[one.list].count {
                let place = open.firstIndex { ($0.time, $0.list) > (one.time, one.list) } ?? open.count
                open.insert(one, at: place)
            }
        }
    }
}

extension [Timestamp] {
    /// The first place behind `start` whose time is not before this one: near ones are found soon.
    fileprivate func place(of time: Timestamp, behind start: Int) -> Int {
        var (low, step) = (start, 1)
        while low + step < count && self[low + step] < time {
            low += step
            step *= 2
        }
        return (low + 1..<Swift.min(low + step, count)).partition { self[$0] < time }
    }

    fileprivate func place(behind time: Timestamp, from start: Int) -> Int {
        var place = start
        while place < count && self[place] == time { place += 1 }
        return place
    }
}
