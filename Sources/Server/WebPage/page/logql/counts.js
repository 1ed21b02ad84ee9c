// Aggregates over exactly the range of a question.
import {aggregate, incidental, send} from "../common/api.js";
import {duration} from "../common/time.js";
import {counting, dropErrors, withoutSort, withParsers} from "./query.js";

/**
 * @typedef {import("./search.js").Question} Question
 * @typedef {{name: string, sources: string[]}} Field where it comes from, as an edit of a search takes it
 */

/**
 * @param {Question} question
 * @param {AbortSignal} [signal]
 */
export const countLines = async (question, signal) => (await aggregate(question, (range) => `sum(${counting(question.query, range)})`, signal))[0]?.value ?? 0;

/**
 * The most frequent values of a field, with their counts.
 * @param {Question} question
 * @param {Field} field
 * @param {number} limit
 * @param {AbortSignal} [signal]
 * @returns {Promise<[string, number][]>}
 */
export async function topValues(question, {name, sources}, limit, signal) {
    const lines = `${withParsers(question.query, sources)}\n| ${name}!=""`;
    const found = await aggregate(question, (range) => `topk(${limit}, sum by (${name}) (${counting(lines, range)}))`, signal);
    return found.sort((a, b) => b.value - a.value).map(({labels, value}) => [labels[name], value]);
}

/**
 * The number of distinct values of a field, within 2 %.
 * @param {Question} question
 * @param {Field} field
 */
async function distinctCount(question, {name, sources}) {
    const lines = `${withParsers(question.query, sources)}\n${dropErrors}`;
    const [found] = await aggregate(question, (range) => `approx_count_distinct(${name}, ${lines} [${range}]) by ()`);
    return Math.round(found?.value ?? 0);
}

/**
 * The top values of a field, and an estimate of the distinct ones unless these are all.
 * @param {Question} question
 * @param {Field} field
 * @param {number} limit
 */
export async function countValues(question, field, limit) {
    const top = await topValues(question, field, limit + 1);
    return {top, estimate: top.length > limit ? Math.max(top.length, await distinctCount(question, field)) : 0};
}

/**
 * Runs a search that ends in `| stats`, and returns all of its rows.
 * @param {{query: string, start: bigint, end: bigint, timezone: string}} form
 * @param {AbortSignal} signal
 * @returns {Promise<import("../stats/result.js").Row[]>}
 */
async function allRows(form, signal) {
    const {rows, groups} = await (await send("sigyn/api/v1/stats", {form, signal, more: incidental})).json();
    return rows.length < groups ? allRows({...form, query: `${form.query.replace(/ \| head \d+$/, "")} | head ${groups}`}, signal) : rows;
}

/**
 * Counts all bars of a query with `distinct` or `in`, whose lines depend on the range that it reads.
 * A metric query reads only whole steps, whereas `stats` cuts the first and the last step to the range.
 * @param {import("../charts/tally.js").Tally} tally
 * @param {AbortSignal} signal
 */
export async function countBars({question, split, step, count, indexOf}, signal) {
    const {query, by, filters = [""]} = split;
    // The steps of `stats` follow the zone's clock, and its weeks start on another day than the bars.
    const seconds = Math.min(step, 86400);
    const range = {start: question.from, end: question.to, timezone: step < 1800 ? "" : question.zone};
    /** @type {import("../charts/tally.js").Sample[][]} */
    const bars = Array.from({length: count}, () => []);
    for (const [position, filter] of filters.entries()) {
        const isSplit = position === 0 && by !== "detected_level";
        // In `stats`, some names and arrays have a meaning of their own, so the field is copied.
        const stages = [filter && `| ${filter}`, isSplit && `| label_format bar_part="{{.${by}}}"`].filter(Boolean);
        const clause = `count() by detected_level, ${isSplit ? "bar_part, " : ""}time(${duration(seconds)})`;
        const rows = await allRows({...range, query: [withoutSort(query), ...stages, `| stats ${clause}`].join("\n")}, signal);
        for (const {by: [level, part], points = []} of rows) {
            for (const [start, value] of points) {
                const middle = BigInt(Math.round((Number(start) + seconds / 2) * 1e6)) * 1000n;
                const index = Math.max(0, Math.min(count - 1, indexOf(middle)));
                bars[index].push({labels: {[by]: part ?? "", detected_level: level}, value: Number(value)});
            }
        }
    }
    return bars;
}
