"""The queries of a shape, in LogQL and LogsQL."""
from .model import Query, Shape

ALL = '{service_namespace="prod"}'
# A field with few values, one with many, a numeric one, and a rare value of the second.
FEW, MANY, NUMBER, RARE = "method", "user", "took", "u77"


def queries(shape: Shape) -> list[Query]:
    step, span = f"{shape.step}s", f"{shape.end - shape.start}s"
    mixed = "| json | logfmt | drop __error__, __error_details__"

    def count(stages: str, by: str = "", window: str = step) -> str:
        return f"sum{f' by ({by})' if by else ''} (count_over_time({ALL} {stages} [{window}]))"

    def stats(by: str = "", what: str = "count()") -> str:
        return f"| stats by (_time:{step}{', ' + by if by else ''}) {what} n"

    def on_fields(name: str, kind: str, logql: str, fields: str, pipes: str) -> Query:
        unpack = "" if shape.parser == "metadata" else f"| unpack_{shape.parser} fields ({fields})"
        return Query(name, kind, logql, f"* {unpack} {pipes}", f"* {pipes}")

    any_case = f'i("{shape.word}")' if shape.word.isascii() else f'~"{shape.word}"'
    result = [
        Query("last-5000", "lines", ALL, "*", "*", limit=5000),
        Query("drilldown-logs", "lines", f"{ALL} {mixed}", "* | sort by (_time desc) limit 1000 | unpack_json | unpack_logfmt", "*"),
        Query("level-volume", "range", count("| drop __error__", "level, detected_level")),
        Query("needle", "lines", f'{ALL} |= "{shape.needle}"', f'"{shape.needle}"'),
        Query("absent-word", "lines", f'{ALL} |= "deadlocked"', '"deadlocked"'),
        Query("any-case", "range", count(f'|~ "(?i){shape.word}"'), f"{any_case} {stats()}"),
        Query("negative", "range", count('!= "debug" !~ "health|INFO"'), f'!~"debug" !~"health|INFO" {stats()}'),
        Query("no-literal", "range", count('|~ "[a-f]{3}[0-9]{5}"'), f'~"[a-f]{{3}}[0-9]{{5}}" {stats()}'),
        Query("patterns", "patterns", ALL),
        Query("detected-fields", "detected_fields", ALL),
        Query("label-values", "label/k8s_pod_name/values", ALL, "*"),
        Query("series", "series", ALL, "*"),
    ]
    if not shape.parser:
        return result
    parse = "" if shape.parser == "metadata" else f'| {shape.parser} | __error__=""'
    quoted_few, quoted_many, quoted_number = (f'"{name}"' for name in (FEW, MANY, NUMBER))
    by_few = f"| filter {quoted_few}:* {stats(quoted_few)}"
    return (
        result
        + [
            on_fields("by-field", "range", count(f'{parse} | {FEW}!=""', FEW), quoted_few, by_few),
            on_fields("drilldown-field", "range", count(f'{mixed} | {FEW}!=""', FEW), quoted_few, by_few),
            on_fields(
                "top-of-many",
                "top",
                "topk(10, " + count(f'{parse} | {MANY}!=""', MANY, span) + ")",
                quoted_many,
                f"| filter {quoted_many}:* | stats by ({quoted_many}) count() n | sort by (n desc) limit 10",
            ),
            on_fields(
                "unwrap",
                "range",
                f'max_over_time({ALL} {parse} | {NUMBER}!="" | unwrap {NUMBER} [{step}]) by ({FEW})',
                f"{quoted_few}, {quoted_number}",
                f"| filter {quoted_number}:* {stats(quoted_few, f'max({quoted_number})')}",
            ),
            on_fields(
                "line-format",
                "lines",
                f'{ALL} {parse} | {MANY}="{RARE}" | line_format "{{{{.{FEW}}}}}: {{{{.{NUMBER}}}}}"',
                f"{quoted_few}, {quoted_many}, {quoted_number}",
                f'| filter {quoted_many}:="{RARE}" | format "<{FEW}>: <{NUMBER}>"',
            ),
            on_fields(
                "label-format",
                "range",
                count(f'{parse} | {FEW}!="" | label_format shown="{{{{.{FEW} | upper}}}}"', "shown"),
                quoted_few,
                f'| filter {quoted_few}:* | format "<uc:{FEW}>" as shown {stats("shown")}',
            ),
        ]
    )
