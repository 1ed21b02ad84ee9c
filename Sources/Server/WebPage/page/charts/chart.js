// The result of a metric query: a line for each of the largest series, and a table of all.
import { el } from "../common/dom.js";
import { noDataAdvice } from "../common/links.js";
import { cell, save } from "../lines/export.js";
import { chartTools, drawnMax, figure, showChart, stepMenu } from "./figure.js";
import { stepFor } from "./histogram.js";
import { gridOf, instantOf, loadSeries, topSeries } from "./plot.js";
import { iso, scope, states } from "../common/state.js";
import { number } from "../common/text.js";
import { lasting } from "../common/time.js";
import { parseDuration } from "../common/timeinput.js";
import { seriesEdits, withDurations } from "../logql/plain.js";

const colors = 10;
const pointsMax = 10_500;
const height = 280;

/** @param {Record<string, string>} labels */
function nameOf(labels) {
    const entries = Object.entries(labels);
    if (entries.length === 0) return "all";
    if (entries.length > 1) return entries.map(([name, value]) => `${name}=${value}`).join("  ");
    const [[name, value]] = entries;
    return value || `no ${name}`;
}

/** @param {import("./plot.js").Series[]} rows */
function exportCSV(rows) {
    const lines = rows.flatMap(({ name, points }) =>
        [...points].map(([time, value]) => `${iso(instantOf(time))},${cell(name)},${value}\n`),
    );
    save(["time,series,value\n", lines.join("")], { extension: "csv", type: "text/csv" });
}

/**
 * @param {import("../logql/plain.js").Translation} search
 * @param {{from: bigint, to: bigint}} range
 * @param {AbortSignal} signal
 * @param {import("./figure.js").Hooks & {narrow: import("../logql/plain.js").Narrow}} hooks
 */
export async function runMetric({ query, metric }, { from, to }, signal, hooks) {
    const seconds = Number(to - from) / 1e9;
    const window = Number(metric.range ?? Infinity) / 1e9;
    const chosen = Number(parseDuration(states.search.step) ?? 0) / 1e9;
    // A step longer than the query's own range would skip lines.
    const wanted = chosen || Math.min(stepFor(from, to, 240), window);
    const step = seconds / wanted <= pointsMax ? wanted : stepFor(from, to, pointsMax);
    const grid = gridOf(from, to, step);
    const filled = await withDurations(query, { step: instantOf(step), range: to - from }, signal);
    const response = await loadSeries(filled, grid, signal);
    const rows = topSeries(metric, response.series, nameOf);
    rows.slice(0, drawnMax).forEach((row, index) => {
        row.color = `c${index % colors}${index >= colors ? " dashed" : ""}`;
    });
    const leftOut = response.series.length - rows.length;

    /** @type {(labels: Record<string, string>, range?: {from: bigint, to: bigint}) => void} */
    function showLines(labels, range) {
        if (!metric.lines) return;
        const back = BigInt(metric.offset);
        const changes = range && {
            from: (metric.range ? range.to - BigInt(metric.range) : range.from) - back,
            to: range.to - back,
        };
        hooks.narrow(seriesEdits(metric, labels), changes, metric.lines);
    }

    const tools = chartTools(hooks, {
        step: stepMenu(states.search.step, step, (step) => hooks.go({ step })),
        lines: metric.lines ? () => showLines({}) : null,
        csv: () => exportCSV(rows),
    });
    const note = `Not shown: ${number(leftOut)} more series that the query chose at fewer steps.`;
    showChart((width) => [
        tools,
        ...figure(rows, metric.unit, {
            grid,
            width,
            height,
            zone: scope.zone,
            zoom: (from, to) => hooks.go({ from, to }),
            pick: ({ labels }, from, to) => showLines(labels, { from, to }),
        }),
        leftOut ? el("p", {}, note) : "",
        rows.length ? "" : el("p", {}, noDataAdvice()),
    ]);
    const warnings = [...response.warnings];
    if (step > window) {
        warnings.push(
            `The step of ${lasting(instantOf(step))} is longer than the query's range, ` +
                "so lines are skipped. Use [$__auto] as the range.",
        );
    }
    return { count: rows.length, warnings, summary: response.stats?.summary ?? {} };
}
