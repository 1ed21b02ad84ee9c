"""Writes dashboards/*.json for Grafana 11 and later from the short descriptions below.

    scripts/setup/python scripts/generate/dashboards.py            writes them
    scripts/setup/python scripts/generate/dashboards.py --check    exits 1 when a file is not what this would write

A panel is one line here: what it is, its title, its description, its queries and its unit. Everything a person would have
to click together is added by the functions at the top, so that panels of one kind look the same on every page.
"""
import argparse
import json
import os
import sys

FOLDER = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", "dashboards"))
LOKI = {"type": "loki", "uid": "${logs}"}
PROMETHEUS = {"type": "prometheus", "uid": "${metrics}"}
CLOUDWATCH = {"type": "cloudwatch", "uid": "${cloudwatch}"}
LEVELS = {"critical": "purple", "fatal": "purple", "error": "red", "warn": "orange", "info": "green", "debug": "blue", "trace": "light-blue",
          "unknown": "text"}
CLASSES = {"1xx": "text", "2xx": "green", "3xx": "blue", "4xx": "orange", "5xx": "red"}
RESULTS = {"Hit": "green", "RefreshHit": "semi-dark-green", "Miss": "blue", "Redirect": "text", "Error": "red", "LimitExceeded": "purple",
           "CapacityExceeded": "dark-red", "OriginShieldHit": "light-green"}


def colours(by_name):
    return [{"matcher": {"id": "byName", "options": name}, "properties": [{"id": "color", "value": {"mode": "fixed", "fixedColor": colour}}]}
            for name, colour in by_name.items()]


def loki(expr, legend="", kind="range", **more):
    """A query of a panel. `kind`: range (a point each step) or instant (one point, at the end)."""
    target = {"datasource": LOKI, "expr": expr, "queryType": kind}
    if legend:
        target["legendFormat"] = legend
    return dict(target, **more)


def prometheus(expr, legend=""):
    return {"datasource": PROMETHEUS, "expr": expr, "legendFormat": legend or "__auto"}


def whole(selector):
    """The total of a gauge that every node of a cluster reports in full. One scrape job is taken for one cluster."""
    return "sum(max by (job) (%s))" % selector


def cloudwatch(namespace, metric, statistic, dimension):
    """A metric of Amazon CloudWatch, one series a value of the dimension."""
    return {"datasource": CLOUDWATCH, "queryMode": "Metrics", "metricQueryType": 0, "metricEditorMode": 0, "id": "", "expression": "",
            "region": "$region", "namespace": namespace, "metricName": metric, "statistic": statistic, "dimensions": {dimension: "*"},
            "matchExact": True, "period": "auto", "label": "%s ${PROP('Dim.%s')}" % (metric, dimension)}


def panel(kind, title, description, targets, unit=None, width=12, height=8, link=None, **more):
    """`link`: the text of a link and where it leads, for a click on a value."""
    targets = [dict(target, refId=chr(65 + number)) for number, target in enumerate(targets)]
    defaults = {"custom": {}, "color": {"mode": "palette-classic"}}
    if unit:
        defaults["unit"] = unit
    if link:
        defaults["links"] = [{"title": link[0], "url": link[1], "targetBlank": False}]
    return dict({"type": kind, "title": title, "description": description, "targets": targets, "datasource": targets[0]["datasource"],
                 "fieldConfig": {"defaults": defaults, "overrides": more.pop("overrides", [])},
                 "gridPos": {"w": width, "h": height, "x": 0, "y": 0}}, **more)


def page(uid, **variables):
    """The address of another page of these, for the same time, with some of its variables set."""
    return "/d/%s?${__url_time_range}%s" % (uid, "".join("&var-%s=%s" % pair for pair in variables.items()))


def graph(title, description, targets, unit="short", stack=False, bars=False, connect=False, **more):
    """`connect`: a line continues across steps without a value, as a latency does while no request arrives."""
    made = panel("timeseries", title, description, targets, unit, **more)
    made["fieldConfig"]["defaults"]["custom"] = {
        "drawStyle": "bars" if bars else "line", "fillOpacity": 80 if bars else 15, "lineWidth": 1, "showPoints": "never",
        "stacking": {"mode": "normal" if stack else "none", "group": "A"}, "axisSoftMin": 0}
    if connect:
        made["fieldConfig"]["defaults"]["custom"]["spanNulls"] = True
    made["options"] = {"legend": {"displayMode": "table", "placement": "right", "calcs": ["sum" if bars else "max"], "showLegend": True},
                       "tooltip": {"mode": "multi", "sort": "desc"}}
    return made


