import LogModel

/// Writes the values of an open column, one by one. It counts no references: whoever holds it keeps the block's frames alive.
struct ColumnCursor {
    enum Kind { case constant, texts, dictionary, integers, digits, decimals, hex, times, clock }

    var kind: Kind
    /// The one value of a constant, all of strings, or the distinct ones of a dictionary.
    var texts = StoredTexts.none
    /// Numbers of texts, or scales of decimals.
    var codes = Stored<UInt32>.none
    var numbers = Stored<Int64>.none
    /// Hexadecimal digits.
    var packed = Stored<UInt8>.none
    /// Digits of a number.
    var width = 0
    var isUpper = false
    var shape = TimeShape(fraction: 0, isZulu: false, hasLetter: false)

    init(_ kind: Kind) { self.kind = kind }

    /// Which of the texts a value is, where there are any.
    @inline(__always)
    func text(of index: Int) -> Int { kind == .dictionary ? Int(codes[index]) : kind == .constant ? 0 : index }

    /// Adds to each the bytes that its value is written in.
    func addLengths(to lengths: UnsafeMutableBufferPointer<UInt32>) {
        @inline(__always)
        func add(_ length: (Int) -> Int) { for at in lengths.indices { lengths[at] &+= UInt32(truncatingIfNeeded: length(at)) } }
        switch kind {
        case .constant, .texts, .dictionary: add { texts[text(of: $0)].count }
        case .integers: add { DigitText.count(numbers[$0].magnitude) &+ (numbers[$0] < 0 ? 1 : 0) }
        case .decimals:
            add { max(DigitText.count(numbers[$0].magnitude), Int(codes[$0]) &+ 1) &+ min(1, Int(codes[$0])) &+ (numbers[$0] < 0 ? 1 : 0) }
        case .digits, .hex: add { _ in width }
        case .times: add { _ in shape.byteCount }
        case .clock: add { _ in TimeText.clockBytes(fraction: shape.fraction) }
        }
    }

    func append(_ index: Int, time: Timestamp, to out: inout LineBuffer) -> Bool {
        withUnsafePointer(to: self) { Self.append($0, index, time: time, to: &out) }
    }

    /// Writes value number `index` of a row with that time. False: there is no room, or it cannot be written.
    ///
    /// - Parameter cursor: a pointer, so that only what its kind needs is read of it: this runs once for each value of a line.
    @inline(__always)
    static func append(_ cursor: UnsafePointer<ColumnCursor>, _ index: Int, time: Timestamp, to out: inout LineBuffer) -> Bool {
        switch cursor.pointee.kind {
        case .constant: return out.append(cursor.pointee.texts.bytes)
        case .texts: return out.append(cursor.pointee.texts[index])
        case .dictionary: return out.append(cursor.pointee.texts[Int(cursor.pointee.codes[index])])
        case .integers: return append(cursor.pointee.numbers[index], to: &out)
        case .digits:
            let number = cursor.pointee.numbers[index]
            if number < 0 { return false }
            return out.append(digits: number, width: cursor.pointee.width)
        case .decimals:
            let (number, scale) = (cursor.pointee.numbers[index], Int(cursor.pointee.codes[index]))
            if (0..<10_000_000).contains(number) && (1...6).contains(scale) {
                return out.append(sevenDigits: number.magnitude, scale: scale)
            }
            return out.aside { append(number, scale: scale, to: &$0) }
        case .hex:
            let width = cursor.pointee.width
            let bytes = (width &+ 1) >> 1
            return out.append(
                hex: cursor.pointee.packed[index &* bytes..<(index &+ 1) &* bytes], width: width, isUpper: cursor.pointee.isUpper)
        case .times:
            let own = TimeText.units(of: time, fraction: cursor.pointee.shape.fraction)
            return out.aside { TimeText.write(cursor.pointee.numbers[index] &+ own, cursor.pointee.shape, to: &$0) }
        case .clock:
            let fraction = cursor.pointee.shape.fraction
            let clock = cursor.pointee.numbers[index] &+ TimeText.clock(of: time, fraction: fraction)
            return out.aside { TimeText.writeClock(TimeText.modulo(clock, TimeText.unitsPerDay(fraction: fraction)), fraction, to: &$0) }
        }
    }

    @inline(__always)
    private static func append(_ number: Int64, to out: inout LineBuffer) -> Bool {
        if number >= 0 { return out.append(digits: number, width: 1) }
        return out.aside { number > .min && $0.append(UInt8(ascii: "-")) && $0.append(digits: -number, width: 1) }
    }

    static func append(_ number: Int64, scale: Int, to out: inout LineBuffer) -> Bool {
        if scale == 0 { return append(number, to: &out) }
        guard number > .min else { return false }
        if number < 0 && !out.append(UInt8(ascii: "-")) { return false }

        let (whole, part) = abs(number).quotientAndRemainder(dividingBy: DigitText.power(scale))
        return out.append(digits: whole, width: 1) && out.append(UInt8(ascii: ".")) && out.append(digits: part, width: scale)
    }
}
