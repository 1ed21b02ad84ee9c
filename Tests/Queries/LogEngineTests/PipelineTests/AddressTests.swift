import LogEngine
import Testing

/// `ip()` on lines and on labels: both look for an address in a text.
struct AddressTests {
    private static func isFound(_ pattern: String, _ text: String) async throws -> [Bool] {
        let snapshot = MemorySnapshot([(["app": "a"], [.init(1_000_000_000, text, ["peer": text])])])
        var answers: [Bool] = []
        for query in [#"|= ip("\#(pattern)")"#, #"| peer=ip("\#(pattern)")"#, #"!= ip("\#(pattern)")"#, #"| peer!=ip("\#(pattern)")"#] {
            answers.append(try await !EngineHarness.lines(#"{app="a"} "# + query, over: snapshot).isEmpty)
        }
        return answers
    }

    @Test(arguments: [
        ("10.0.0.1", "::ffff:10.0.0.1", false), ("10.0.0.0/8", "peer ::FFFF:10.1.2.3 gone", false), ("10.0.0.0/8", "::ffff:a01:203", false),
        ("10.0.0.1-10.0.0.9", "[::ffff:10.0.0.7]:443", false), ("10.0.0.0/8", "64:ff9b::10.0.0.1", false),
        ("::ffff:10.0.0.1", "10.0.0.1", false),
        ("::ffff:10.0.0.0/104", "from ::ffff:10.9.9.9", true), ("::ffff:10.0.0.0/104", "::ffff:a01:203", true),
        ("::/0", "::ffff:10.0.0.1", true),
        ("10.0.0.0/8", "::ffff:11.0.0.1 for 10.0.0.1", true), ("10.0.0.0/8", "source:10.0.0.1", true),
    ])
    func `an IPv4-mapped address is an IPv6 address`(pattern: String, text: String, isInside: Bool) async throws {
        #expect(try await Self.isFound(pattern, text) == [isInside, isInside, !isInside, !isInside])
    }

    @Test(arguments: [
        ("10.0.0.1", "refused by 10.0.0.1."), ("10.0.0.0/8", "10.0.0.1... again"), ("2001:db8::1", "closed by 2001:db8::1."),
        ("2001:db8::1", "peers: 2001:db8::1: closed"), ("10.0.0.1", "10.0.0.1:8080"), ("fe80::/10", "[fe80::7]:443"),
    ])
    func `an address before a full stop or a colon is found`(pattern: String, text: String) async throws {
        #expect(try await Self.isFound(pattern, text) == [true, true, false, false])
    }

    @Test(arguments: [
        ("10.0.0.1", "110.0.0.1"), ("10.0.0.1", "10.0.0.12"), ("10.0.0.1", "10.0.0.1.2"), ("::/0", "10.0.0.1"), ("0.0.0.0/0", "none"),
    ])
    func `a piece of another text is no address`(pattern: String, text: String) async throws {
        #expect(try await Self.isFound(pattern, text) == [false, false, true, true])
    }
}