def stat(title, description, target, unit="short", thresholds=None, width=6):
    made = panel("stat", title, description, [loki(target, kind="instant") if isinstance(target, str) else target], unit, width, 4)
    made["options"] = {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "none"}
    if thresholds:
        made["fieldConfig"]["defaults"]["color"] = {"mode": "thresholds"}
        made["fieldConfig"]["defaults"]["thresholds"] = {
            "mode": "absolute", "steps": [{"color": colour, "value": value} for value, colour in thresholds]}
    return made


def ranking(title, description, expr, column, value, unit="short", width=12, link=None):
    """A table of the largest, from one instant query. `link` hangs on the column with the names."""
    made = panel("table", title, description, [loki(expr, kind="instant")], unit, width, 9)
    if link:
        made["fieldConfig"]["overrides"].append({"matcher": {"id": "byName", "options": column}, "properties": [
            {"id": "links", "value": [{"title": link[0], "url": link[1], "targetBlank": False}]}]})
    made["transformations"] = [
        {"id": "organize", "options": {"excludeByName": {"Time": True}, "renameByName": {"Value #A": value}}},
        {"id": "sortBy", "options": {"sort": [{"field": value, "desc": True}]}}]
    return made


def route_ranking(title, description, expr, value, uid, unit="short"):
    """A ranking of paths without their IDs. `expr` groups by ROUTE_LABELS; the hidden one is the filter for the link."""
    link = ("Only these paths", page(uid, path="%5CQ${__data.fields.route_regex:percentencode}%5CE"))
    made = ranking(title, description + " Paths that differ only in IDs are one route; click it to filter.", expr, "route", value, unit, link=link)
    made["fieldConfig"]["overrides"].append(
        {"matcher": {"id": "byName", "options": "route_regex"}, "properties": [{"id": "custom.hidden", "value": True}]})
    return made


def logs(title, description, expr, height=12, **more):
    made = panel("logs", title, description, [loki(expr, maxLines=500)], None, 24, height)
    made["options"] = dict({"showTime": True, "wrapLogMessage": True, "enableLogDetails": True, "sortOrder": "Descending",
                            "dedupStrategy": "none", "prettifyLogMessage": False}, **more)
    return made


def row(title):
    return {"type": "row", "title": title, "collapsed": False, "panels": [], "gridPos": {"w": 24, "h": 1, "x": 0, "y": 0}}


def source(name, label, kind):
    return {"type": "datasource", "name": name, "label": label, "query": kind, "refresh": 1, "hide": 0}


def values(name, label, stream, title=None):
    """A variable with the values of a label, all of them at first."""
    return {"type": "query", "name": name, "label": title or name, "datasource": LOKI, "refresh": 2, "sort": 1, "multi": True, "includeAll": True,
            "allValue": ".+", "current": {"text": "All", "value": "$__all"},
            "query": {"label": label, "stream": stream, "type": 1, "refId": "values"}}


def text(name, label, default, description):
    return {"type": "textbox", "name": name, "label": label, "query": default, "current": {"text": default, "value": default},
            "description": description}


def choice(name, label, options):
    """Of a few values by their names, the first at first."""
    first = next(iter(options.items()))
    return {"type": "custom", "name": name, "label": label, "query": ", ".join("%s : %s" % pair for pair in options.items()),
            "current": {"text": first[0], "value": first[1]},
            "options": [{"text": text, "value": value, "selected": text == first[0]} for text, value in options.items()]}


def filters():
    """Any label = value besides, which Grafana puts into every query of the page."""
    return {"type": "adhoc", "name": "filters", "label": "more filters", "datasource": LOKI}


