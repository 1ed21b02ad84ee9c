import LogModel
import LogParsing
// Every source and stage has a table of settings, and `ConfigError` is part of this module's API.
@_exported import Settings

extension ValueKind<String> {
    package static var listenAddress: Self {
        checked("host:port", expected: "host:port, such as 127.0.0.1:9080") { Sockets.parse($0) != nil }
    }
    static var bucket: Self { checked(expected: "a bucket name, without s3:// or a prefix") { !$0.contains("/") } }
}

extension ValueKind<[String]> {
    package static var texts: Self { ValueKind<String>.text.list }
}

extension ValueKind<Int64> {
    /// At most a century, so that a time plus a duration still fits 64 bits.
    package static var nanoseconds: Self { duration.map({ min($0, 100 * 365 * 86_400 * .nanosecondsPerSecond) }, back: { $0 }) }
}

extension ValueKind<Double> {
    package static var seconds: Self { ValueKind<Int64>.nanoseconds.map({ Double($0) / 1e9 }, back: { Int64(($0 * 1e9).rounded()) }) }
    static var number: Self { Self("number", expected: "a number", parse: { Double($0).flatMap { $0.isFinite && $0 >= 0 ? $0 : nil } }) }
}

extension ValueKind<Int> {
    static var count: Self { integer.within(0...Int.max) }
    package static var size: Self { bytes.within(1...(1 << 50)) }
    static var wholeSeconds: Self { ValueKind<Double>.seconds.map({ Int($0) }, back: { Double($0) }) }
}

extension ValueKind<Regex2> {
    static var pattern: Self {
        Self(
            "RE2 pattern",
            parse: { text throws(InvalidValue) in
                do throws(RegexError) { return try Regex2(text) } catch { throw .other("is invalid: \(error)") }
            }, text: { _ in "" })
    }
}

extension ValueKind<TextEncoding> {
    static var encoding: Self {
        let names = "utf-8, utf-16le, utf-16be, latin1, or a code page of `iconv -l`"
        return Self(names, expected: names + " such as windows-1252, cp932, gbk, big5 or euc-kr", parse: { TextEncoding($0) })
    }
}
