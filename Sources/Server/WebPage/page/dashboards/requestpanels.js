// The panels of the dashboard "Requests", in the form that Grafana's files have.

/** @typedef {import("./panels.js").Panel} Panel */

const classColors = { "2xx": "green", "3xx": "blue", "4xx": "orange", "5xx": "red" };
/** @type {Record<string, number>} of 24 columns */
const widths = { stat: 6, table: 12, timeseries: 12, logs: 24 };

/** @type {(type: string, title: string, expr: string, defaults?: import("./panels.js").Defaults) => Panel} */
const panel = (type, title, expr, defaults = {}) => ({
    type,
    title,
    description: "",
    gridPos: { w: widths[type], h: 8 },
    targets: [{ expr }],
    fieldConfig: { defaults, overrides: [] },
});

/** @type {(title: string, expr: string, column?: string, unit?: string) => Panel} */
const ranking = (title, expr, column = "requests", unit = "") => ({
    ...panel("table", title, `topk(20, ${expr})`, { unit }),
    transformations: [{ options: { renameByName: { "Value #A": column } } }],
});

/** @type {(lines: string, by?: string, range?: string) => string} */
export const count = (lines, by = "", range = "$__range") =>
    `sum by (${by}) (count_over_time(${lines} [${range}]))`;

/** @param {string} lines */
function byStatusClass(lines) {
    const classified = `${lines} | label_format class="{{ substr 0 1 .status }}xx"`;
    const custom = { drawStyle: "bars", stacking: { mode: "normal" } };
    const chart = panel("timeseries", "Requests by status", count(classified, "class", "$__auto"), {
        custom,
    });
    chart.fieldConfig.overrides = Object.entries(classColors).map(([options, fixedColor]) => ({
        matcher: { options },
        properties: [{ id: "color", value: { fixedColor } }],
    }));
    return chart;
}

/** @type {(lines: string, duration: import("./durations.js").Duration) => Panel[]} */
function latencyPanels(lines, { stages, unit }) {
    /** @type {(percentile: number, range: string, by?: string) => string} */
    const quantile = (percentile, range, by = "") =>
        `quantile_over_time(0.${percentile}, ${lines} ${stages} | __error__="" [${range}]) by (${by})`;
    const targets = [50, 95, 99].map((percentile) => ({
        expr: quantile(percentile, "$__auto"),
        legendFormat: `p${percentile}`,
    }));
    return [
        panel("stat", "p95 latency", quantile(95, "$__range"), { unit }),
        { ...panel("timeseries", "Latency", "", { unit }), targets },
        ranking("Slowest routes", quantile(95, "$__range", "route"), "p95", unit),
    ];
}

/** @type {(lines: string, duration?: import("./durations.js").Duration) => Panel[]} */
export function requestPanels(lines, duration) {
    const failed = `${lines} | status=~"5.."`;
    const rejected = `${lines} | status=~"4.."`;
    const unit = "percentunit";
    const thresholds = { steps: [{ color: "red", value: 0.01 }] };
    const [p95, ...latency] = duration ? latencyPanels(lines, duration) : [];
    const noFailures = "No 5xx responses.";
    const noRejections = "No 4xx responses.";
    return [
        panel("stat", "Requests", count(lines)),
        panel("stat", "5xx ratio", `${count(failed)} / ${count(lines)}`, { unit, thresholds }),
        panel("stat", "4xx ratio", `${count(rejected)} / ${count(lines)}`, { unit }),
        p95 ?? panel("stat", "5xx responses", count(failed)),
        byStatusClass(lines),
        ranking("Busiest routes", count(lines, "route")),
        ...latency,
        { ...ranking("Server errors (5xx)", count(failed, "route, status")), empty: noFailures },
        {
            ...ranking("Client errors (4xx)", count(rejected, "route, status")),
            empty: noRejections,
        },
        { ...panel("logs", "Latest server errors", failed), empty: noFailures },
    ];
}