def dashboard(uid, title, description, variables, panels, refresh="30s", span="now-1h"):
    x = y = line = 0
    for number, made in enumerate(panels, 1):
        place = made["gridPos"]
        if x + place["w"] > 24:
            x, y, line = 0, y + line, 0
        place["x"], place["y"], made["id"] = x, y, number
        x, line = x + place["w"], max(line, place["h"])
    return {
        "uid": uid, "title": title, "description": description, "tags": ["sigyn"], "schemaVersion": 39, "version": 1, "editable": True,
        "timezone": "browser", "graphTooltip": 1, "refresh": refresh, "time": {"from": span, "to": "now"},
        "templating": {"list": variables}, "annotations": {"list": []},
        "links": [{"type": "dashboards", "title": "Sigyn", "tags": ["sigyn"], "asDropdown": True, "includeVars": False, "keepTime": True,
                   "targetBlank": False, "icon": "external link"}],
        "panels": panels}


# Queries use these as `${name:raw}`: otherwise Grafana 11 escapes apostrophes.
SEARCH = text("search", "search (regex)", "", "Case-insensitive RE2 regular expression that matches part of a line.")
PATH = text("path", "path (regex)", ".*", "RE2 regular expression that matches the whole path.")
ERROR_LEVELS = "error|eror|severe|critical|crit|fatal|emerg|emergency|alert|panic"
# A path segment is an ID if it has four digits, is a long word with a digit, is hexadecimal, or is a number.
ID_SEGMENT = r"/(([\w-]*\d){4}[\w-]*|\w*\d\w{15,}|\w{15,}\d\w*|[0-9a-f]{8,}\b|\d+\b)"
ROUTE = (' | label_format route=`{{ regexReplaceAll %s .path "/:id" }}`' % json.dumps(ID_SEGMENT)
         + r' | label_format route_regex=`{{ replace ":id" "\\E[^/]+\\Q" .route }}`')
ROUTE_LABELS = "route, route_regex"


def failure_rate(lines):
    """The definition of Sigyn's own pages and recommended alerts."""
    outcomes = lines + ' | outcomes | operation_kind!="probe"'
    count = "sum(count_over_time(%s [$__range]))"
    query = "(%s or vector(0)) / %s" % (count % (outcomes + ' | outcome=~"failed|abandoned"'), count % outcomes)
    return stat("Failure rate", "Failed and abandoned requests and jobs as a fraction of all, without health checks.", query,
                "percentunit", [(None, "green"), (0.01, "orange"), (0.05, "red")])


def all_logs():
    levels = '{service_name=~"$service"} |~ `(?i)${search:raw}` | detected_level=~"$level"'
    only = ("Only this service", page("sigyn-logs", service="${__field.labels.service_name:percentencode}"))
    return dashboard(
        "sigyn-logs", "Logs", "Every line, by level and by service, with a search box.",
        [source("logs", "Logs", "loki"), values("service", "service_name", "", "service"),
         choice("level", "level", {"all": ".*", "error or worse": ERROR_LEVELS, "warnings": "warn",
                                   "info": "info", "debug": "debug|trace", "unknown": "unknown"}),
         SEARCH, filters()],
        [graph("Lines by level", "Lines per step, by detected level.",
               [loki("sum by (detected_level) (count_over_time(%s [$__auto]))" % levels, "{{detected_level}}")],
               stack=True, bars=True, overrides=colours(LEVELS)),
         graph("Lines by service", "Lines per step, by service. Click a bar to filter by its service.",
               [loki("sum by (service_name) (count_over_time(%s [$__auto]))" % levels, "{{service_name}}")], stack=True, bars=True, link=only),
         graph("Bytes by service", "Uncompressed bytes per second.",
               [loki("sum by (service_name) (bytes_rate(%s [$__auto]))" % levels, "{{service_name}}")], "Bps", link=only),
         ranking("Top services", "The services with the most lines in the time range.",
                 "topk(20, sum by (service_name) (count_over_time(%s [$__range])))" % levels, "service_name", "lines",
                 link=("Only this service", page("sigyn-logs", service="${__value.raw:percentencode}"))),
         logs("Lines", "Newest first, refreshed every 10 seconds. Click a line for its labels and metadata. For live tail, use Explore → Live.",
              levels, 18)], refresh="10s")


