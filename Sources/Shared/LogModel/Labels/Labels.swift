/// The label set of a stream or series: sorted by name in byte order, each name once.
///
/// A set is one buffer in the form of ``MetadataCodec``, so that equality, order and hash look at bytes, and thousands of streams are as
/// many objects.
public struct Labels: Hashable, Sendable {
    /// For each pair `varint name length, name, varint value length, value`: what the write-ahead log holds, too.
    public private(set) var encoded: [UInt8] = []

    public init() {}

    /// None yet; room for so many bytes of ``encoded``.
    public init(reserving bytes: Int) { encoded.reserveCapacity(bytes) }

    /// - Precondition: the bytes are ``encoded`` of another set.
    public init(encodedUnchecked bytes: UnsafeRawBufferPointer) { encoded = Array(bytes) }

    /// Sorts; of a name given twice the last value stays. Empty values are kept: a parsed label may be empty.
    public init(_ labels: some Sequence<Label>) {
        var sorted: [Label] = []
        for label in labels {
            if let last = sorted.last, !Labels.bytesLess(last.name, label.name) {
                let at = sorted.partition { Labels.bytesLess($0.name, label.name) }
                if Labels.bytesEqual(sorted[at].name, label.name) { sorted[at] = label } else { sorted.insert(label, at: at) }
            } else {
                sorted.append(label)
            }
        }
        self.init(sortedUnchecked: sorted)
    }

    /// - Precondition: `pairs` is sorted by name in byte order and has each name once.
    public init(sortedUnchecked pairs: [Label]) {
        encoded.reserveCapacity(pairs.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 2 })
        for pair in pairs {
            encoded.append(string: pair.name)
            encoded.append(string: pair.value)
        }
    }

    public var isEmpty: Bool { encoded.isEmpty }

    /// An estimate of the memory that the set takes, with its allocation's header.
    public var memoryBytes: Int { encoded.count + 56 }

    public var count: Int {
        var count = 0
        forEach { _, _ in count += 1 }
        return count
    }

    /// Made anew at each call: loops over many sets use ``forEach(_:)``.
    public var pairs: [Label] {
        var pairs: [Label] = []
        forEach { pairs.append(Label(String(decoding: $0, as: UTF8.self), String(decoding: $1, as: UTF8.self))) }
        return pairs
    }

    /// Calls `body` with name and value of each pair, in order.
    public func forEach<E: Error>(
        _ body: (_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(E) -> Void
    ) throws(E) {
        try encoded.withBytes { (bytes) throws(E) in
            var walk = LabelWalk(bytes)
            while let (name, value) = walk.next() { try body(name, value) }
        }
    }

    /// The value of `name`; nil when the set has no such label. Setting nil removes the label.
    public subscript(name: String) -> String? {
        get { withValue(of: name) { String(decoding: $0, as: UTF8.self) } }
        set {
            var pair: [UInt8] = []
            if let newValue {
                pair.append(string: name)
                pair.append(string: newValue)
            }
            encoded.replaceSubrange(place(of: name), with: pair)
        }
    }

    public func has(_ name: String) -> Bool { !place(of: name).isEmpty }

    /// Calls `body` with the value of `name`; nil when the set has no such label.
    public func withValue<T>(of name: String, _ body: (UnsafeRawBufferPointer) throws -> T) rethrows -> T? {
        let place = place(of: name)
        if place.isEmpty { return nil }
        return try encoded.withUnsafeBytes { bytes in
            var walk = LabelWalk(UnsafeRawBufferPointer(rebasing: bytes[place]))
            return try walk.next().map { try body($0.value) }
        }
    }

    /// The bytes of the pair; where it would stand, if there is none.
    private func place(of name: String) -> Range<Int> {
        var name = name
        return name.withUTF8 { wanted in
            encoded.withUnsafeBytes { bytes in
                var walk = LabelWalk(bytes)
                var start = 0
                while let (name, _) = walk.next() {
                    let order = ByteOrder.compare(name, UnsafeRawBufferPointer(wanted))
                    if order == 0 { return start..<walk.at }
                    if order > 0 { break }
                    start = walk.at
                }
                return start..<start
            }
        }
    }

    /// Adds a pair behind all others.
    ///
    /// - Precondition: the name comes behind all others in byte order; both are UTF-8.
    public mutating func append(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
        encoded.append(counted: name, and: value)
    }

    public static func == (a: Labels, b: Labels) -> Bool {
        a.encoded.withUnsafeBytes { a in b.encoded.withUnsafeBytes { ByteOrder.areEqual(a, $0) } }
    }

    public func hash(into hasher: inout Hasher) {
        encoded.withUnsafeBytes { hasher.combine(KeyedHash.of($0)) }
    }

    public static func bytesEqual(_ a: String, _ b: String) -> Bool {
        var (a, b) = (a, b)
        return a.withUTF8 { a in b.withUTF8 { ByteOrder.areEqual(UnsafeRawBufferPointer(a), UnsafeRawBufferPointer($0)) } }
    }

    /// Byte order, as Go compares strings; Swift's `<` orders by Unicode scalars of the normalised text.
    public static func bytesLess(_ a: String, _ b: String) -> Bool {
        var (a, b) = (a, b)
        return a.withUTF8 { a in b.withUTF8 { ByteOrder.compare(UnsafeRawBufferPointer(a), UnsafeRawBufferPointer($0)) < 0 } }
    }
}

extension Labels: Comparable {
    /// Pair by pair in byte order; a set sorts before the longer ones it begins. Segments keep their streams in this order.
    public static func < (a: Labels, b: Labels) -> Bool {
        a.encoded.withUnsafeBytes { a in b.encoded.withUnsafeBytes { LabelWalk.isLess(a, $0) } }
    }

    /// Indices of the sets in their order.
    public static func order(of sets: some Sequence<Labels>) -> [Int] {
        var texts = ByteTexts()
        var text: [UInt8] = []
        for set in sets {
            text.removeAll(keepingCapacity: true)
            set.forEach { name, value in
                appendOrdered(name, to: &text)
                appendOrdered(value, to: &text)
            }
            texts.append(text)
        }
        return texts.sorted()
    }

    /// Ends in a zero byte, and has none before it, so that one text behind the other orders as text by text.
    private static func appendOrdered(_ bytes: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        if bytes.contains(where: { $0 < 2 }) {
            for byte in bytes { if byte < 2 { out += [1, byte + 1] } else { out.append(byte) } }
        } else {
            out.append(contentsOf: bytes)
        }
        out.append(0)
    }
}

extension Labels: CustomStringConvertible {
    /// Loki's text form, also its sort key for result streams: `{app="shop", env="prod"}`, values quoted as Go quotes.
    public var description: String {
        var text: [UInt8] = [UInt8(ascii: "{")]
        text.reserveCapacity(encoded.count + encoded.count / 2)
        forEach { name, value in
            if text.count > 1 { text.append(contentsOf: [UInt8(ascii: ","), UInt8(ascii: " ")]) }
            text.append(contentsOf: name)
            text.append(UInt8(ascii: "="))
            GoQuote.append(value, to: &text)
        }
        text.append(UInt8(ascii: "}"))
        return String(decoding: text, as: UTF8.self)
    }
}
