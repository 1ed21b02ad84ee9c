// Draws series over time, as lines or stacked bars: hover for values, drag to zoom, click for a point's lines.
import {series as querySeries} from "../common/api.js";
import {button, el, say, svg} from "../common/dom.js";
import {quoted} from "../common/text.js";
import {barStart, stepFor} from "./histogram.js";
import {duration, spoken} from "../common/time.js";

/**
 * @typedef {{name: string, color: string, labels: Record<string, string>, points: Map<number, number>}} Series points by their time in seconds
 * @typedef {{start: number, end: number, step: number}} Grid seconds; a point stands for the step that ends at it
 * @typedef {{title?: string, grid: Grid, zone: string, width: number, height: number, format: (value: number) => string, hasBars?: boolean, isStacked?: boolean,
 *     connects?: boolean, threshold?: number, shaded?: [number, number][], marks?: {time: number, title: string, isHidden?: boolean}[], hint?: string,
 *     zoom?: (from: bigint, to: bigint) => void, pick: (series: Series, from: bigint, to: bigint, value: number) => void}} Options
 *     bars that are not stacked stand side by side; `connects`: lines continue across missing points; `shaded`: spans of seconds; a hidden mark is only in the tip;
 *     `pick` gets the value at the height of the click
 */

const left = 58, right = 12, top = 10, bottom = 22;
/** @param {number} seconds */
export const instantOf = (seconds) => BigInt(Math.round(seconds * 1000)) * 1_000_000n;

/** @type {(from: bigint, to: bigint, step: number) => Grid} the last point is at or after the end, so that the newest lines count */
export const gridOf = (from, to, step) => ({start: Math.floor(Number(from) / 1e9 / step) * step, end: Math.ceil(Number(to) / 1e9 / step) * step, step});

/**
 * @param {string} query
 * @param {Grid} grid
 * @param {AbortSignal} signal
 */
export async function loadSeries(query, {start, end, step}, signal) {
    const response = await querySeries("query_range", {query, start: instantOf(start + step), end: instantOf(end), step: duration(step)}, signal);
    /** @type {{labels: Record<string, string>, points: [number, number][]}[]} */
    const found = response.series;
    return {...response, series: found.map(({labels, points}) => ({labels, points: new Map(points.filter(([, value]) => Number.isFinite(value)))}))};
}

/**
 * Names the series of a metric query, the largest first.
 * `topk(5, …)` chooses anew at each step, so it may return more than five series. This keeps those that were chosen most often.
 * @param {import("../logql/plain.js").MetricFacts} metric
 * @param {Pick<Series, "labels" | "points">[]} all
 * @param {(labels: Series["labels"]) => string} nameOf
 */
export function topSeries({ranking}, all, nameOf) {
    const sum = (/** @type {Pick<Series, "points">} */ {points}) => [...points.values()].reduce((total, value) => total + value, 0) * (ranking?.isBottom ? -1 : 1);
    const kept = ranking ? [...all].sort((a, b) => b.points.size - a.points.size || sum(b) - sum(a)).slice(0, ranking.count) : all;
    const named = kept.map(({labels, points}) => ({name: nameOf(labels), color: "", labels, points, max: Math.max(...points.values())}));
    return named.sort((a, b) => b.max - a.max);
}

/**
 * An entry of a legend. With a value, it is a button that shows the lines of its series.
 * @type {(color: string, name: string, value?: string, onclick?: () => unknown) => HTMLElement}
 */
export function legendKey(color, name, value, onclick) {
    const properties = {class: `key ${color}`}, content = [el("i", {}), quoted("span", {}, name)];
    if (!onclick) return el("span", properties, content);
    return button([content, el("b", {}, value)], onclick, {...properties, title: "Show the lines"});
}

/** @type {(box: HTMLElement, draw: (width: number) => HTMLElement) => HTMLElement} draws for each width, until the box is removed */
export function fitted(box, draw) {
    const observer = new ResizeObserver(() => {
        if (!box.isConnected) observer.disconnect();
        if (box.clientWidth) box.replaceChildren(draw(box.clientWidth));
    });
    observer.observe(box);
    return box;
}

/**
 * Round values from 0, or the minimum, to the maximum: 0, 50, 100, 150.
 * @param {number} minimum
 * @param {number} maximum
 */