def errors():
    selector = '{service_name=~"$service"} | errors |~ `(?i)${search:raw}`'
    return dashboard(
        "sigyn-errors", "Application errors", "Error lines by service and over time.",
        [source("logs", "Logs", "loki"), values("service", "service_name", "", "service"), SEARCH, filters()],
        [stat("Errors", "Error lines, including stack traces without a level, in the time range.", "sum(count_over_time(%s [$__range]))" % selector,
              thresholds=[(None, "green"), (1, "orange"), (100, "red")]),
         failure_rate('{service_name=~"$service"}'),
         stat("Services with errors", "Services with at least one error line.",
              "count(sum by (service_name) (count_over_time(%s [$__range])))" % selector),
         stat("Errors per second", "Average over the time range.", "sum(rate(%s [$__range]))" % selector, "cps"),
         graph("Errors by service", "Error lines per step. Click a bar for those of its service.",
               [loki("sum by (service_name) (count_over_time(%s [$__auto]))" % selector, "{{service_name}}")], stack=True, bars=True, width=24,
               link=("Only this service", page("sigyn-errors", service="${__field.labels.service_name:percentencode}"))),
         ranking("Top services by errors", "Click a service for its lines.",
                 "topk(20, sum by (service_name) (count_over_time(%s [$__range])))" % selector, "service_name", "lines",
                 link=("Only this service", page("sigyn-errors", service="${__value.raw:percentencode}"))),
         graph("Errors compared with the previous day", "A gap means that no error lines are stored for that time.",
               [loki("sum(count_over_time(%s [$__auto]))" % selector, "now"),
                loki("sum(count_over_time(%s [$__auto] offset 1d))" % selector, "previous day")], bars=True,
               overrides=colours({"now": "red", "previous day": "text"})),
         logs("Error lines", "Newest first. Click a line for its labels and metadata.", selector, 16)])


def top_routes(selector):
    return "topk(20, sum by (%s) (count_over_time(%s [$__range])))" % (ROUTE_LABELS, selector + ROUTE)


def alb():
    selector = '{job="aws_alb", lb=~"$lb"} | path=~`${path:raw}`'
    timed = selector + " | target_s >= 0"
    classed = selector + ' | status!="" | label_format class="{{ substr 0 1 .status }}xx"'
    failed = selector + ' | status=~"[45].." | label_format source=`{{ if eq .status .target_status }}target{{ else }}balancer{{ end }}`'
    return dashboard(
        "sigyn-alb", "AWS load balancers", "Requests, status codes and latency from the access logs of Application Load Balancers.",
        [source("logs", "Logs", "loki"), values("lb", "lb", '{job="aws_alb"}', "load balancer"), PATH, filters()],
        [stat("Requests", "In the access logs of the time range. AWS delivers them every five minutes.",
              "sum(count_over_time(%s [$__range]))" % selector),
         failure_rate(selector),
         stat("p95 latency", "95th percentile of the target processing time.",
              "max(quantile_over_time(0.95, %s | unwrap target_s [$__range]) by ())" % timed, "s"),
         stat("Sent", "Response bytes, including headers.", "sum(sum_over_time(%s | unwrap bytes_out [$__range]))" % selector, "bytes"),
         graph("Requests by status class", "Requests per step, by the status that clients saw.",
               [loki("sum by (class) (count_over_time(%s [$__auto]))" % classed, "{{class}}")],
               stack=True, bars=True, overrides=colours(CLASSES)),
         route_ranking("Slowest paths", "95th percentile of the target processing time.",
                       "topk(20, quantile_over_time(0.95, %s | unwrap target_s [$__range]) by (%s))" % (timed + ROUTE, ROUTE_LABELS),
                       "p95", "sigyn-alb", "s"),
         graph("Load balancer and target errors",
               "4xx and 5xx only. The load balancer generates these itself: 460: the client disconnected, 463: too many forwarded addresses, "
               "502: a target closed the connection, 503: no healthy target, 504: a target timed out.",
               [loki("sum by (source, status) (count_over_time(%s [$__auto]))" % failed, "{{source}} {{status}}")], stack=True, bars=True),
         graph("Target latency", "Time until the target's response headers, or until the request timed out.",
               [loki("quantile_over_time(%s, %s | unwrap target_s [$__auto]) by ()" % (q, timed), name)
                for q, name in [("0.5", "p50"), ("0.95", "p95"), ("0.99", "p99")]], "s", connect=True),
         graph("Latency by target (p95)", "The ten slowest targets of each step. An outlier may be unhealthy.",
               [loki("topk(10, quantile_over_time(0.95, %s | unwrap target_s [$__auto]) by (target))" % timed, "{{target}}")], "s"),
         route_ranking("Most requested paths", "Requests in the time range.", top_routes(selector), "requests", "sigyn-alb"),
         graph("Bytes", "Request and response bytes per step, including headers.",
               [loki("sum(sum_over_time(%s | unwrap bytes_in [$__auto]))" % selector, "received"),
                loki("sum(sum_over_time(%s | unwrap bytes_out [$__auto]))" % selector, "sent")], "bytes", stack=True, bars=True),
         # Single addresses would be more series than a query may have.
         ranking("Top client networks", "Client IP addresses without their last two parts (IPv4: /16).",
                 "topk(20, sum by (network) (count_over_time(%s | label_format network=`{{ regexReplaceAll \"[.:]\\\\w*[.:]\\\\w*\\\\z\" "
                 ".client_ip \"\" }}` [$__range])))" % selector, "network", "requests"),
         logs("Requests over 1 s", "Requests whose target took more than a second, newest first.", timed + " | target_s > 1")])


