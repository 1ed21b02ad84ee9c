extension ByteTexts {
    /// Numbers of the texts in byte order, equal ones as they stand.
    ///
    /// Labels begin alike, so that comparing whole texts is slow: what a group of them shares is passed over, then eight bytes are sorted as
    /// a number, and those that are still alike are a group again.
    public func sorted() -> [Int] {
        var keys = (0..<count).map { Key(number: UInt32($0)) }
        bytes.withUnsafeBytes { bytes in
            keys.withUnsafeMutableBufferPointer { keys in
                sort(keys, from: 0) { UnsafeRawBufferPointer(rebasing: bytes[range($0)]) }
            }
        }
        return keys.map { Int($0.number) }
    }

    private struct Key {
        var number: UInt32
        var head: UInt64 = 0
    }

    /// - Parameter from: how much the texts are known to share.
    private func sort(_ keys: UnsafeMutableBufferPointer<Key>, from: Int, _ text: (Int) -> UnsafeRawBufferPointer) {
        if keys.count < 2 { return }
        var keys = keys
        let first = text(Int(keys[0].number))
        var (shared, shortest) = (first.count, first.count)
        for key in keys.dropFirst() {
            let other = text(Int(key.number))
            shortest = min(shortest, other.count)
            shared = min(shared, shortest)
            var at = from
            while at < shared && other[at] == first[at] { at += 1 }
            shared = at
        }
        if shared == shortest {
            // One ends where others go on.
            return keys.sort {
                let order = ByteOrder.compare(text(Int($0.number)), text(Int($1.number)))
                return order == 0 ? $0.number < $1.number : order < 0
            }
        }
        for at in keys.indices { keys[at].head = Self.head(text(Int(keys[at].number)), from: shared) }
        keys.sort { $0.head == $1.head ? $0.number < $1.number : $0.head < $1.head }
        var start = 0
        for at in 1...keys.count where at == keys.count || keys[at].head != keys[start].head {
            sort(UnsafeMutableBufferPointer(rebasing: keys[start..<at]), from: shared, text)
            start = at
        }
    }

    /// The next eight bytes as a number that orders like them; zeros behind the end.
    private static func head(_ text: UnsafeRawBufferPointer, from: Int) -> UInt64 {
        if text.count - from >= 8 { return UInt64(bigEndian: text.loadUnaligned(fromByteOffset: from, as: UInt64.self)) }
        var head: UInt64 = 0
        for at in from..<from + 8 { head = head << 8 | (at < text.count ? UInt64(text[at]) : 0) }
        return head
    }
}
