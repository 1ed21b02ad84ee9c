// The panels of a Grafana dashboard file: stat, timeseries, table and logs.
import {aggregate} from "../common/api.js";
import {el} from "../common/dom.js";
import {noDataAdvice} from "../common/links.js";
import {stepFor} from "../charts/histogram.js";
import {makeRow, missingFields} from "../lines/line.js";
import {gridOf, instantOf, loadSeries, plot, topSeries} from "../charts/plot.js";
import {wholeRangeStages, withIntervals} from "../logql/query.js";
import {cursorOf, stream} from "../logql/search.js";
import {loadStyles} from "../common/styles.js";
import {appendText, short} from "../common/text.js";
import {parseDuration} from "../common/timeinput.js";
import {formats} from "../charts/units.js";
import {copyLink, moved} from "../common/state.js";
import {linesOf} from "../logql/metric.js";

await loadStyles("dashboards/dashboard.css");

/**
 * @typedef {{expr: string, legendFormat?: string}} Target with the dashboard's variables filled in
 * @typedef {{unit?: string, custom?: {drawStyle?: string, spanNulls?: boolean, stacking?: {mode: string}}, thresholds?: {steps: {color: string, value: number | null}[]}}} Defaults
 * @typedef {{matcher: {options: string}, properties: {id: string, value: {fixedColor?: string}}[]}} Override
 * @typedef {{type: string, title: string, description: string, gridPos: {w: number, h: number}, targets: Target[], columns?: string[], forward?: boolean, limit?: number, empty?: string,
 *     fieldConfig: {defaults: Defaults, overrides: Override[]}, transformations?: {options: {renameByName?: Record<string, string>}}[]}} Panel
 * @typedef {{from: bigint, to: bigint, zone: string, signal: AbortSignal, width: number, grid: import("../charts/plot.js").Grid, go: (changes: object) => void,
 *     show: (query: string, changes?: object) => void}} Context
 * @typedef {(panel: Panel, context: Context) => Promise<(Node | string)[]>} Renderer
 */

/** As many series as there are colors. */
const seriesMax = 10, linesMax = 50;
const concurrency = 3;
/** @type {Record<string, string>} Grafana's colors as classes */
const colors = {red: "error", orange: "warn", purple: "critical", green: "c5", blue: "c6", text: "c9"};

/** @type {(range: {from: bigint, to: bigint}) => import("../charts/plot.js").Grid} */
const gridFor = ({from, to}) => gridOf(from, to, Math.max(1, stepFor(from, to, 60)));

/** @type {(range: {from: bigint, to: bigint}) => {from: bigint, to: bigint, grid: import("../charts/plot.js").Grid}} all panels cover whole steps, so that their totals agree */
export function inSteps(range) {
    const grid = gridFor(range);
    return {from: instantOf(grid.start), to: instantOf(grid.end), grid};
}

/** @param {Panel} panel */
const formatOf = (panel) => formats[panel.fieldConfig.defaults.unit ?? ""] ?? short;
/** @param {Panel} panel */
const noData = (panel) => [el("p", {}, panel.empty ?? noDataAdvice())];

/** @param {string} text */
function safe(text) {
    const span = el("span", {});
    appendText(span, text);
    return span;
}

/** @type {(context: Context, target: Target, labels?: Record<string, string>, range?: {from: bigint, to: bigint}) => void} */
export function showLines(context, {expr}, labels = {}, range = undefined) {
    const lines = linesOf(expr, labels), back = parseDuration(lines?.offset ?? "") ?? 0n, {from, to} = range ?? context;
    context.show(lines?.query ?? expr, {from: from - back, to: to - back});
}

/** @type {(panel: Panel, context: Context) => ReturnType<typeof aggregate>} */
const instant = ({targets: [{expr}]}, {from, to, signal}) => aggregate({query: expr, from, to}, (range) => withIntervals(expr, range, range), signal);

/** @type {Renderer} */
async function stat(panel, context) {
    const value = (await instant(panel, context))[0]?.value;
    const color = panel.fieldConfig.defaults.thresholds?.steps.filter((step) => step.value === null || value >= step.value).pop()?.color;
    // No matching line is a count or a share of zero, but not a latency of zero.
    if (value === undefined && /quantile/.test(panel.targets[0].expr)) return noData(panel);
    return [el("button", {type: "button", class: `stat ${color ?? ""}`, title: "Show the lines", onclick: () => showLines(context, panel.targets[0])}, formatOf(panel)(value ?? 0))];
}

/** @type {Renderer} */
async function table(panel, context) {
    const rows = (await instant(panel, context)).sort((a, b) => b.value - a.value);
    if (!rows.length) return noData(panel);
    const hidden = panel.fieldConfig.overrides.filter(({properties}) => properties[0].id === "custom.hidden").map(({matcher}) => matcher.options);
    const names = [...new Set(rows.flatMap(({labels}) => Object.keys(labels)))].filter((name) => !hidden.includes(name));
    const title = panel.transformations?.[0].options.renameByName?.["Value #A"] ?? "value";
    return [el("table", {}, el("thead", {}, el("tr", {}, el("th", {scope: "col"}, names.join(", ")), el("th", {scope: "col"}, title))), el("tbody", {}, rows.map(({labels, value}) => {
        const bar = el("i", {}), onclick = () => showLines(context, panel.targets[0], Object.fromEntries(names.map((name) => [name, labels[name] ?? ""])));
        bar.style.width = `${(value / (rows[0].value || 1)) * 100}%`;
        return el("tr", {}, el("th", {scope: "row"}, el("button", {type: "button", title: "Show the lines", onclick}, bar, safe(names.map((name) => labels[name] ?? "(none)").join(", ")))),
            el("td", {}, formatOf(panel)(value)));
    })))];
}

