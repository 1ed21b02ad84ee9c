// The patterns of the shown query, at full width. Each can be included or excluded.
import {send} from "../common/api.js";
import {byId, el, svg} from "../common/dom.js";
import {quote} from "../logql/query.js";
import {appendPattern} from "./placeholders.js";
import {levelClass, number, percent, plural} from "../common/text.js";

/** @typedef {{pattern: string, level: string, total: number, bars: number[], exclusions: string[], ambiguous: boolean,
 *     stages: string[]}} Row */

const barCount = 40, pageRows = 100;

/** @param {number[]} bars */
export function sparkline(bars) {
    const top = Math.max(...bars, 1);
    const d = bars.map((count, index) => (count ? `M${index * 3} 18h2v${-Math.max(1, (count / top) * 18).toFixed(1)}h-2z` : "")).join("");
    return svg("svg", {viewBox: `0 0 ${bars.length * 3} 18`, preserveAspectRatio: "none", "aria-hidden": "true"}, svg("path", {d}));
}

/**
 * @param {import("../logql/search.js").Question} question
 * @param {import("../logql/plain.js").Narrow} narrow
 * @param {AbortSignal} signal
 */
export async function showPatterns({query, from, to}, narrow, signal) {
    const step = Math.max(1, Math.ceil(Number(to - from) / 1e9 / barCount)), first = Math.floor(Number(from) / 1e9 / step);
    const form = {query, start: from, end: to, step, headlines: true};
    const {data, total, sampledLines} = await (await send("sigyn/api/v1/patterns", {form, signal})).json();
    /** @type {Map<string, Row>} a pattern is one row, with the level that most of its lines have */
    const merged = new Map();
    let lines = 0;
    for (const {pattern, level, samples, exclusions = [], ambiguous = false, stages} of data) {
        const row = merged.get(pattern)
            ?? {pattern, level: levelClass(level), total: 0, bars: Array(barCount + 1).fill(0), exclusions, ambiguous, stages};
        merged.set(pattern, row);
        for (const [time, count] of samples) {
            row.bars[Math.max(0, Math.min(barCount, Math.floor(time / step) - first))] += count;
            row.total += count;
            lines += count;
        }
    }
    const rows = [...merged.values()].sort((a, b) => b.total - a.total);

    /** @param {Row} row */
    function tableRow({pattern, level, total, bars, exclusions, ambiguous, stages}) {
        const hide = () => narrow([{stages: `| headline not ${quote(pattern)}`}]);
        // A filter cannot spare the more specific patterns that this one matches.
        const isBroad = ambiguous || exclusions.length > 0;
        const exclude = {type: "button", class: "small quiet", title: isBroad ? "Also hides the more specific patterns that this one matches" : null};
        const text = el("code", {});
        appendPattern(text, pattern);
        return el("tr", {class: level},
            el("td", {class: "count"}, number(total)), el("td", {class: "share"}, percent(total / lines)), el("td", {class: "trend"}, sparkline(bars)),
            el("td", {class: "level"}, level === "unknown" ? "–" : level),
            el("th", {scope: "row"}, el("button", {type: "button", title: ambiguous ? "Show these and similar lines" : "Show these lines", onclick: () => narrow([{stages: stages.join(" ")}], {tab: "lines"})}, text)),
            el("td", {}, el("button", {...exclude, onclick: hide}, isBroad ? "Exclude similar" : "Exclude")));
    }

    const body = el("tbody", {}), more = el("button", {type: "button", class: "small", onclick: () => extend()}, "Show more");
    const extend = () => {
        body.append(...rows.slice(body.childElementCount, body.childElementCount + pageRows).map(tableRow));
        more.hidden = body.childElementCount === rows.length;
    };
    extend();
    const heads = [["lines", "count"], ["share", "share"], ["over time", "trend"], ["level", "level"], ["pattern", ""], ["filter", "away"]];
    const limit = total > data.length ? `The ${number(data.length)} most frequent of ${number(total)} patterns` : plural(rows.length, "pattern");
    byId("patterns").replaceChildren(
        el("table", {}, el("thead", {}, el("tr", {}, heads.map(([title, name]) => el("th", {scope: "col", class: name === "away" ? "" : name}, el("span", {class: name === "away" && name}, title))))), body),
        el("p", {}, `${limit}${sampledLines ? `; counts are estimated from a sample of ${plural(sampledLines, "line")}` : ""}. `, more));
}
