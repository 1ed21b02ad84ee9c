import LogModel

/// The tenant and day of each segment, sorted by id. It is cut into pages, so that a changed copy shares all the others.
struct SegmentLocations: Sendable {
    struct Location: Sendable {
        var id: UInt64
        var tenant: String
        var day: Int64
    }

    private static let pageMax = 1024

    /// None is empty.
    private var pages: [[Location]] = []

    /// The page and position of the first location whose id is not smaller; the page may be `pages.count`.
    private func position(of id: UInt64) -> (page: Int, place: Int) {
        let page = pages.partition { $0[$0.count - 1].id < id }
        return (page, page < pages.count ? pages[page].partition { $0.id < id } : 0)
    }

    func first(from id: UInt64) -> Location? {
        let (page, place) = position(of: id)
        return page < pages.count ? pages[page][place] : nil
    }

    func last(below id: UInt64) -> Location? {
        let (page, place) = position(of: id)
        return place > 0 ? pages[page][place - 1] : page > 0 ? pages[page - 1].last : nil
    }

    mutating func insert(_ location: Location) {
        let (page, place) = position(of: location.id)
        // Each node's ids ascend, so most are appended to a page.
        if place == 0 && page > 0 && pages[page - 1].count < Self.pageMax { return pages[page - 1].append(location) }
        if place == 0 && (page == pages.count || pages[page].count == Self.pageMax) { return pages.insert([location], at: page) }
        if pages[page].count < Self.pageMax { return pages[page].insert(location, at: place) }
        pages.replaceSubrange(page...page, with: [pages[page][..<place] + [location], pages[page][place...]].map(Array.init))
    }

    mutating func remove(_ id: UInt64) -> Location? {
        let (page, place) = position(of: id)
        guard page < pages.count, pages[page][place].id == id else { return nil }
        let location = pages[page].remove(at: place)
        if pages[page].isEmpty {
            pages.remove(at: page)
        } else if pages[page].count < pages[page].capacity / 4 {
            pages[page] = pages[page].map(\.self)
        }
        return location
    }
}