/** @type {Renderer} */
async function timeseries(panel, context) {
    const {grid, zone, signal, width} = context, {drawStyle, stacking, spanNulls} = panel.fieldConfig.defaults.custom ?? {};
    const hasBars = drawStyle === "bars", isStacked = hasBars && stacking?.mode === "normal";
    // A step includes its start, as the range of lines does.
    const exact = (/** @type {string} */ expr) => withIntervals(expr.replace(/\[\$__auto\](?! offset)/g, "$& offset 1ns"), grid.step, grid.end - grid.start);
    const responses = await Promise.all(panel.targets.map(({expr}) => loadSeries(exact(expr), grid, signal)));
    const all = responses.flatMap(({series}, index) => topSeries(panel.targets[index].expr, series).map(({labels, points}) => {
        const target = panel.targets[index], name = target.legendFormat?.replace(/\{\{(\w+)\}\}/g, (_, label) => labels[label] ?? "(none)") ?? (Object.values(labels).join(", ") || "all");
        const values = [...points.values()];
        return {name, labels, points, target, color: "", total: hasBars ? values.reduce((sum, value) => sum + value, 0) : Math.max(...values)};
    })).sort((a, b) => b.total - a.total);
    if (!all.length) return noData(panel);
    const drawn = all.slice(0, seriesMax);
    // A stack must reach its total, so the smallest series become one.
    if (isStacked && all.length > seriesMax) {
        const other = {...all[0], name: "other", labels: {}, points: new Map(), total: 0};
        for (const [time, value] of all.slice(seriesMax - 1).flatMap(({points}) => [...points])) {
            other.points.set(time, (other.points.get(time) ?? 0) + value);
            other.total += value;
        }
        drawn[seriesMax - 1] = other;
    }
    drawn.forEach((series, index) => {
        const fixed = panel.fieldConfig.overrides.find(({matcher}) => matcher.options === series.name)?.properties[0].value.fixedColor;
        series.color = colors[fixed ?? ""] ?? `c${index % 10}`;
    });
    return [
        plot(drawn, {
            title: panel.title, grid, zone, width, height: 180, hasBars, isStacked, connects: spanNulls, format: formatOf(panel), zoom: (from, to) => context.go({from, to}),
            pick: (series, from, to) => showLines(context, /** @type {typeof all[0]} */ (series).target, series.labels, {from, to}),
        }),
        el("div", {class: "legend"}, el("span", {}, hasBars ? "total" : "max"), drawn.map(({name, color, labels, target, total}) =>
            el("button", {type: "button", class: `key ${color}`, title: "Show the lines", onclick: () => showLines(context, target, labels)},
                el("i", {}), safe(name), el("b", {}, formatOf(panel)(total)))), !isStacked && all.length > seriesMax && el("span", {}, `${all.length - seriesMax} smaller series not shown`)),
    ];
}

/** @type {Renderer} */
async function logs(panel, context) {
    const {targets: [target], columns: chosen, forward} = panel;
    const {from, to, zone, signal} = context, query = linesOf(target.expr)?.query ?? target.expr;
    /** @type {import("../logql/search.js").Entry[]} */
    const entries = [];
    /** @type {string[]} */
    let warnings = [];
    await stream({query, from, to, forward, limit: Math.min(panel.limit ?? linesMax + 1, linesMax + 1)}, signal, (batch, status) => {
        entries.push(...batch);
        warnings = status.warnings;
    });
    if (!entries.length) return noData(panel);
    const columns = chosen ?? (new Set(entries.map(({labels}) => labels.service_name)).size > 1 ? ["service_name"] : []);
    const rows = entries.slice(0, linesMax).map((entry) => {
        const row = makeRow(entry, {zone, hasDates: false, columns});
        row.onclick = () => { if (getSelection()?.isCollapsed) context.show(query, {from, to, at: cursorOf(entry)}); };
        return row;
    });
    const grid = el("div", {role: "grid", "aria-label": "Lines", tabindex: "0"}, rows);
    grid.style.setProperty("--template", `12ch 5ch ${"minmax(0, 16ch) ".repeat(columns.length)}minmax(0, 1fr)`);
    const end = wholeRangeStages(query).sort ? "first" : forward ? "oldest" : "newest";
    const notes = [...warnings, ...missingFields(entries, chosen)].map((text) => el("p", {}, text));
    return [grid, entries.length > linesMax ? el("p", {}, `The ${end} ${linesMax} lines; click the title for all.`) : "", ...notes];
}

/** @type {Record<string, Renderer>} */
export const renderers = {stat, table, timeseries, logs};

/**
 * Fills the body of each panel, a few at a time. A panel that fails shows its error.
 * @param {Element} panels
 * @param {AbortSignal} signal
 * @param {(share: number) => void} progress
 * @param {(index: number, body: HTMLElement) => Promise<(Node | string)[]>} render
 */
export async function drawPanels(panels, signal, progress, render) {
    const queue = [...Array.from(panels.children).entries()], count = queue.length;
    let done = 0;
    await Promise.all(Array.from({length: concurrency}, async () => {
        for (let next = queue.shift(); next && !signal.aborted; next = queue.shift()) {
            const body = /** @type {HTMLElement} */ (next[1].lastElementChild);
            const content = await render(next[0], body).catch((error) => {
                if (error.status === 401) throw error;
                return [el("p", {class: "wrong"}, error.message)];
            });
            if (signal.aborted) return;
            body.replaceChildren(...content);
            progress(++done / count);
        }
    }));
}

/** @param {Context["go"]} go */
export const boardTools = (go) => [
    el("button", {type: "button", class: "quiet", onclick: () => go(moved("wider"))}, "Zoom out"),
    el("button", {type: "button", class: "quiet", onclick: () => copyLink()}, "Copy link"),
];
