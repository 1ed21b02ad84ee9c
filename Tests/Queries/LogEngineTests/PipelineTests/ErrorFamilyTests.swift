import LineStages
import Testing

struct ErrorFamilyTests {
    private static let syllables = ["ba", "ke", "lo", "mi", "nu", "ra", "si", "tu", "vo", "ze"]

    private static func name(_ number: Int) -> String {
        [1, 10, 100].map { syllables[number / $0 % 10] }.joined()
    }

    /// Each `%` becomes another name.
    private static func variants(_ template: String, count: Int = 1) -> [String] {
        var fingerprint = ErrorFingerprint(findsVariant: true)
        return (0..<count).map { number in
            let pieces = template.enumerated().map { $1 == "%" ? name(number + $0) : String($1) }
            Array(pieces.joined().utf8).withUnsafeBytes { fingerprint.read($0) }
            return String(decoding: fingerprint.variant, as: UTF8.self)
        }
    }

    private static func trace(_ exception: String, in module: String = "orders") -> String {
        let frame = "  File \"/app/\(module)/views.py\", line 3, in post\n    run()\n"
        return "Traceback (most recent call last):\n" + frame + exception
    }

    /// A message that always differs, and a similar error that must stay visible.
    private static let floods: [(String, String)] = [
        ("ERROR cannot greet %", "ERROR cannot greet anybody: the database is down"),
        ("ERROR cannot greet % %", "ERROR cannot connect"),
        ("ERROR % cannot log in", "ERROR nobody can pay"),
        ("ERROR user % is locked", "ERROR user table is corrupt"),
        ("ERROR payment declined for %", "ERROR payment gateway is unreachable"),
        ("ERROR failed to send the weekly mail to % again", "ERROR failed to send the invoice"),
        ("ERROR rejected comment: % % % % %", "ERROR rejected upload: too large"),
        ("ERROR cannot parse \"% % % %\"", "ERROR cannot parse the configuration"),
        ("ERROR 无法问候 %", "ERROR 支付失败"),
        (#"{"level":"error","msg":"cannot greet %"}"#, #"{"level":"error","msg":"cannot pay"}"#),
        ("ERROR Internal Server Error: /shops/%/", "ERROR Internal Server Error: /billing/hook/"),
        (trace("KeyError: '%'"), trace("KeyError: 'total'", in: "billing")),
        (trace("ValueError: cannot greet %"), trace("ValueError: the cart is empty")),
        (trace("ValueError: % % % %"), trace("TypeError: not a number")),
    ]

    @Test(arguments: floods, [40, 400])
    func `a flood is one family, which hides no other error`(lines: (String, String), count: Int)
        throws
    {
        let flood = Self.variants(lines.0, count: count)
        let other = Self.variants(lines.1)[0]
        let folded = ErrorFamily.fold(flood + [other])
        let family = try #require(folded[flood[0]])
        #expect(flood.allSatisfy { folded[$0] == family && family.contains($0) })
        #expect(folded[other] == nil && !family.contains(other))
        #expect(ErrorFamily.fold([other] + flood.reversed()) == folded)
        #expect(ErrorFamily(family.description) == family)
        #expect(ErrorFamily.all(of: flood[1]).contains(family))
        #expect(ErrorFamily.fold([flood[1], other], known: [family]) == [flood[1]: family])
    }

    @Test(arguments: floods) func `a dozen similar bugs stay apart`(lines: (String, String)) {
        let variants = Self.variants(lines.0, count: 12)
        #expect(Set(variants).count == 12)
        #expect(ErrorFamily.fold(variants + variants).isEmpty)
    }

    @Test(arguments: [
        "ERROR failed to % the %", "ERROR % failed", trace("KeyError: 'id'", in: "%"),
    ])
    func `errors that share little are not folded`(template: String) {
        #expect(ErrorFamily.fold(Self.variants(template, count: 100)).isEmpty)
    }

    @Test(arguments: ["", "3fa9xxxx", "3fa91c07e5212345", "xxxxxxxxxxxxxxxx", "3FA9xxxxxxxxxxxx"])
    func `other text is not a family`(text: String) {
        #expect(ErrorFamily(text) == nil)
    }
}