function scale(minimum, maximum, wanted = 4) {
    const low = Math.min(0, minimum), high = maximum > low ? Math.max(0, maximum) : low ? 0 : 1;
    const rough = (high - low) / wanted, power = 10 ** Math.floor(Math.log10(rough));
    const step = [1, 2, 2.5, 5, 10].map((factor) => factor * power).find((size) => size >= rough * 0.999) ?? rough;
    const first = Math.floor(low / step) * step, count = Math.max(1, Math.ceil((high - first) / step - 1e-9));
    return Array.from({length: count + 1}, (_, index) => Number((first + index * step).toPrecision(12)));
}

/**
 * @param {Series[]} all
 * @param {Options} options
 */
export function plot(all, {title, grid: {start, end, step}, zone, width, height, format, hasBars, isStacked, connects, threshold, shaded = [], marks = [], hint = "Click to show the lines", zoom, pick}) {
    /** @type {Map<number, number>} */
    const stack = new Map();
    // For each series and point, its time and its lower and upper value.
    const spans = all.map(({points}) => [...points].map(([time, value]) => {
        const base = stack.get(time) ?? 0;
        if (isStacked) stack.set(time, base + value);
        return [time, base, base + value];
    }));
    const values = spans.flat().map((span) => span[2]).concat(threshold ?? []);
    const ticks = scale(values.reduce((a, b) => Math.min(a, b), 0), values.reduce((a, b) => Math.max(a, b), 0));
    /** @param {number} seconds */
    const x = (seconds) => left + ((seconds - start) / (end - start)) * (width - left - right);
    /** @param {number} value */
    const y = (value) => top + (1 - (value - ticks[0]) / (ticks[ticks.length - 1] - ticks[0])) * (height - top - bottom);
    const label = `${title ? `${title}: ` : ""}${all.length} series over time. Arrow keys read the values.`;
    const picture = svg("svg", {viewBox: `0 0 ${width} ${height}`, width, height, role: "img", tabindex: 0, "aria-label": label});
    for (const tick of ticks) {
        picture.append(svg("line", {x1: left, x2: width - right, y1: y(tick), y2: y(tick), class: "grid"}), svg("text", {x: left - 8, y: y(tick) + 4, "text-anchor": "end"}, format(tick)));
    }
    const every = Math.max(1, stepFor(instantOf(start), instantOf(end), Math.max(4, Math.floor(width / 130))));
    for (let at = Number(barStart(instantOf(start), every, zone)) / 1e9 + every; x(at) < width - 30; at += every) {
        const time = spoken(instantOf(at), zone, {day: false, seconds: every < 60});
        picture.append(svg("text", {x: x(at), y: height - 6, "text-anchor": "middle"}, time === "00:00" ? spoken(instantOf(at), zone).slice(0, -6) : time));
    }
    for (const [from, to] of shaded) {
        const begin = Math.max(left, x(from));
        picture.append(svg("rect", {x: begin, width: Math.max(1, x(to) - begin), y: top, height: height - top - bottom, class: "shaded"}));
    }
    const slot = x(step) - x(0), barWidth = (slot * 0.84) / (isStacked ? 1 : all.length);
    spans.forEach((points, index) => {
        const d = points.map(([time, low, high], at) => {
            if (hasBars) {
                const barLeft = x(time) - slot * 0.92 + (isStacked ? 0 : index * barWidth);
                return `M${barLeft.toFixed(1)} ${y(low).toFixed(1)}V${y(high).toFixed(1)}h${barWidth.toFixed(2)}V${y(low).toFixed(1)}z`;
            }
            const gapMax = connects ? Number.POSITIVE_INFINITY : step * 1.5;
            const isFirst = !at || time - points[at - 1][0] > gapMax;
            // A line of no length is drawn as a dot.
            return `${isFirst ? "M" : "L"}${x(time).toFixed(1)} ${y(high).toFixed(1)}${isFirst && !(points[at + 1]?.[0] - time < gapMax) ? "m-1.5 0h3" : ""}`;
        }).join("");
        picture.append(svg("path", {d, class: `${hasBars ? "stacked" : "series"} ${all[index].color}`}));
    });
    for (const {time} of marks.filter(({time, isHidden}) => !isHidden && time >= start && time <= end)) {
        picture.append(svg("line", {x1: x(time), x2: x(time), y1: top, y2: height - bottom, class: "marked"}), svg("path", {d: `M${x(time) - 4} ${top - 6}h8l-4 6z`, class: "flag"}));
    }
    if (threshold !== undefined) picture.append(svg("line", {x1: left, x2: width - right, y1: y(threshold), y2: y(threshold), class: "threshold"}));
    const cross = svg("line", {y1: top, y2: height - bottom, class: "cross", visibility: "hidden"});
    const chosen = svg("rect", {y: top, height: height - top - bottom, class: "chosen", visibility: "hidden"});
    picture.append(cross, chosen);
    const tip = el("div", {class: "chart-tip", hidden: true}), box = el("div", {class: "chart-plot"}, picture, tip);
    /** @param {PointerEvent} event */
    const timeAt = (event) => start + Math.max(0, Math.min(1, (event.clientX - picture.getBoundingClientRect().left - left) / (width - left - right))) * (end - start);
    /** @param {PointerEvent} event */
    const pointsAt = (event) => {
        const steps = Math.max(1, Math[hasBars ? "ceil" : "round"]((timeAt(event) - start) / step));
        return pointsNear(start + steps * step, event.clientY - picture.getBoundingClientRect().top);
    };
    /**
     * The point of each series at a time, the nearest to a height first.
     * @param {number} time
     * @param {number} level
     */
    const pointsNear = (time, level) => {
        const found = spans.flatMap((points, index) => points.filter(([at]) => Math.abs(at - time) < step / 2).map(([, low, high]) =>
            ({series: all[index], value: high - low, distance: isStacked ? Math.max(y(high) - level, level - y(low)) : Math.abs(y(high) - level)})));
        return {time, found: found.sort((a, b) => a.distance - b.distance)};
    };
    /** @type {number | null} */
    let began = null;
    box.onpointerdown = (/** @type {PointerEvent} */ event) => { if (event.button === 0) { began = timeAt(event); box.setPointerCapture(event.pointerId); } };
    box.onpointerup = (/** @type {PointerEvent} */ event) => {
        if (began === null) return;
        const [low, high] = [began, timeAt(event)].sort((a, b) => a - b), {time, found} = pointsAt(event);
        began = null;
        chosen.setAttribute("visibility", "hidden");
        const share = (event.clientY - picture.getBoundingClientRect().top - top) / (height - top - bottom);
        const value = ticks[0] + (1 - Math.max(0, Math.min(1, share))) * (ticks[ticks.length - 1] - ticks[0]);
        if (zoom && x(high) - x(low) > 5) zoom(instantOf(Math.floor(low)), instantOf(Math.ceil(high)));
        else if (found.length || !zoom) pick(found[0]?.series, instantOf(time - step), instantOf(time), value);
    };
    box.onpointerleave = picture.onblur = () => { tip.hidden = true; cross.setAttribute("visibility", "hidden"); };
    /** @type {(element: Element, attributes: Record<string, number>) => void} */
    const reveal = (element, attributes) => { for (const [name, value] of Object.entries({...attributes, visibility: "visible"})) element.setAttribute(name, `${value}`); };
    box.onpointermove = (/** @type {PointerEvent} */ event) => {
        if (zoom && began !== null) reveal(chosen, {x: x(Math.min(began, timeAt(event))), width: Math.abs(x(began) - x(timeAt(event)))});
        showTip(pointsAt(event));
    };
    let cursor = end + step;
    picture.onkeydown = (/** @type {KeyboardEvent} */ event) => {
        const to = {ArrowLeft: cursor - step, ArrowRight: cursor + step, Home: start, End: end, Enter: cursor}[event.key];
        if (to === undefined) return;
        event.preventDefault();
        cursor = Math.max(start + step, Math.min(end, to));
        const points = pointsNear(cursor, 0), [highest] = points.found;
        showTip(points);
        say(tip.innerText);
        if (event.key === "Enter" && highest) pick(highest.series, instantOf(cursor - step), instantOf(cursor), highest.value);
    };
    /** @param {ReturnType<typeof pointsNear>} points */
    const showTip = ({time, found}) => {
        const place = x(hasBars ? time - step / 2 : time), nearest = found[0];
        reveal(cross, {x1: place, x2: place});
        tip.hidden = false;
        tip.replaceChildren(el("strong", {}, spoken(instantOf(time), zone, {seconds: step < 60})),
            ...found.slice(0, 12).sort((a, b) => b.value - a.value).map((point) =>
                el("div", {class: point === nearest && "nearest"}, el("i", {class: point.series.color}), el("span", {}, point.series.name), el("b", {}, format(point.value)))),
            ...marks.filter((mark) => mark.time >= time - step && mark.time < time).map(({title}) => el("div", {}, title)),
            el("div", {class: "hint"}, nearest ? hint : "No data"));
        tip.style.left = place > width * 0.5 ? "auto" : `${place + 14}px`;
        tip.style.right = place > width * 0.5 ? `${width - place + 14}px` : "auto";
    };
    return box;
}
