import Glibc

/// A database of IP addresses in the MaxMind DB format (maxmind.github.io/MaxMind-DB). A corrupt part reads as absent.
struct MaxMindDatabase: Sendable {
    private struct Field {
        var type: Int
        /// Bytes, or elements of a map or array.
        var size: Int
        var start: Int
        /// For a pointer, where the next field begins.
        var pointerEnd: Int?
    }

    private let bytes: [UInt8]
    private var (nodeCount, recordBits, isIPv6) = (0, 0, false)
    /// What pointers are relative to.
    private var dataStart: Int
    private static let marker = [0xAB, 0xCD, 0xEF] + Array("MaxMind.com".utf8)
    private static let (string, double, map, array, boolean) = (2, 3, 7, 11, 14)

    init?(_ bytes: [UInt8]) {
        guard let start = bytes.indices.suffix(128 << 10).last(where: { bytes[$0...].starts(with: Self.marker) }) else { return nil }
        (self.bytes, dataStart) = (bytes, start + Self.marker.count)
        let numbers = ["node_count", "record_size", "ip_version"].compactMap { text(at: dataStart, [$0]).flatMap { Int(Int32($0) ?? -1) } }
        guard numbers.count == 3, numbers[0] > 0, [24, 28, 32].contains(numbers[1]), numbers[0] * numbers[1] / 4 + 16 <= start else {
            return nil
        }
        (nodeCount, recordBits, isIPv6, dataStart) = (numbers[0], numbers[1], numbers[2] == 6, numbers[0] * numbers[1] / 4 + 16)
    }

    /// Returns the position of an address' record.
    func find(_ address: String) -> Int? {
        var key = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, address, &key) == 1 {
            key = [UInt8](repeating: 0, count: isIPv6 ? 12 : 0) + key[..<4]
        } else if !isIPv6 || inet_pton(AF_INET6, address, &key) != 1 {
            return nil
        }
        var node = 0
        for bit in 0..<key.count * 8 where node < nodeCount {
            let (start, side) = (node * recordBits / 4, Int(key[bit / 8] >> (7 - bit % 8) & 1))
            // With 28 bits, the middle byte has the high four bits of both records.
            let high = recordBits == 28 ? Int(bytes[start + 3]) >> (4 - 4 * side) & 15 : 0
            node = high << 24 | number(start + side * ((recordBits + 4) / 8), recordBits / 8)
        }
        return node >= nodeCount + 16 ? dataStart + node - nodeCount - 16 : nil
    }

    /// The string or number at a path of map keys. In an array, the path continues in the last element.
    func text(at position: Int, _ path: ArraySlice<String>, depth: Int = 0) -> String? {
        guard depth < 16, let field = field(at: position) else { return nil }
        var at = field.start
        switch field.type {
        case Self.map:
            for _ in 0..<field.size {
                guard let key = self.field(at: at), let value = end(ofFieldAt: at), let next = end(ofFieldAt: value) else { return nil }
                if key.type == Self.string, let name = path.first, bytes[key.start..<key.start + key.size].elementsEqual(name.utf8) {
                    return text(at: value, path.dropFirst(), depth: depth + 1)
                }
                at = next
            }
            return nil
        case Self.array where field.size > 0:
            for _ in 1..<field.size { if let next = end(ofFieldAt: at) { at = next } else { return nil } }
            return text(at: at, path, depth: depth + 1)
        case Self.string: return String(decoding: bytes[at..<at + field.size], as: UTF8.self)
        case Self.double where field.size == 8:
            let value = Double(bitPattern: UInt64(truncatingIfNeeded: number(at, 8)))
            return Int(exactly: value).map { "\($0)" } ?? "\(value)"
        case 5, 6, 9: return field.size < 8 ? "\(number(at, field.size))" : nil
        default: return nil
        }
    }

    /// Big-endian; bytes beyond the end count as zero.
    private func number(_ start: Int, _ count: Int) -> Int {
        (start..<start + count).reduce(0) { $0 << 8 | Int($1 < bytes.count ? bytes[$1] : 0) }
    }

    /// Follows a pointer.
    private func field(at position: Int, followsPointer: Bool = true) -> Field? {
        guard position < bytes.count else { return nil }
        var (type, size, at) = (Int(bytes[position] >> 5), Int(bytes[position] & 31), position + 1)
        if type == 1 {
            let count = size >> 3 + 1
            let offset = count == 4 ? number(at, 4) : ((size & 7) << (8 * count) | number(at, count)) + [0, 2048, 526_336][count - 1]
            var target = followsPointer ? field(at: dataStart + offset, followsPointer: false) : nil
            target?.pointerEnd = at + count
            return target
        }
        if type == 0 { (type, at) = (7 + number(at, 1), at + 1) }
        if size >= 29 { (size, at) = ([29, 285, 65_821][size - 29] + number(at, size - 28), at + size - 28) }
        guard [Self.map, Self.array, Self.boolean].contains(type) || at + size <= bytes.count else { return nil }
        return Field(type: type, size: size, start: at)
    }

    private func end(ofFieldAt position: Int) -> Int? {
        var (at, left) = (position, 1)
        while left > 0 {
            guard let field = field(at: at) else { return nil }
            let children = field.pointerEnd != nil ? 0 : field.type == Self.map ? 2 * field.size : field.type == Self.array ? field.size : 0
            at = field.pointerEnd ?? field.start + ([Self.map, Self.array, Self.boolean].contains(field.type) ? 0 : field.size)
            left += children - 1
        }
        return at
    }
}
