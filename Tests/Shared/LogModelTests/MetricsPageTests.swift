import LogModel
import Testing

@Suite struct MetricsPageTests {
    @Test func `families and samples`() {
        var page = MetricsPage()
        page.counter("a_total", "Some.", 1 << 52)
        page.family("b", .gauge, nil)
        page.sample("b", 0.25, ["x": "1", "y": ""])
        page.sample("b", 1e30)
        #expect(
            page.text == """
                # HELP a_total Some.
                # TYPE a_total counter
                a_total 4503599627370496
                # TYPE b gauge
                b{x="1",y=""} 0.25
                b 1e+30

                """)
    }

    @Test(arguments: [("ü\"\\\n", #"ü\"\\\n"#), ("a\r\nb", "a\r\\nb"), ("\"\u{301}", "\\\"\u{301}")])
    func `a label value cannot end its quotes or its line`(value: String, escaped: String) {
        #expect(MetricsPage.labelText([("l", value)]) == "{l=\"\(escaped)\"}")
    }
}
