import LogModel
import Testing

@Suite struct RelabelingTests {
    private static let labels = Labels([Label("app", "shop"), Label("env", "Dev"), Label("pod", "shop-1")])
    private static let unchanged = #"{app="shop", env="Dev", pod="shop-1"}"#

    private static func rule(
        _ action: Relabeling.Action, from sources: [String] = [], regex: String = "(.*)", to target: String = "",
        replacement: String = "$1", modulus: Int = 0
    ) throws -> Relabeling {
        var rule = Relabeling()
        (rule.action, rule.sourceLabels, rule.targetLabel) = (action, sources, target)
        (rule.replacement, rule.modulus) = (replacement, modulus)
        try rule.match(regex)
        return rule
    }

    private func result(_ rules: Relabeling...) -> String? { Relabeling.apply(rules, to: Self.labels)?.description }

    @Test func `keep and drop match the whole joined value`() throws {
        #expect(try result(Self.rule(.drop, from: ["env"], regex: "Dev")) == nil)
        #expect(try result(Self.rule(.drop, from: ["env"], regex: "De")) == Self.unchanged)
        #expect(try result(Self.rule(.keep, from: ["app", "missing", "env"], regex: "shop;;.*")) == Self.unchanged)
        #expect(try result(Self.rule(.keep, from: ["app"], regex: "x|sho")) == nil)
    }

    @Test func `keepequal and dropequal compare with the target label`() throws {
        let copy = try Self.rule(.replace, from: ["app"], to: "env")
        #expect(try result(Self.rule(.keepequal, from: ["app"], to: "env")) == nil)
        #expect(try result(Self.rule(.dropequal, from: ["app"], to: "env")) == Self.unchanged)
        #expect(try result(copy, Self.rule(.keepequal, from: ["app"], to: "env")) == #"{app="shop", env="shop", pod="shop-1"}"#)
        #expect(try result(copy, Self.rule(.dropequal, from: ["app"], to: "env")) == nil)
    }

    @Test func `replace sets, removes or leaves the target label`() throws {
        let number = try Self.rule(.replace, from: ["pod"], regex: #"(?P<name>.*)-(\d)"#, to: "${name}_id", replacement: "n${2}$$")
        #expect(result(number) == #"{app="shop", env="Dev", pod="shop-1", shop_id="n1$"}"#)
        #expect(try result(Self.rule(.replace, to: "env", replacement: "")) == #"{app="shop", pod="shop-1"}"#)
        #expect(try result(Self.rule(.replace, from: ["app"], regex: "other", to: "env")) == Self.unchanged)
        #expect(try result(Self.rule(.replace, from: ["pod"], to: "$1")) == Self.unchanged)
    }

    @Test func `lowercase and uppercase set the target label`() throws {
        let rules = try (Self.rule(.lowercase, from: ["env"], to: "env"), Self.rule(.uppercase, from: ["app"], to: "pod"))
        #expect(result(rules.0, rules.1) == #"{app="shop", env="dev", pod="SHOP"}"#)
    }

    @Test(arguments: [(1000, "867"), (7, "6"), (1, "0"), (0, nil)] as [(Int, String?)])
    func `hashmod takes the last eight bytes of the MD5`(modulus: Int, shard: String?) throws {
        let rule = try Self.rule(.hashmod, from: ["app", "pod"], to: "shard", modulus: modulus)
        #expect(try #require(Relabeling.apply([rule], to: Self.labels))["shard"] == shard)
    }

    @Test func `labelmap, labeldrop and labelkeep match label names`() throws {
        #expect(try result(Self.rule(.labeldrop, regex: "pod|env|ap")) == #"{app="shop"}"#)
        #expect(try result(Self.rule(.labelkeep, regex: "pod|ap")) == #"{pod="shop-1"}"#)
        let prefix = try Self.rule(.labelmap, regex: "(.*pod)", replacement: "x$1")
        #expect(result(prefix, prefix) == #"{app="shop", env="Dev", pod="shop-1", xpod="shop-1", xxpod="shop-1"}"#)
    }

    @Test(arguments: [
        ("$2-${1}", "b-a", "b-a"), ("$first${first}", "aa", "aa"), ("$1_x", "", "a_x"), ("$HOME.", ".", "$HOME."), ("$$1", "$1", "$1"),
        ("${1", "${1", "${1"), ("a$", "a$", "a$"), ("$9", "", ""), ("$01", "", "a"), ("$1é", "", "aé"),
        ("$99999999999999999999", "", "$99999999999999999999"),
    ])
    func `a replacement expands its references`(text: String, asInGo: String, withLiteralNames: String) throws {
        let regex = try Regex2("(?P<first>a)(b)")
        for (unknownNames, expected) in [(RegexReplacement.UnknownNames.empty, asInGo), (.literal, withLiteralNames)] {
            let replacement = RegexReplacement(Array(text.utf8), groupNumbers: regex.groupNumbers, unknownNames: unknownNames)
            var output: [UInt8] = []
            Array("ab".utf8).withUnsafeBytes { replacement.append(to: &output, subject: $0, groups: regex.captures($0) ?? []) }
            #expect(String(decoding: output, as: UTF8.self) == expected)
        }
    }
}
