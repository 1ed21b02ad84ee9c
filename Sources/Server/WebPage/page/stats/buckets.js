// The histogram of `stats … by bucket(FIELD)`.
import { legendKey } from "../charts/plot.js";
import { el } from "../common/dom.js";
import { unitInName } from "../charts/named-units.js";
import { sizeSymbols, withUnit } from "../charts/units.js";

/**
 * @typedef {import("./result.js").Stats} Stats
 * @typedef {import("./result.js").Row} Row
 */

const labelWidth = 52;

/** @type {(row: Row) => string[]} the lower and upper bound of its bucket, with their unit */
export function boundsOf({ bucket }) {
    if (!bucket) return [];
    const unit = unitInName(bucket.terms.split(/[<>=]/)[0]);
    return [bucket.from, bucket.to].map((text) => {
        const isBare = Number.isFinite(Number(text));
        // Bounds are exact, so they keep the unit of the field.
        return isBare && unit ? `${text} ${sizeSymbols[unit] ?? unit}` : text;
    });
}

/** @param {Stats} stats */
export function isHistogram({ by, step, sort }) {
    if (step || by.length !== 1) return false;
    const ascends = sort.name === by[0].name && !sort.descending;
    return by[0].bucket && ascends;
}

/**
 * Bars of the first measure, each beside its earlier value if there is one.
 * @param {Stats} stats
 * @param {number} width
 * @param {(row: Row) => void} pick
 */
export function histogram({ measures, rows: all }, width, pick) {
    const rows = all.filter(({ bucket }) => bucket);
    const columns = [...measures.keys()].filter(
        (index) => (measures[index].earlier ?? index) === 0,
    );
    const largest = Math.max(
        0,
        ...rows.flatMap(({ values }) => columns.map((index) => values[index] ?? 0)),
    );
    const labelEvery = Math.ceil((rows.length * labelWidth) / width);
    /** @param {number} index */
    const color = (index) => (index ? "c9" : "c0");
    const bars = rows.map((row, place) => {
        const fills = columns.map((index) => {
            const fill = el("i", { class: color(index) });
            const value = row.values[index] ?? 0;
            fill.style.height = value > 0 ? `max(2px, ${(value / largest) * 100}%)` : "0";
            return fill;
        });
        const values = columns.map(
            (index) =>
                `${measures[index].name} ${withUnit(row.values[index], measures[index].unit)}`,
        );
        const title = `${boundsOf(row).join(" to ")}: ${values.join(", ")}`;
        const followsGap = place > 0 && rows[place - 1].bucket?.to !== row.bucket?.from;
        return [
            followsGap && el("span", { title: "No values" }, "…"),
            el(
                "button",
                { type: "button", title, "aria-label": title, onclick: () => pick(row) },
                fills,
                place % labelEvery === 0 && el("small", {}, boundsOf(row)[0]),
            ),
        ];
    });
    const keys = columns.map((index) => legendKey(color(index), measures[index].name));
    return el(
        "figure",
        { class: "stats-chart" },
        el("div", { class: "buckets" }, bars),
        keys.length > 1 && el("div", { class: "legend" }, keys),
    );
}
