// The chart view that metric queries and `stats` share: its tools, and a plot with its series.
import { byId, dropDown, el, tableHead } from "../common/dom.js";
import { plot } from "./plot.js";
import { moved } from "../common/state.js";
import { number, quoted, short } from "../common/text.js";
import { duration } from "../common/time.js";
import { formats, withUnit } from "./units.js";

/**
 * @typedef {import("./plot.js").Series & {overall?: number | null}} Row
 *     `overall` is its value over the whole range
 * @typedef {{go: (changes: object) => void, show: (query: string, changes?: object) => void,
 *     link: () => void}} Hooks
 */

export const drawnMax = 20;
/** Marks a button that acts on every series. */
export const allSeries = { "data-all-series": "true" };
const rowsMax = 500;
const padding = 28;
const steps = ["", "1s", "10s", "1m", "5m", "15m", "1h", "6h", "1d"];

/** @type {(text: string, onclick: (event: Event) => unknown, more?: object) => HTMLElement} */
export const button = (text, onclick, more) =>
    el("button", { type: "button", class: "small quiet", onclick, ...more }, text);

/** @type {ResizeObserver | undefined} */
let observer;

/** @param {(width: number) => (Node | string)[]} content is called again for each new width */
export function showChart(content) {
    const box = byId("chart");
    let drawnWidth = 0;
    const draw = () => {
        if (box.hidden || box.clientWidth === drawnWidth) return;
        drawnWidth = box.clientWidth;
        box.replaceChildren(...content(Math.max(200, drawnWidth - padding)));
    };
    draw();
    observer?.disconnect();
    observer = new ResizeObserver(draw);
    observer.observe(box);
}

/** @type {(chosen: string, seconds: number, choose: (step: string) => void) => HTMLElement} */
export function stepMenu(chosen, seconds, choose) {
    const auto = chosen ? "auto" : `auto (${duration(seconds)})`;
    const choices = [...new Set([...steps, chosen])].map((value) => [value, value || auto]);
    const menu = dropDown(choices, chosen, { onchange: () => choose(menu.value) });
    return el("label", {}, "Step", menu);
}

/**
 * @param {Hooks} hooks
 * @param {{step: HTMLElement | null, lines: (() => void) | null, csv: () => void}} tools
 */
export const chartTools = ({ go, link }, { step, lines, csv }) =>
    el(
        "div",
        { class: "chart-tools" },
        step,
        button("Zoom out", () => go(moved("wider"))),
        lines && button("Show lines", lines, allSeries),
        button("Export CSV", csv, allSeries),
        button("Copy link", link),
    );

/** @param {Row} row */
function statistics({ points, overall }) {
    const values = [...points.values()];
    return {
        ...(overall !== undefined && { overall }),
        last: values.at(-1),
        mean: values.reduce((sum, value) => sum + value, 0) / values.length,
        min: Math.min(...values),
        max: Math.max(...values),
    };
}

/**
 * A plot of the first series, and a table in which a click isolates one.
 * @param {Row[]} rows
 * @param {string} unit
 * @param {Omit<import("./plot.js").Options, "format">} options
 */
export function figure(rows, unit, options) {
    /** @param {Row[]} drawn */
    const draw = (drawn) =>
        plot(drawn.slice(0, drawnMax), { ...options, format: formats[unit] ?? short });
    const picture = el("div", {}, draw(rows));
    if (!rows.length) return [picture];
    /** @type {(row: Row) => HTMLElement} */
    const tableRow = (row) => {
        const onclick = () => {
            const pressed = body.querySelector("[aria-pressed=true]");
            pressed?.setAttribute("aria-pressed", false);
            toggle.setAttribute("aria-pressed", pressed !== toggle);
            picture.replaceChildren(draw(pressed === toggle ? rows : [row]));
        };
        const toggle = el(
            "button",
            { type: "button", "aria-pressed": false, title: "Show only this series", onclick },
            el("i", { class: row.color }),
            quoted("span", {}, row.name),
        );
        const cells = Object.values(statistics(row)).map((value) =>
            el("td", {}, withUnit(value, unit)),
        );
        return el("tr", {}, el("th", { scope: "row" }, toggle), cells);
    };
    const body = el("tbody", {}, rows.slice(0, rowsMax).map(tableRow));
    const listed = rows.length > rowsMax ? `, and ${rowsMax} are listed` : "";
    const caption = el(
        "caption",
        {},
        `The ${drawnMax} largest of ${number(rows.length)} series are drawn${listed}.`,
    );
    const head = tableHead(["series", ...Object.keys(statistics(rows[0]))]);
    return [picture, el("table", {}, head, body, rows.length > drawnMax && caption)];
}
