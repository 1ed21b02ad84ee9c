import LogModel

/// Values in the memory of a block. Each access is checked: what a damaged column says of them is never followed beyond their end.
public struct Stored<Element: BitwiseCopyable>: BitwiseCopyable, @unchecked Sendable {
    // Sendable: nobody writes there any more.
    private let base: UnsafePointer<Element>
    let count: Int

    /// - Precondition: the memory is that of ``ColumnMemory`` or ``SharedBytes``, which leave ``slack``.
    init(_ base: UnsafePointer<Element>, count: Int) { (self.base, self.count) = (base, count) }

    /// So many bytes behind the last value are memory too, of no meaning: a short text is copied in one step, whatever its length.
    public static var slack: Int { SharedBytes.slack }

    static var none: Stored {
        let slack: StaticString = "no values, and 32 bytes behind them"
        return Stored(UnsafeRawPointer(slack.utf8Start).assumingMemoryBound(to: Element.self), count: 0)
    }

    @inline(__always)
    subscript(index: Int) -> Element {
        precondition(UInt(bitPattern: index) < UInt(bitPattern: count))
        return base[index]
    }

    @inline(__always)
    subscript(range: Range<Int>) -> Stored {
        precondition(range.lowerBound >= 0 && range.upperBound <= count)
        return Stored(base + range.lowerBound, count: range.count)
    }

    /// For loops over all of them.
    var buffer: UnsafeBufferPointer<Element> { UnsafeBufferPointer(start: base, count: count) }
    var raw: UnsafeRawBufferPointer { UnsafeRawBufferPointer(buffer) }
}

/// Texts that stand one behind the other.
struct StoredTexts {
    let bytes: Stored<UInt8>
    /// Of each its end; they ascend.
    let ends: Stored<UInt32>

    static var none: StoredTexts { StoredTexts(bytes: .none, ends: .none) }

    var count: Int { ends.count }

    @inline(__always)
    subscript(index: Int) -> Stored<UInt8> {
        // No branch: nobody can guess when the first text of a dictionary comes.
        let (end, back) = (Int(ends[index]), (0 &- index) >> 63)
        return bytes[(Int(ends.buffer[index &+ back]) & back)..<end]
    }
}
