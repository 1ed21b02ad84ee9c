import LogModel
import TestSupport
import Testing

@Suite struct JSONReaderTests {
    /// Reads one value of any kind and the end.
    private func accepts(_ text: String) -> Bool {
        var reader = JSONReader(Array(text.utf8))
        do {
            try reader.skip()
            try reader.end()
            return true
        } catch { return false }
    }

    @Test(arguments: ["{}", "[]", " [1, -2.5e+3 ,\"a\\u00e9\",true,false,null,{\"a\":[[]]}] ", "0", "\"\"", "1E9", "{\"a\":1,\"a\":2}"])
    func `JSON is read`(text: String) { #expect(accepts(text)) }

    @Test(arguments: [
        "", "{", "}", "[1,]", "[1 2]", "{\"a\"}", "{\"a\":}", "{a:1}", "{\"a\":1,}", "01", "+1", ".5", "1.", "1e", "tru", "nul", "\"a",
        "\"\\x\"", "\"\\u12\"",
        "\"a\nb\"", "[]]", "{}x", "[}", "{]", ",", "-", "'a'", "NaN",
    ])
    func `anything else is not`(text: String) { #expect(!accepts(text)) }

    @Test func `keys come in order, members may be passed over`() throws {
        var reader = JSONReader(Array(#"{"b":{"x":[1,{"y":2}]},"a":"q\n😀","c":[true,null,7]}"#.utf8))
        var keys: [String] = []
        var values: [String] = []
        try reader.openObject()
        while let key = try reader.nextKey() {
            keys.append(key)
            switch key {
            case "a": values.append(try reader.string())
            case "c":
                try reader.openArray()
                while try reader.nextElement() {
                    if reader.null() {
                        values.append("null")
                    } else {
                        values.append(reader.peek() == UInt8(ascii: "t") ? "\(try reader.bool())" : "\(try reader.int())")
                    }
                }
            default: try reader.skip()
            }
        }
        try reader.end()
        #expect(keys == ["b", "a", "c"])
        #expect(values == ["q\n😀", "true", "null", "7"])
    }

    @Test func `nesting has a limit`() {
        #expect(accepts(String(repeating: "[", count: 256) + String(repeating: "]", count: 256)))
        #expect(!accepts(String(repeating: "[", count: 257) + String(repeating: "]", count: 257)))
    }
}
