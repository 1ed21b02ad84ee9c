import Glibc

/// Room for lines that are put together; what does not fit is refused, whatever a damaged column says.
struct LineBuffer {
    let base: UnsafeMutablePointer<UInt8>
    let capacity: Int
    private(set) var count = 0
    /// The day of the time written last, and its eight digits.
    var date: (day: Int64, digits: UInt64) = (-1, 0)

    init(_ base: UnsafeMutablePointer<UInt8>, capacity: Int) {
        (self.base, self.capacity) = (base, capacity)
    }

    @inline(__always)
    mutating func append(_ bytes: UnsafePointer<UInt8>, _ more: Int) -> Bool {
        if more > capacity &- count { return false }
        ShortBytes.copy(bytes, to: base + count, more)
        count &+= more
        return true
    }

    @inline(__always)
    mutating func append(_ text: Stored<UInt8>) -> Bool {
        let (bytes, step) = (text.buffer.baseAddress.unsafelyUnwrapped, Stored<UInt8>.slack)
        if text.count <= step && step <= capacity &- count {
            memcpy(base + count, bytes, step)
        } else {
            if text.count > capacity &- count { return false }
            memcpy(base + count, bytes, text.count)
        }
        count &+= text.count
        return true
    }

    /// The lowest bytes of a word, the lowest first.
    @inline(__always)
    mutating func append(word: UInt64, _ more: Int = 8) -> Bool {
        if capacity &- count >= 8 {
            UnsafeMutableRawPointer(base + count).storeBytes(of: word.littleEndian, as: UInt64.self)
        } else {
            if more > capacity &- count { return false }
            Self.store(word, more, at: base + count)
        }
        count &+= more
        return true
    }

    @inline(never)
    private static func store(_ word: UInt64, _ count: Int, at out: UnsafeMutablePointer<UInt8>) {
        for at in 0..<count { out[at] = UInt8(truncatingIfNeeded: word >> (8 * at)) }
    }

    @inline(__always)
    mutating func append(_ byte: UInt8) -> Bool {
        if count == capacity { return false }
        base[count] = byte
        count &+= 1
        return true
    }

    /// At least `width` digits of a number that is not negative: zeros in front.
    @inline(__always)
    mutating func append(digits number: Int64, width: Int) -> Bool {
        let number = UInt64(bitPattern: number)
        if number >= 100_000_000 || width > 8 { return aside { $0.append(manyDigits: number, width: width) } }
        let digits = DigitText.eight(number)
        let count = max(width, 8 &- ((digits ^ DigitText.zeros) | 1 << 56).trailingZeroBitCount >> 3)
        return append(word: digits &>> UInt64(truncatingIfNeeded: 64 &- 8 &* count), count)
    }

    @inline(never)
    private mutating func append(manyDigits number: UInt64, width: Int) -> Bool {
        append(digits: Int64(number / 100_000_000), width: width - 8) && append(word: DigitText.eight(number % 100_000_000))
    }

    /// With a point before the last one to six of them.
    @inline(__always)
    mutating func append(sevenDigits number: UInt64, scale: Int) -> Bool {
        let (digits, point) = (DigitText.eight(number), UInt64(truncatingIfNeeded: 56 &- 8 &* scale))
        let text = (digits >> 8) & ~(UInt64.max &<< point) | 0x2E &<< point | digits & (~0xFF &<< point)
        let zeros = ((text ^ DigitText.zeros) | 1 &<< (point &- 8)).trailingZeroBitCount >> 3
        return append(word: text &>> UInt64(truncatingIfNeeded: 8 &* zeros), 8 &- zeros)
    }

    /// For what is not inlined: it gets a copy, so that this one can stay in registers.
    @inline(__always)
    mutating func aside(_ write: (inout LineBuffer) -> Bool) -> Bool {
        var copy = self
        defer { (count, date) = (copy.count, copy.date) }
        return write(&copy)
    }

    /// - Parameter bytes: two digits each; an odd last one is a high one.
    @inline(__always)
    mutating func append(hex bytes: Stored<UInt8>, width: Int, isUpper: Bool) -> Bool {
        let packed = bytes[0..<(width &+ 1) >> 1].raw.baseAddress.unsafelyUnwrapped
        var at = 0
        while at < width {
            let four = UInt32(littleEndian: packed.loadUnaligned(fromByteOffset: at >> 1, as: UInt32.self))
            guard append(word: HexText.digits(four, isUpper: isUpper), min(8, width &- at)) else { return false }
            at &+= 8
        }
        return true
    }
}
