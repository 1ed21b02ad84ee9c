import Testing

/// Methods of times and durations in templates; the time of the line is 2026-01-10 05:49:24.35927514 UTC.
@Suite struct TemplateTimeTests {
    private static let berlin = #"(toDateInZone "2006-01-02 15:04" "Europe/Berlin" "2026-03-28 12:00")"#

    @Test(arguments: [
        (#"{{(__timestamp__.Add 3600000000000).Format "15:04"}} {{(__timestamp__.Add -1).Nanosecond}}"#, "06:49 359275139"),
        (#"{{__timestamp__.AddDate 0 1 30 | date "2006-01-02"}}"#, "2026-03-12"),
        (#"{{(__timestamp__.AddDate -1 -1 -10).Format "2006-01-02 15:04"}}"#, "2024-11-30 05:49"),
        (#"{{(toDate "2006-01-02" "2025-10-31").AddDate 0 1 0}}"#, "2025-12-01 00:00:00 +0000 UTC"),
        (#"{{(__timestamp__.Truncate 60000000000).Unix}} {{(__timestamp__.Round 60000000000).Unix}}"#, "1768024140 1768024140"),
        (
            #"{{(__timestamp__.Truncate 3600000000000).Format "15:04"}} {{(__timestamp__.Round 3600000000000).Format "15:04"}}"#,
            "05:00 06:00"
        ),
        // Weeks are counted from Monday, January 1 of year 1.
        (#"{{(__timestamp__.Truncate 604800000000000).Format "Mon Jan 2"}}"#, "Mon Jan 5"),
        (#"{{((toDate "2006-01-02 15:04" "1969-12-31 23:59").Truncate 3600000000000).Unix}}"#, "-3600"),
        ("{{(__timestamp__.Truncate 0).Equal __timestamp__}} {{(__timestamp__.Round -5).Equal __timestamp__}}", "true true"),
        ("{{now.After __timestamp__}} {{now.Before __timestamp__}} {{__timestamp__.Equal __timestamp__.UTC}}", "true false true"),
        ("{{__timestamp__.Compare now}} {{now.Compare __timestamp__}} {{__timestamp__.Compare __timestamp__}}", "-1 1 0"),
        ("{{__timestamp__.Local.Unix}} {{__timestamp__.UTC.UnixMicro}} {{__timestamp__.Location}}", "1768024164 1768024164359275 Local"),
        (#"{{__timestamp__.Format "15:04"}} {{"15:04" | __timestamp__.Format}}"#, "05:49 05:49"),
        ("{{__timestamp__.Month}} {{printf \"%d %s\" __timestamp__.Month __timestamp__.Weekday}}", "January 1 Saturday"),
        ("{{eq __timestamp__.Month 1}} {{lt __timestamp__.Weekday 6}} {{__timestamp__.Weekday.String}}", "true false Saturday"),
    ]) func `times have the methods of Go`(text: String, expected: String) {
        #expect(TemplateHarness.run(text) == expected)
    }

    @Test(arguments: [
        ("{{.AddDate 0 0 1}}", "2026-03-29 12:00:00 +0200 CEST"), ("{{.Add 86400000000000}}", "2026-03-29 13:00:00 +0200 CEST"),
        ("{{.IsDST}} {{(.AddDate 0 0 1).IsDST}} {{.Location}}", "false true Europe/Berlin"),
        (#"{{(__timestamp__.In .Location).Format "15:04 MST"}} {{.UTC.Format "15:04 MST"}}"#, "06:49 CET 11:00 UTC"),
    ]) func `a time keeps its zone`(text: String, expected: String) {
        #expect(TemplateHarness.run("{{with \(Self.berlin)}}\(text){{end}}") == expected)
    }

    @Test(arguments: [
        ("{{.}} {{.String}} {{print .}}", "1h1m1.5s 1h1m1.5s 1h1m1.5s"),
        (#"{{.Hours | printf "%.3f"}} {{.Minutes}} {{.Seconds}}"#, "1.017 61.025 3661.5"),
        ("{{.Milliseconds}} {{.Microseconds}} {{.Nanoseconds}}", "3661500 3661500000 3661500000000"),
        ("{{.Round 60000000000}} {{.Round 1000000000}} {{.Truncate 60000000000}} {{.Round 0}}", "1h1m0s 1h1m2s 1h1m0s 1h1m1.5s"),
        (#"{{printf "%d|%s|%v|%T" . . . .}}"#, "3661500000000|1h1m1.5s|1h1m1.5s|time.Duration"),
        ("{{gt . 3600000000000}} {{if .}}some{{end}}", "true some"),
    ]) func `durations have the methods of Go`(text: String, expected: String) {
        #expect(TemplateHarness.run("{{with (__timestamp__.Add 3661500000000).Sub __timestamp__}}\(text){{end}}") == expected)
    }

    @Test func `half a unit is rounded away from zero`() {
        let text =
            "{{with __timestamp__.Sub (__timestamp__.Add 1500000000)}}{{.}} {{.Round 1000000000}} {{.Truncate 1000000000}} {{.Abs}}{{end}}"
        #expect(TemplateHarness.run(text) == "-1.5s -2s -1s 1.5s")
    }

    @Test(arguments: [
        ("{{__timestamp__.Add}}", "wrong number of args for Add: want 1 got 0"),
        ("{{__timestamp__.AddDate 1 2}}", "wrong number of args for AddDate: want 3 got 2"),
        (#"{{__timestamp__.Add "1h"}}"#, #"expected integer; found "1h""#),
        (#"{{__timestamp__.Add (duration "1h")}}"#, "wrong type for value; expected time.Duration; got float64"),
        ("{{__timestamp__.After 5}}", "can't handle 5 for arg of type time.Time"),
        ("{{__timestamp__.Nosuch}}", "can't evaluate field Nosuch in type time.Time"),
        ("{{.count.Minutes}}", "can't evaluate field Minutes in type string"),
    ]) func `a call that cannot be says why`(text: String, reason: String) {
        let made = TemplateHarness.run(text)
        #expect(made.hasPrefix("! template: line:1:") && made.hasSuffix(": " + reason), "\(made)")
    }

    @Test func `times far away have an end`() {
        let years = "9000000000000000000 9000000000000000000 9000000000000000000"
        #expect(TemplateHarness.run("{{((__timestamp__.AddDate \(years)).AddDate \(years)).Year}}").hasPrefix("1141"))
        #expect(TemplateHarness.run("{{(__timestamp__.AddDate \(years)).Sub __timestamp__}}") == "2562047h47m16.854775807s")
        #expect(TemplateHarness.run("{{((toDate \"2006\" \"0001\").AddDate -\(years)).Sub now}}").hasPrefix("-2562047h47m16.85"))
        #expect(
            TemplateHarness.run("{{(__timestamp__.Sub (__timestamp__.AddDate 900 0 0)).Round 9223372036854775807}}").hasPrefix("-2562047h"))
    }
}
