// Loads the result of `stats`, and shows it as large numbers, a table, a histogram or charts.
import { send } from "../common/api.js";
import { el } from "../common/dom.js";
import { noDataAdvice } from "../common/links.js";
import { gridOf, instantOf, legendKey, plot } from "../charts/plot.js";
import { boundsOf, histogram, isHistogram } from "./buckets.js";
import { figure } from "../charts/figure.js";
import { scope } from "../common/state.js";
import { number, quoted, short, shortened } from "../common/text.js";
import { parseDuration } from "../common/timeinput.js";
import { formats, withUnit } from "../charts/units.js";

/**
 * @typedef {{name: string, unit: string, additive: boolean, logql: string | null, earlier?: number,
 *     displayUnit: string}} Measure `unit` is a key of `formats`, or empty
 * @typedef {{by: string[], values: (number | null)[], points?: (number | null)[][],
 *     search: string, bucket?: {from: string, to: string, terms: string}}} Row
 *     a point is the start of its step in seconds, and its values
 * @typedef {{logql: string, by: {name: string, field: string, bucket?: boolean}[],
 *     measures: Measure[], sort: {name: string, descending: boolean}, limit: number,
 *     step: number | null, rows: Row[], groups: number, lines: number, warnings: string[],
 *     clause: import("./compose.js").Clause, cost: {bytes: number, seconds: number}}} Stats
 * @typedef {{from: bigint, to: bigint, zone: string, width: number,
 *     isPanel?: boolean, go: (changes: object) => void,
 *     show: (query: string, changes?: object) => void,
 *     sort?: (name: string, isDescending: boolean) => void}} Context
 */

/** As many series as there are colors. */
const seriesMax = 10;

/**
 * @type {(text: string, request: {from: bigint, to: bigint},
 *     signal?: AbortSignal) => Promise<Stats>}
 */
export async function loadStats(text, { from, to }, signal) {
    const form = { query: text, start: from, end: to, searches: true, timezone: scope.zone };
    const response = await send("sigyn/api/v1/stats", { form, signal });
    /** @type {Stats} */
    const stats = await response.json();
    for (const measure of stats.measures) measure.unit = measure.displayUnit;
    return stats;
}

/**
 * @type {(stats: Stats) => number[][]} the index of each measure,
 *     followed by that of its earlier value
 */
const pairs = ({ measures }) =>
    measures
        .map((_, present) =>
            [...measures.keys()].filter((index) => (measures[index].earlier ?? index) === present),
        )
        .filter((pair) => pair.length);

/** @type {(stats: Stats, row: Row) => string[]} */
const groupTexts = ({ by }, row) =>
    row.by.map((value, index) => (by[index].bucket ? boundsOf(row).join(" – ") : value));

/** @param {string} value */
const valueText = (value) =>
    quoted("span", { class: !value && "none" }, shortened(value, 500) || "(none)");

/** @type {(stats: Stats, context: Context) => HTMLElement} */
function table(stats, { show, sort }) {
    const { by, measures, rows } = stats;
    const sortedColumn = measures.findIndex(({ name }) => name === stats.sort.name);
    const barColumn = Math.max(0, sortedColumn);
    const direction = stats.sort.descending ? "descending" : "ascending";
    const largest = Math.max(...rows.map(({ values }) => values[barColumn] ?? 0)) || 1;
    /** @type {(column: {name: string, earlier?: number}, isMeasure: boolean) => HTMLElement} */
    const heading = ({ name, earlier }, isMeasure) => {
        const isSortable = sort && earlier == null;
        const isSorted = name === stats.sort.name;
        const onclick = () => sort?.(name, isSorted ? !stats.sort.descending : isMeasure);
        return el(
            "th",
            {
                scope: "col",
                class: isMeasure ? "measure" : "group",
                "aria-sort": isSorted ? direction : null,
            },
            isSortable
                ? el("button", { type: "button", title: `Sort by ${name}`, onclick }, name)
                : name,
        );
    };
    /** @param {Row} row */
    const line = (row) => {
        const bar = el("i", {});
        bar.style.width = `${Math.max(0, (row.values[barColumn] ?? 0) / largest) * 100}%`;
        const texts = row.values.map((value, index) =>
            el("span", {}, withUnit(value, measures[index].unit)),
        );
        const [first, ...others] = [...groupTexts(stats, row).map(valueText), ...texts];
        // The button serves the keyboard; its click reaches the row.
        const cells = [el("button", { type: "button", title: "Show the lines" }, first), ...others];
        const onclick = () => {
            if (getSelection()?.isCollapsed) show(row.search, { tab: "lines" });
        };
        const columns = cells.map((cell, index) => {
            const hasBar = by.length > 0 && index === by.length + barColumn;
            const kind = index < by.length ? "group" : "measure";
            return el("td", { class: kind }, hasBar && bar, cell);
        });
        return el("tr", { onclick }, columns);
    };
    const groupHeadings = by.map((column) => heading(column, false));
    const measureHeadings = measures.map((column) => heading(column, true));
    const head = el("thead", {}, el("tr", {}, groupHeadings, measureHeadings));
    return el("table", { class: "stats-table" }, head, el("tbody", {}, rows.map(line)));
}

