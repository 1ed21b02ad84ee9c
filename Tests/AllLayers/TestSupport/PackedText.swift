/// `first line`, `second line`, as gzip, zstd, xz and bzip2 pack them.
public enum PackedText {
    public static let text = "first line\nsecond line\n"

    /// By the words of `Packing`.
    public static let bytes: [String: [UInt8]] = [
        "gzip": bytes("1f8b08000000000002034bcb2c2a2e51c8c9cc4be52a4e4dcecf4b81b0012c5a455d17000000"),
        "zstd": bytes("28b52ffd0458b900006669727374206c696e650a7365636f6e64206c696e650a1f3bb8a0"),
        "xz": bytes(
            "fd377a585a000004e6d6b4460200210116000000742fe5a30100166669727374206c696e650a7365636f6e64206c696e650a000012e931efb2a2da6400012f17810849b11fb6f37d010000000004595a"
        ),
        "bzip2": bytes(
            "425a68393141592653598b13e184000004d180001040000f259c00200021a1323194201a00912a319568cb0482fd57f1772453850908b13e1840"),
    ]

    private static func bytes(_ hex: String) -> [UInt8] {
        let digits = hex.compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
    }
}
