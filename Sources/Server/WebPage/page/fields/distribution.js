// What an open numeric field shows: its percentiles and histogram in the whole range.
import { histogram } from "../stats/buckets.js";
import { edited } from "../logql/plain.js";
import { el } from "../common/dom.js";
import { loadStats } from "../stats/result.js";
import { plural } from "../common/text.js";
import { withUnit } from "../charts/units.js";

const functions = ["min", "median", "p95", "max"];
const width = 220;

/**
 * @param {string} search
 * @param {string} name
 * @param {{from: bigint, to: bigint}} range
 * @param {(search: string) => void} show
 */
export async function distribution(search, name, range, show) {
    const clauses = [
        `count() by bucket(${name})`,
        functions.map((each) => `${each}(${name})`).join(", "),
    ];
    const [buckets, { rows, measures, warnings }] = await Promise.all(
        clauses.map(async (stats) => loadStats(await edited(search, [{ stats }]), range)),
    );
    const count = buckets.rows
        .filter((row) => row.bucket)
        .reduce((sum, row) => sum + Number(row.values[0]), 0);
    const figures = functions.map((title, index) => {
        const value = withUnit(rows[0]?.values[index], measures[index].unit);
        return el("div", {}, el("dt", {}, title), el("dd", {}, value));
    });
    return el(
        "div",
        { class: "distribution" },
        el("dl", {}, figures),
        histogram(buckets, width, (row) => show(row.search)),
        el("p", {}, [`${plural(count, "value")} in the whole range`, ...warnings].join("; ")),
    );
}
