// The curve of a rule's value, with its threshold and the times at which it fired.
import { stepFor } from "../charts/histogram.js";
import { fitted, gridOf, legendKey, loadSeries, plot } from "../charts/plot.js";
import { withUnit } from "../charts/units.js";
import { series as querySeries } from "../common/api.js";
import { el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { number, short } from "../common/text.js";
import { labelText, limitText, valueText } from "./words.js";

/**
 * @typedef {import("./api.js").Meaning} Meaning
 * @typedef {import("../charts/plot.js").Grid} Grid
 * @typedef {{labels: import("./api.js").Labels, points: Map<number, number>}} Curve
 * @typedef {{series: Curve[], grid: Grid, total?: number}} Curves
 * @typedef {{episodes: import("./history.js").Episode[], hint: string,
 *     pick: import("../charts/plot.js").Options["pick"]}} Options
 */

const episodesShaded = 500;
const curvesMax = 10;
const pointsMax = 720;
const height = 170;

/** @type {(meaning: Meaning, range: {from: bigint, to: bigint}, signal: AbortSignal) => Promise<Curves>} */
export async function loadCurves({ query }, { from, to }, signal) {
    const grid = gridOf(from, to, Math.max(10, stepFor(from, to, pointsMax)));
    if (!query) return { series: [], grid };
    const [{ series }, last] = await Promise.all([
        loadSeries(query, grid, signal),
        querySeries("query", { query, time: to }, signal),
    ]);
    // The last window of the grid reaches into the future, and would look like a recovery.
    const known = new Map(series.map(({ labels, points }) => [JSON.stringify(labels), points]));
    for (const { labels, points } of last.series) {
        const [[, value]] = points;
        if (Number.isFinite(value)) known.get(JSON.stringify(labels))?.set(grid.end, value);
    }
    return { series: series.filter(({ points }) => points.size), grid };
}

/** @param {Meaning} meaning whether its value is a number of lines, and so zero without any */
export const isCount = ({ isMetric, condition: { measure = "count()", filter, min_count } }) =>
    !isMetric && measure === "count()" && !filter && !min_count;

/** @type {(points: Curve["points"], grid: Grid) => Curve["points"]} */
function withZeros(points, { start, end, step }) {
    const length = Math.round((end - start) / step);
    const times = Array.from({ length }, (_, index) => start + (index + 1) * step);
    return new Map(times.map((time) => [time, points.get(time) ?? 0]));
}

/** @type {(meaning: Meaning, curves: Curves, options: Options) => HTMLElement[]} */
export function drawCurves(
    meaning,
    { series, grid, total = series.length },
    { episodes, hint, pick },
) {
    const { unit, threshold } = meaning;
    const isFloor = meaning.above === false;
    const ranked = series
        .map(({ labels, points }) => {
            const all = isCount(meaning) ? withZeros(points, grid) : points;
            return { labels, points: all, worst: Math[isFloor ? "min" : "max"](...all.values()) };
        })
        .sort((a, b) => (isFloor ? a.worst - b.worst : b.worst - a.worst));
    const drawn = ranked.slice(0, curvesMax).map((curve, index) => ({
        ...curve,
        name: labelText(curve.labels) || (isCount(meaning) ? "lines" : "value"),
        color: `c${index}`,
    }));
    /** @type {[number, number][]} */
    const spans = episodes.map(({ start, end }) => [
        Number(start) / 1e9,
        Math.min(grid.end, end ? Number(end) / 1e9 : grid.end),
    ]);
    const options = {
        grid,
        height,
        hint,
        pick,
        zone: scope.zone,
        format: unit ? (/** @type {number} */ value) => withUnit(value, unit) : short,
        threshold: threshold ?? undefined,
        shaded: spans
            .filter(([from, to]) => from < grid.end && to > grid.start)
            .slice(-episodesShaded),
    };
    const extreme = `${isFloor ? "Lowest" : "Maximum"} ${valueText(ranked[0]?.worst ?? 0, unit)}`;
    const notes = [
        drawn.length ? extreme : "No data",
        limitText(meaning),
        total > curvesMax && `${curvesMax} of ${number(total)} groups`,
    ];
    const note = el("span", {}, notes.filter(Boolean).join(" · "));
    const keys = drawn.map(({ color, name }) => legendKey(color, name));
    return [
        fitted(el("div", { class: "curve-plot" }), (width) => plot(drawn, { ...options, width })),
        el("div", { class: "legend" }, drawn.length > 1 && keys, note),
    ];
}
