// The dashboards that come with Sigyn. They are ordinary ones, which nobody can change.
import { postJSON } from "../common/api.js";
import { el } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { address } from "../common/state.js";
import { phrase, termName } from "../logql/plain.js";
import { quote } from "../logql/query.js";

/**
 * @typedef {import("./stored.js").Board} Board
 * @typedef {import("./stored.js").Panel} Panel
 * @typedef {{from: bigint, to: bigint, signal: AbortSignal}} Range
 * @typedef {{name: string, points: string}} Choice a part of the names that Metrics shows, and
 *     what a point shows of its step
 * @typedef {[title: string, rest: string, more?: Partial<Panel>]} Entry
 */

const chartsMax = 12;
const requests = "is:outcome -is:probe | stats";
const failureRate = "count(is:failed OR is:abandoned) / count() as failure_rate";
const percentiles = [50, 95, 99]
    .map((rank) => `p${rank}(operation_seconds) as p${rank}`)
    .join(", ");
const small = { width: "small" };

/** @type {(lines: string, entries: Entry[]) => Panel[]} */
const panelsOf = (lines, entries) =>
    entries.map(([title, rest, more]) => ({ title, query: `${lines} ${rest}`, ...more }));

const loadBalancers = panelsOf("job=aws_alb", [
    ["Requests", `${requests} count()`, small],
    ["Failure rate", `${requests} ${failureRate}`, small],
    ["p95 latency", `${requests} p95(operation_seconds)`, small],
    ["Sent", "| stats sum(bytes_out)", { ...small, unit: "bytes" }],
    ["Requests by status", "| stats count() by status, time()"],
    ["Target latency", `${requests} ${percentiles} by time()`],
    ["Slowest routes", `${requests} p95(operation_seconds) as p95 by operation | head 10`],
    ["Busiest routes", `${requests} count() as requests, ${failureRate} by operation | head 10`],
    ["Errors by their source", "status>=400 | stats count() by status, target_status | head 10"],
    ["Latency by target (p95)", `${requests} p95(operation_seconds) by target, time()`],
    ["Bytes sent", "| stats sum(bytes_out) by time()", { unit: "bytes" }],
    ["Busiest clients", "| stats count() as requests by client_ip | head 10"],
    ["Requests over 1 s", "target_s>1", { width: "full" }],
]);

const cloudFront = panelsOf("job=aws_cloudfront", [
    ["Requests", `${requests} count()`, small],
    ["Failure rate", `${requests} ${failureRate}`, small],
    ["Cache hit ratio", "| stats count(result_type:(Hit OR RefreshHit)) / count()", small],
    ["Sent", "| stats sum(bytes)", { ...small, unit: "bytes" }],
    ["Hits and misses", "| stats count() by result_type, time()"],
    ["Requests by status", "| stats count() by status, time()"],
    ["Bytes sent", "| stats sum(bytes) by result_type, time()", { unit: "bytes" }],
    ["Latency", `${requests} ${percentiles} by time()`],
    ["Busiest routes", `${requests} count() as requests by operation | head 10`],
    ["Cache misses", `result_type=Miss ${requests} count() as requests by operation | head 10`],
    ["Edge locations", "| stats count() as requests by edge | head 10"],
    ["Referrers", "referer=* | stats count() as requests by referer | head 10"],
    ["Errors", "status>=400", { width: "full" }],
]);

/** @type {[string, string, string, [title: string, name: string, unit?: string][]][]} */
const awsSeries = [
    [
        "ALB",
        "applicationelb",
        "load_balancer",
        [
            ["Requests", "request_count_sum"],
            ["Its own 5xx responses", "http_code_elb_5xx_count_sum"],
            ["5xx responses of targets", "http_code_target_5xx_count_sum"],
            ["Target latency, p95", "target_response_time_p95", "s"],
        ],
    ],
    [
        "RDS",
        "rds",
        "db_instance_identifier",
        [
            ["CPU", "cpu_utilization_average", "percent"],
            ["Connections", "database_connections_maximum"],
            ["Free storage", "free_storage_space_minimum", "bytes"],
            ["Read latency", "read_latency_average", "s"],
            ["Write latency", "write_latency_average", "s"],
        ],
    ],
    [
        "ElastiCache",
        "elasticache",
        "cache_cluster_id",
        [
            ["CPU", "engine_cpu_utilization_average", "percent"],
            ["Memory", "database_memory_usage_percentage_maximum", "percent"],
        ],
    ],
    [
        "Lambda",
        "lambda",
        "function_name",
        [
            ["Invocations", "invocations_sum"],
            ["Errors", "errors_sum"],
            ["Duration, p95", "duration_p95", "ms"],
        ],
    ],
    [
        "EC2",
        "ec2",
        "instance_id",
        [
            ["CPU", "cpu_utilization_average", "percent"],
            ["Network in", "network_in_sum", "bytes"],
            ["Network out", "network_out_sum", "bytes"],
        ],
    ],
];

