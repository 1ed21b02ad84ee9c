// The curve of a rule's value, with its threshold and the times at which it fired.
import {labelText} from "./api.js";
import {el} from "../common/dom.js";
import {gridOf, loadSeries, plot} from "../charts/plot.js";
import {guard, isCount, isFixed, valueExpression} from "./rule.js";
import {appendText, number, short} from "../common/text.js";
import {withUnit} from "../charts/units.js";

/**
 * @typedef {import("./rule.js").Condition} Condition
 * @typedef {{series: import("../charts/plot.js").Series[], count: number, grid: import("../charts/plot.js").Grid, max: number}} Curves
 * @typedef {{zone: string, width: number, episodes: import("./history.js").Episode[], hint: string, pick: import("../charts/plot.js").Options["pick"]}} Options
 */

const episodesShaded = 500, curvesMax = 10, height = 170, hourSeconds = 3600;

/** @type {(condition: Condition, from: bigint, to: bigint, step: number, signal: AbortSignal) => Promise<Curves>} */
export async function loadCurves(condition, from, to, step, signal) {
    const whole = gridOf(from, to, step), response = await loadSeries(valueExpression(condition) + guard(condition), whole, signal);
    const found = response.series.filter(({points}) => points.size).map(({labels, points}) => ({labels, points, max: Math.max(...points.values())}));
    found.sort((a, b) => b.max - a.max);
    // The time before the first value is left out, so that the logs of a new service fill the chart.
    const first = Math.min(whole.end - Math.ceil(hourSeconds / step) * step, ...found.map(({points}) => Math.min(...points.keys()) - step));
    const grid = {...whole, start: Math.max(whole.start, first)};
    const times = Array.from({length: Math.round((grid.end - grid.start) / step)}, (_, index) => grid.start + (index + 1) * step);
    const series = found.slice(0, curvesMax).map(({labels, points}, index) => ({
        name: labelText(labels) || (isCount(condition) ? "lines" : "value"), color: `c${index}`, labels,
        points: isCount(condition) ? new Map(times.map((time) => [time, points.get(time) ?? 0])) : points,
    }));
    return {series, count: found.length, grid, max: found[0]?.max ?? 0};
}

/** @param {import("../charts/plot.js").Series} series */
function legendEntry({name, color}) {
    const text = el("span", {});
    appendText(text, name);
    return el("span", {class: `key ${color}`}, el("i", {}), text);
}

/** @type {(condition: Condition, curves: Curves, options: Options) => HTMLElement[]} */
export function drawCurves(condition, {series, count, grid, max}, {zone, width, episodes, hint, pick}) {
    const unit = condition.measure?.unit, format = unit ? (/** @type {number} */ value) => withUnit(value, unit) : short;
    const picture = plot(series, {
        grid, zone, width, height, hint, pick, format, threshold: isFixed(condition) ? undefined : condition.threshold,
        shaded: episodes.slice(-episodesShaded).map(({start, end}) => [Number(start) / 1e9, end ? Number(end) / 1e9 : grid.end]),
    });
    const notes = [count ? `Maximum ${withUnit(max, unit)}` : "No data", count > curvesMax ? `the ${curvesMax} highest of ${number(count)} groups are drawn` : ""];
    const note = `${notes.filter(Boolean).join("; ")}.${hint && ` ${hint}.`}`;
    return [picture, el("div", {class: "legend"}, series.length > 1 && series.map(legendEntry), el("span", {}, note))];
}