def cloudfront():
    # Records that come through CloudWatch Logs or Kinesis may lack the label.
    distribution = values("distribution", "distribution", '{job="aws_cloudfront"}') | {"allValue": ".*"}
    selector = '{job="aws_cloudfront", distribution=~"$distribution"} | path=~`${path:raw}`'
    classed = selector + ' | status!="" | label_format class="{{ substr 0 1 .status }}xx"'
    hits = selector + ' | result_type=~"Hit|RefreshHit"'
    return dashboard(
        "sigyn-cloudfront", "Amazon CloudFront", "Cache hits, status codes and bytes from CloudFront access logs.",
        [source("logs", "Logs", "loki"), distribution, PATH, filters()],
        [stat("Requests", "In the logs of the time range. AWS delivers most within an hour, some after a day.",
              "sum(count_over_time(%s [$__range]))" % selector),
         stat("Cache hit ratio", "Hit and RefreshHit as a fraction of all requests.",
              "sum(count_over_time(%s [$__range])) / sum(count_over_time(%s [$__range]))" % (hits, selector),
              "percentunit", [(None, "red"), (0.5, "orange"), (0.8, "green")]),
         failure_rate(selector),
         stat("Sent", "Billable bytes sent to clients, including headers.",
              "sum(sum_over_time(%s | unwrap bytes [$__range]))" % selector, "bytes"),
         graph("Hits and misses", "Requests per step, by cache result (x-edge-result-type).",
               [loki("sum by (result_type) (count_over_time(%s [$__auto]))" % selector, "{{result_type}}")],
               stack=True, bars=True, overrides=colours(RESULTS)),
         graph("Requests by status class", "Requests per step, by the status that clients saw; 0xx: the client disconnected first.",
               [loki("sum by (class) (count_over_time(%s [$__auto]))" % classed, "{{class}}")],
               stack=True, bars=True, overrides=colours(CLASSES)),
         graph("Bytes sent", "To clients, per step, by cache result.",
               [loki("sum by (result_type) (sum_over_time(%s | unwrap bytes [$__auto]))" % selector, "{{result_type}}")], "bytes",
               stack=True, bars=True, overrides=colours(RESULTS)),
         graph("Latency", "From the first request byte to the last response byte at the edge, so slow clients raise it.",
               [loki("quantile_over_time(%s, %s | unwrap time_taken [$__auto]) by ()" % (q, selector), name)
                for q, name in [("0.5", "p50"), ("0.95", "p95"), ("0.99", "p99")]], "s", connect=True),
         ranking("Edge locations", "Requests by the edge's airport code.",
                 "topk(20, sum by (edge) (count_over_time(%s [$__range])))" % selector, "edge", "requests"),
         route_ranking("Top URIs", "Requests in the time range.", top_routes(selector), "requests", "sigyn-cloudfront"),
         route_ranking("Top cache misses", "URIs served by the origin: candidates for a longer TTL.",
                       top_routes(selector + ' | result_type="Miss"'), "requests", "sigyn-cloudfront"),
         ranking("Referrers", "Requests by Referer header.",
                 'topk(20, sum by (referer) (count_over_time(%s | referer!="" [$__range])))' % selector, "referer", "requests"),
         logs("Errors", "4xx and 5xx responses, newest first.", selector + ' | status=~"[45].."')])


