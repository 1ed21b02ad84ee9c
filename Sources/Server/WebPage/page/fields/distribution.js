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
 * @param {(plan: import("../logql/plain.js").Plan) => void} narrow
 */
export async function distribution(search, name, range, narrow) {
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
    // The search of a row lacks what an earlier click has added meanwhile.
    const pick = (/** @type {import("../stats/result.js").Row} */ row) =>
        narrow(({ text }) =>
            text === search
                ? { edits: [], text: row.search }
                : { edits: [{ terms: row.bucket?.terms ?? "" }] },
        );
    return el(
        "div",
        { class: "distribution" },
        el("dl", {}, figures),
        histogram(buckets, width, pick),
        el("p", {}, [`${plural(count, "value")} in the whole range`, ...warnings].join("; ")),
    );
}
