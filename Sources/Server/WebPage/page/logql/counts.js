// Aggregates over exactly the range of a question.
import {countRange, incidental, requestCounts} from "../common/api.js";
import {nanoseconds} from "../charts/histogram.js";
import {parsersFor} from "./plain.js";

/**
 * @typedef {import("./search.js").Question} Question
 * @typedef {{name: string, sources: string[]}} Field where it comes from, as an edit of a search takes it
 */

/**
 * @param {Question} question
 * @param {number} stages how many of its stages apply
 */
export const countLines = async (question, stages) => (await countRange(question, {query: question.query, kind: "total", stages}))[0]?.value ?? 0;

/** @type {(question: Question, field: Field) => {query: string, field: string, parsers: string}} */
const byField = ({query}, {name, sources}) => ({query, field: name, parsers: parsersFor(sources)});

/**
 * The most frequent values of a field, with their counts.
 * @param {Question} question
 * @param {Field} field
 * @param {number} limit
 * @param {AbortSignal} [signal]
 * @returns {Promise<[string, number][]>}
 */
export async function topValues(question, field, limit, signal) {
    const found = await countRange(question, {...byField(question, field), kind: "top", limit}, signal);
    return found.sort((a, b) => b.value - a.value).map(({labels, value}) => [labels[field.name], value]);
}

/**
 * The number of distinct values of a field, within 2 %.
 * @param {Question} question
 * @param {Field} field
 */
async function distinctCount(question, field) {
    const [found] = await countRange(question, {...byField(question, field), kind: "distinct"});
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
 * Counts with `stats`, and returns all rows.
 * @param {Parameters<typeof requestCounts>[0]} form
 * @param {AbortSignal} signal
 * @returns {Promise<import("../stats/result.js").Row[]>}
 */
async function allRows(form, signal) {
    const {rows, groups} = await requestCounts(form, signal, incidental);
    return rows.length < groups ? allRows({...form, limit: groups}, signal) : rows;
}

/**
 * Counts all bars of a query with `distinct` or `in`, whose lines depend on the range that it reads.
 * A metric query reads only whole steps, whereas `stats` cuts the first and the last step to the range.
 * @param {import("../charts/tally.js").Tally} tally
 * @param {AbortSignal} signal
 */
export async function countBars({question, counted, split: {by, values = []}, step, count, indexOf}, signal) {
    // The steps of `stats` follow the zone's clock, and its weeks start on another day than the bars.
    const seconds = Math.min(step, 86400);
    const range = {start: question.from, end: question.to, timezone: step < 1800 ? "" : question.zone};
    /** @type {import("../charts/tally.js").Sample[][]} */
    const bars = Array.from({length: count}, () => []);
    for (const others of values.length ? [false, true] : [false]) {
        const rows = await allRows({...counted, ...range, kind: "stats", window: nanoseconds(seconds), others}, signal);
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