def sigyn():
    here = 'instance=~"$instance"'

    def metric(name, more=""):
        return "sigyn_%s{%s%s}" % (name, here, more)

    def rate(name, by="", more=""):
        return "sum%s (rate(%s[$__rate_interval]))" % (" by (%s)" % by if by else "", metric(name, more))

    return dashboard(
        "sigyn-self", "Sigyn server", "Server health and usage. Needs a Prometheus data source that scrapes /metrics.",
        [source("metrics", "Metrics", "prometheus"),
         {"type": "query", "name": "instance", "label": "server", "datasource": PROMETHEUS, "refresh": 2, "sort": 1, "multi": True,
          "includeAll": True, "allValue": ".+", "current": {"text": "All", "value": "$__all"},
          "query": {"query": "label_values(sigyn_ready, instance)", "refId": "values"}}],
        [stat("Ready", "Nodes that are ready.", prometheus("sum(%s)" % metric("ready")), thresholds=[(None, "red"), (1, "green")]),
         stat("5xx responses", "In the last five minutes. Above zero, check the server log.",
              prometheus('sum(increase(%s[5m])) or vector(0)' % metric("requests_total", ', status=~"5.."')),
              thresholds=[(None, "green"), (1, "red")]),
         stat("Memory pressure", "Nodes that reject pushes and queries because they are close to memory.max.",
              prometheus("sum(%s)" % metric("memory_short")), thresholds=[(None, "green"), (1, "red")]),
         stat("Flush queue", "Full heads waiting to be flushed. If it stays above zero, the disk or bucket is too slow.",
              prometheus("max(%s)" % metric("heads_waiting")), thresholds=[(None, "green"), (1, "orange"), (2, "red")]),
         row("Ingestion"),
         graph("Entries per second", "Accepted entries, and rejected ones by reason.",
               [prometheus(rate("push_entries_total"), "accepted"), prometheus(rate("push_refused_entries_total", "reason"), "rejected {{reason}}")],
               "cps"),
         graph("Bytes per second", "Uncompressed bytes accepted, and request bodies as received.",
               [prometheus(rate("push_bytes_total"), "lines and metadata"), prometheus(rate("push_body_bytes_total"), "bodies on the wire")], "Bps"),
         graph("Request latency (p99)", "Time until the response headers, by route.",
               [prometheus("histogram_quantile(0.99, %s)" % rate("request_seconds_bucket", "le, route"), "{{route}}")], "s"),
         graph("Responses by status", "429: a limit was reached. 503: storage is unavailable.",
               [prometheus(rate("requests_total", "status"), "{{status}}")], "reqps", stack=True),
         row("Query path"),
         graph("Queries", "Running and queued queries. A persistent queue means overload.",
               [prometheus("sum(%s)" % metric("queries_running"), "running"), prometheus("sum(%s)" % metric("queries_waiting"), "waiting"),
                prometheus("sum(%s)" % metric("tails"), "tails")]),
         graph("Bytes read by queries", "Before and after decompression.",
               [prometheus(rate("query_bytes_total"), "uncompressed"), prometheus(rate("query_compressed_bytes_total"), "stored")], "Bps"),
         graph("Blocks", "Blocks read, and blocks pruned by indexes.",
               [prometheus(rate("query_blocks_read_total"), "read"), prometheus(rate("query_blocks_skipped_total"), "skipped")], "cps"),
         graph("Rejections by limit", "Rejected connections and requests, by the setting to raise.",
               [prometheus(rate("bound_refusals_total", "setting"), "{{setting}}")], "cps"),
         row("Storage"),
         graph("Head", "Unflushed entries in memory, and pushes queued for the WAL.",
               [prometheus("sum(%s)" % metric("head_bytes"), "bytes"), prometheus("sum(%s)" % metric("wal_queue_bytes"), "WAL queue")],
               "bytes"),
         graph("Active streams", "Streams with unflushed entries. A jump indicates a high-cardinality label.",
               [prometheus("sum(%s)" % metric("head_streams"), "streams")]),
         graph("Segments", "Compaction keeps their number low.", [prometheus(whole(metric("segments")), "segments")]),
         graph("Stored", "Compressed and uncompressed size of all segments.",
               [prometheus(whole(metric("segment_bytes")), "stored"), prometheus(whole(metric("segment_raw_bytes")), "raw")], "bytes"),
         graph("Flushes and merges", "In each step.",
               [prometheus("sum(increase(%s[$__rate_interval]))" % metric(name + "_total"), name) for name in ["flushes", "merges"]]),
         graph("Storage failures", "Above zero, the disk or the bucket is full or failing.",
               [prometheus("sum(increase(%s[$__rate_interval]))" % metric(name), name)
                for name in ["flush_failures_total", "merge_failures_total", "wal_failures_total", "refused_appends_total"]]),
         row("Cluster"),
         graph("Nodes", "Cluster size as seen by each node. A node that keeps disagreeing cannot reach the catalog.",
               [prometheus("max by (instance) (%s)" % metric("nodes"), "{{instance}}")]),
         graph("Peer requests", "Requests for the unflushed entries of peers. `from_bucket`: the peer did not respond.",
               [prometheus(rate("head_requests_total", "result"), "{{result}}")], "reqps"),
         row("Process"),
         graph("Memory", "Resident memory, and the limit memory.max.",
               [prometheus('sum(process_resident_memory_bytes{%s} and on (instance) sigyn_ready)' % here, "resident"),
                prometheus("sum(%s > 0)" % metric("memory_max_bytes"), "memory.max")], "bytes"),
         graph("CPU", "Cores in use.",
               [prometheus('sum(rate(process_cpu_seconds_total{%s}[$__rate_interval]) and on (instance) sigyn_ready)' % here, "cores")])])