/** @type {(name: string, measure: string, labels: string[]) => string} */
const seriesSearch = (name, measure, labels) =>
    `__metric__==${phrase(name)} | stats ${measure}(value) by ${[...labels, "time()"].join(", ")}`;

/** @type {(stored: string[], measure: string) => Panel[]} */
const awsPanels = (stored, measure) =>
    awsSeries.flatMap(([service, prefix, by, charts]) =>
        charts.flatMap(([title, suffix, unit]) => {
            const name = `aws_${prefix}_${suffix}`;
            const query = seriesSearch(name, measure, [by]);
            return stored.includes(name) ? { title: `${service}: ${title}`, query, unit } : [];
        }),
    );

/** @type {(name: string, measure: string, range: Range) => Promise<Panel>} */
async function seriesPanel(name, measure, { from, to, signal }) {
    const form = { query: `{__metric__=${quote(name)}}`, start: from, end: to };
    /** @type {string[]} */
    const labels = (await postJSON("labels", form, signal)).data ?? [];
    const own = labels.filter((label) => label !== "__metric__").map(termName);
    return { title: name, query: seriesSearch(name, measure, own) };
}

/** @type {(stored: string[], choice: Choice, range: Range) => Promise<Pick<Board, "panels" | "note">>} */
async function seriesCharts(stored, { name: part, points }, range) {
    const matching = stored.filter((name) => name.toLowerCase().includes(part.toLowerCase()));
    const shown = matching.slice(0, chartsMax);
    const links = stored
        .filter((name) => !shown.includes(name))
        .map((name) => [" ", el("a", { href: address({ variables: { name: [name] } }) }, name)]);
    const advice = [
        "Recording rules store their results here. ",
        manualLink("Record a series", "how-to/record-series"),
    ];
    const note = stored.length ? links.length > 0 && ["Other series:", links] : advice;
    const panels = await Promise.all(shown.map((name) => seriesPanel(name, points, range)));
    return { panels, note };
}

/**
 * @param {Range} range
 * @param {Choice} choice
 * @returns {Promise<(Board & {hasData: boolean})[]>}
 */
export async function shippedBoards(range, choice) {
    const { from, to, signal } = range;
    const points = ["max", "min"].includes(choice.points) ? choice.points : "avg";
    /** @type {string[][]} */
    const [jobs, series] = await Promise.all(
        ["job", "__metric__"].map(async (name) => {
            const form = { start: from, end: to };
            return (await postJSON(`label/${name}/values`, form, signal)).data ?? [];
        }),
    );
    const aws = awsPanels(series, points);
    const awsAdvice = [
        "logship can poll these metrics from CloudWatch. ",
        manualLink("Set it up", "how-to/record-series:cloudwatch"),
    ];
    const boards = [
        {
            id: "alb",
            name: "Load balancers",
            description: "Statuses, routes, targets and clients from the access logs of ALBs",
            panels: loadBalancers,
            hasData: jobs.includes("aws_alb"),
        },
        {
            id: "cloudfront",
            name: "CloudFront",
            description: "Cache hits, statuses and bytes from its access logs",
            panels: cloudFront,
            hasData: jobs.includes("aws_cloudfront"),
        },
        {
            id: "metrics",
            name: "Metrics",
            description: "The series that recording rules have stored",
            ...(await seriesCharts(series, { ...choice, points }, range)),
            hasData: series.length > 0,
        },
        {
            id: "aws",
            name: "AWS metrics",
            description: "ALB, RDS, ElastiCache, Lambda and EC2 from CloudWatch",
            panels: aws,
            note: !aws.length && awsAdvice,
            hasData: aws.length > 0,
        },
    ];
    return boards.map((board) => ({ ...board, editable: false }));
}