/** @type {(stats: Stats, context: Context) => HTMLElement} */
function largeNumbers(stats, { show }) {
    const { lines, compares } = stats.clause;
    const onclick = () => show(lines, { tab: "lines" });
    const values = stats.rows[0].values.map((value, index) =>
        withUnit(value, stats.measures[index].unit),
    );
    return el(
        "div",
        { class: "stats-numbers" },
        pairs(stats).map(([present, ...earlier]) =>
            el(
                "button",
                { type: "button", title: "Show the lines", onclick },
                el("span", {}, stats.measures[present].name),
                el("b", {}, values[present]),
                earlier.map((index, place) =>
                    el("span", {}, `${compares[place]} ago: ${values[index]}`),
                ),
            ),
        ),
    );
}

/**
 * @param {Stats} stats
 * @param {number} place of the row
 * @param {number} index of the measure
 */
function seriesOf(stats, place, index) {
    const row = stats.rows[place];
    const { name, earlier } = stats.measures[index];
    const isEarlier = earlier != null;
    const group = groupTexts(stats, row)
        .map((value) => value || "(none)")
        .join(", ");
    const period = name.split(" ").at(-2) ?? "";
    const ago = isEarlier ? period : "";
    const groupName = ago ? `${group}, ${ago} ago` : group;
    const present = earlier ?? index;
    const color = group ? place : present % seriesMax;
    const step = stats.step ?? 1;
    const points = (row.points ?? []).filter((point) => point[index + 1] !== null);
    return {
        row,
        labels: {},
        overall: row.values[index],
        back: parseDuration(ago) ?? 0n,
        name: group ? groupName : name,
        color: isEarlier ? `c${color} dashed` : `c${color}`,
        // A plot has each value at the end of its step.
        points: new Map(points.map((point) => [Number(point[0]) + step, Number(point[index + 1])])),
    };
}

/**
 * @type {(stats: Stats, context: Context, columns: number[]) => HTMLElement}
 *     the columns have one unit
 */
function chart(stats, { from, to, zone, width, isPanel, go, show }, columns) {
    const { unit, additive } = stats.measures[columns[0]];
    const step = stats.step ?? 1;
    const title = columns.map((index) => stats.measures[index].name).join(", ");
    const drawn = stats.rows
        .slice(0, seriesMax)
        .flatMap((_, place) => columns.map((index) => seriesOf(stats, place, index)));
    /** @type {(series: typeof drawn[0], start: bigint, end: bigint) => void} */
    const showLines = ({ row, back }, start, end) =>
        show(row.search, { tab: "lines", from: start - back, to: end - back });
    // Steps start on the clock of the time zone.
    const shift = (stats.rows[0]?.points?.[0][0] ?? 0) % step;
    const grid = gridOf(from - instantOf(shift), to - instantOf(shift), step);
    const hasBars = additive && columns.length === 1;
    /** @type {import("../charts/plot.js").Options} */
    const options = {
        title,
        zone,
        width,
        hasBars,
        isStacked: hasBars,
        // Stored series may have fewer samples than there are steps.
        connects: stats.logql.includes("__metric__"),
        grid: { start: grid.start + shift, end: grid.end + shift, step },
        height: isPanel ? 180 : 280,
        format: formats[unit] ?? short,
        zoom: (from, to) => go({ from, to }),
        pick: (series, start, end) =>
            showLines(
                /** @type {typeof drawn[0]} */ (series),
                start > from ? start : from,
                end < to ? end : to,
            ),
    };
    const keys = drawn.map((series) =>
        legendKey(series.color, shortened(series.name, 500), withUnit(series.overall, unit), () =>
            showLines(series, from, to),
        ),
    );
    const content = isPanel
        ? [plot(drawn, options), el("div", { class: "legend" }, keys)]
        : figure(drawn, unit, options);
    return el("figure", { class: "stats-chart" }, el("figcaption", {}, title), content);
}

/** @type {(stats: Stats, context: Context) => HTMLElement[]} */
function content(stats, context) {
    const { by, measures, step } = stats;
    if (step) {
        const hasOneUnit = measures.every(({ unit }) => unit === measures[0].unit);
        const hasSums = measures.some(({ additive }) => additive);
        const sharesAxis = !by.length && hasOneUnit && !hasSums;
        const charts = sharesAxis ? [pairs(stats).flat()] : pairs(stats);
        return charts.map((columns) => chart(stats, context, columns));
    }
    if (!by.length) return [largeNumbers(stats, context)];
    if (!isHistogram(stats)) return [table(stats, context)];
    const bars = histogram(stats, context.width, (row) =>
        context.show(row.search, { tab: "lines" }),
    );
    if (context.isPanel && pairs(stats).length === 1) return [bars];
    return [bars, table(stats, context)];
}

/** @type {(stats: Stats, context: Context) => HTMLElement[]} */
export function renderStats(stats, context) {
    if (!stats.rows.length) return [el("p", { class: "stats-note" }, noDataAdvice())];
    const shown = stats.step ? Math.min(seriesMax, stats.rows.length) : stats.rows.length;
    const parts = content(stats, context);
    if (shown < stats.groups) {
        const note = `${number(shown)} of ${number(stats.groups)} groups`;
        parts.push(el("p", { class: "stats-note" }, note));
    }
    return parts;
}