def rules():
    here = 'instance=~"$instance"'

    def metric(name, more=""):
        return "sigyn_%s{%s%s}" % (name, here, more)

    def rate(name, by="", more=""):
        return "sum%s (rate(%s[$__rate_interval]))" % (" by (%s)" % by if by else "", metric(name, more))

    return dashboard(
        "sigyn-rules", "Rules and alerts", "Rule evaluation and notifications. Needs a Prometheus data source that scrapes /metrics.",
        [source("metrics", "Metrics", "prometheus"),
         {"type": "query", "name": "instance", "label": "server", "datasource": PROMETHEUS, "refresh": 2, "sort": 1, "multi": True,
          "includeAll": True, "allValue": ".+", "current": {"text": "All", "value": "$__all"},
          "query": {"query": "label_values(sigyn_ready, instance)", "refId": "values"}}],
        [stat("Firing", "Alerts that fire now.", prometheus(whole(metric("alerts", ', state="firing"'))),
              thresholds=[(None, "green"), (1, "red")]),
         stat("Pending", "Alerts that are waiting for their `for` duration.", prometheus(whole(metric("alerts", ', state="pending"'))),
              thresholds=[(None, "green"), (1, "orange")]),
         stat("Failing rules", "Their last evaluation failed: lastError of /prometheus/api/v1/rules says why.",
              prometheus(whole(metric("rules_failing"))), thresholds=[(None, "green"), (1, "red")]),
         stat("Rules", "Rules that are evaluated.", prometheus(whole(metric("rules")))),
         graph("Alerts", "By state.", [prometheus("sum by (state) (max by (job, state) (%s))" % metric("alerts"), "{{state}}")], stack=True),
         graph("Evaluations per second", "All rule evaluations, failed ones, and those skipped because the previous one was still running.",
               [prometheus(rate("rule_evaluations_total"), "rules"), prometheus(rate("rule_failures_total"), "failed"),
                prometheus(rate("rule_missed_total"), "skipped")], "cps"),
         graph("Evaluation time", "Seconds per second, including queueing, so CPU usage is lower.",
               [prometheus(rate("rule_seconds_total"), "seconds")], "s"),
         graph("Notification requests", "By receiver, and whether it accepted them.",
               [prometheus(rate("alert_requests_total", "receiver, taken"), "{{receiver}}, accepted: {{taken}}")], "reqps"),
         graph("Remote write requests", "By result: `refused` and `dropped` ones are lost, `failed` ones are retried.",
               [prometheus(rate("remote_write_requests_total", "receiver, result"), "{{receiver}} {{result}}")], "reqps"),
         graph("Remote write queue", "Samples on disk that their receiver has not accepted yet.",
               [prometheus("sum by (receiver) (%s)" % metric("remote_write_waiting_bytes"), "{{receiver}}")], "bytes")])


