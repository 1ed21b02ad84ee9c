// Aggregates over exactly the range of a question.
import {series} from "../common/api.js";
import {counting, dropErrors, withParsers} from "./query.js";

/**
 * @typedef {import("./search.js").Question} Question
 * @typedef {{name: string, sources: string[]}} Field where it comes from, as `withField` takes it
 */

/**
 * Evaluates a metric query once.
 * @param {Question} question
 * @param {(range: string) => string} expression
 * @param {AbortSignal} [signal]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<{labels: Record<string, string>, value: number}[]>}
 */
export async function aggregate({from, to}, expression, signal, headers) {
    const {series: found} = await series("query", {query: expression(`${(to - from + 999_999n) / 1_000_000n}ms`), time: to - 1n}, signal, headers);
    return found.map((/** @type {{labels: Record<string, string>, points: number[][]}} */ {labels, points}) => ({labels, value: points[0][1]}));
}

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
export async function distinctCount(question, {name, sources}) {
    const lines = `${withParsers(question.query, sources)}\n${dropErrors}`;
    const [found] = await aggregate(question, (range) => `approx_count_distinct(${name}, ${lines} [${range}]) by ()`);
    return Math.round(found?.value ?? 0);
}