def cloudwatch_metrics():
    def pair(title, description, namespace, dimension, metrics, unit, bars=False):
        return graph("%s: %s" % (namespace.removeprefix("AWS/"), title), description,
                     [cloudwatch(namespace, metric, statistic, dimension) for metric, statistic in metrics], unit, stack=bars, bars=bars)
    return dashboard(
        "sigyn-cloudwatch", "AWS CloudWatch metrics",
        "Metrics of common AWS services, next to the access logs. Needs a CloudWatch data source.",
        [source("cloudwatch", "CloudWatch", "cloudwatch"), source("logs", "Logs", "loki"),
         {"type": "query", "name": "region", "label": "region", "datasource": CLOUDWATCH, "refresh": 1, "query": "regions()",
          "current": {"text": "default", "value": "default"}},
         values("lb", "lb", '{job="aws_alb"}', "load balancer")],
        [row("Load balancers"),
         pair("Requests", "Sum of each period.", "AWS/ApplicationELB", "LoadBalancer", [("RequestCount", "Sum")], "short"),
         graph("Requests in the access log", "Lower than the metric until AWS delivers the logs. Click for the access log.",
               [loki('sum by (lb) (count_over_time({job="aws_alb", lb=~"$lb"} [$__auto]))', "{{lb}}")],
               link=("View access log", page("sigyn-alb", lb="${__field.labels.lb:percentencode}"))),
         pair("5xx responses", "From the load balancer and from its targets.", "AWS/ApplicationELB", "LoadBalancer",
              [("HTTPCode_ELB_5XX_Count", "Sum"), ("HTTPCode_Target_5XX_Count", "Sum")], "short", bars=True),
         pair("Target latency", "95th percentile.", "AWS/ApplicationELB", "LoadBalancer", [("TargetResponseTime", "p95")], "s"),
         row("RDS"),
         pair("CPU", "Average of each instance.", "AWS/RDS", "DBInstanceIdentifier", [("CPUUtilization", "Average")], "percent"),
         pair("Connections", "Maximum concurrent connections.", "AWS/RDS", "DBInstanceIdentifier", [("DatabaseConnections", "Maximum")], "short"),
         pair("Free storage", "At zero the database stops.", "AWS/RDS", "DBInstanceIdentifier", [("FreeStorageSpace", "Minimum")], "bytes"),
         pair("Latency", "Average time per disk read and write.", "AWS/RDS", "DBInstanceIdentifier",
              [("ReadLatency", "Average"), ("WriteLatency", "Average")], "s"),
         row("ElastiCache"),
         pair("CPU", "Utilization of the engine's single thread.", "AWS/ElastiCache", "CacheClusterId",
              [("EngineCPUUtilization", "Average")], "percent"),
         pair("Memory", "Close to 100 % keys are evicted.", "AWS/ElastiCache", "CacheClusterId",
              [("DatabaseMemoryUsagePercentage", "Maximum")], "percent"),
         row("Lambda"),
         pair("Invocations and errors", "Sum of each period.", "AWS/Lambda", "FunctionName", [("Invocations", "Sum"), ("Errors", "Sum")], "short"),
         pair("Duration", "95th percentile.", "AWS/Lambda", "FunctionName", [("Duration", "p95")], "ms"),
         row("EC2"),
         pair("CPU", "Average of each instance.", "AWS/EC2", "InstanceId", [("CPUUtilization", "Average")], "percent"),
         pair("Network", "Sum of each period, in and out.", "AWS/EC2", "InstanceId", [("NetworkIn", "Sum"), ("NetworkOut", "Sum")], "bytes")],
        refresh="1m", span="now-3h")


DASHBOARDS = {"logs": all_logs, "errors": errors, "alb": alb, "cloudfront": cloudfront, "sigyn": sigyn, "rules": rules, "cloudwatch": cloudwatch_metrics}


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--check", action="store_true", help="write nothing, exit 1 on a difference")
    check = arguments.parse_args().check
    stale = []
    for name, make in DASHBOARDS.items():
        path, made = os.path.join(FOLDER, name + ".json"), json.dumps(make(), indent=2) + "\n"
        if check:
            if not os.path.exists(path) or open(path).read() != made:
                stale.append(os.path.basename(path))
        else:
            with open(path, "w") as file:
                file.write(made)
    if stale:
        print("not what scripts/generate/dashboards.py writes: %s; run it without arguments" % ", ".join(stale))
    return 1 if stale else 0


if __name__ == "__main__":
    sys.exit(main())
