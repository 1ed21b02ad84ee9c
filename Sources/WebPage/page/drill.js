// Queries that one click derives from the current one: a trace, percentiles, the largest values.
import {postJSON} from "./api.js";
import {aggregate, countLines} from "./counts.js";
import {everything, withParsers} from "./query.js";
import {traceQuery} from "./translate.js";

/**
 * @typedef {import("./search.js").Question} Question
 * @typedef {import("./counts.js").Field & {unit: "number" | "duration"}} NumericField
 */

const traceReach = 900_000_000_000n, largestCount = 100;

/**
 * @param {import("./search.js").Entry} entry
 * @param {string} name
 * @param {string} id
 */
export async function trace(entry, name, id) {
    const range = {from: BigInt(entry.time) - traceReach, to: BigInt(entry.time) + traceReach};
    const labels = (await postJSON("labels", {start: range.from, end: range.to})).data ?? [];
    return {query: await traceQuery(id, range, everything(labels), [name]), ...range};
}

/** @type {(query: string, field: NumericField) => string} */
const parsed = (query, {sources}) => {
    const text = withParsers(query, sources);
    return text === query && !/\|\s*(json|logfmt)/.test(query) ? text : `${text}${/#/.test(text) ? "\n" : " "}| drop __error__, __error_details__`;
};

/** @type {(query: string, field: NumericField, quantile: number, range: string) => string} */
const quantileOf = (query, field, quantile, range) =>
    `quantile_over_time(${quantile}, ${parsed(query, field)}${/#/.test(query) ? "\n" : " "}| unwrap ${field.unit === "duration" ? `duration(${field.name})` : field.name} | __error__="" [${range}]) by ()`;

/** @type {(query: string, field: NumericField) => string} */
export const percentiles = (query, field) =>
    [50, 99].map((percent) => `label_replace(${quantileOf(query, field, percent / 100, "$__auto")}, "${field.name}", "p${percent}", "", "")`).join("\nor ");

/**
 * The query for about the hundred lines with the largest values.
 * @param {Question} question
 * @param {NumericField} field
 */
export async function largest(question, field) {
    const lines = `${parsed(question.query, field)}${/#/.test(question.query) ? "\n" : " "}| ${field.name}`;
    const count = await countLines({...question, query: `${lines}!=""`});
    /** @param {number} quantile */
    const valueAt = async (quantile) => (await aggregate(question, (range) => quantileOf(question.query, field, quantile, range)))[0]?.value ?? 0;
    const [threshold, maximum] = await Promise.all([valueAt(Number(Math.max(0, 1 - largestCount / (count || 1)).toFixed(12))), valueAt(1)]);
    // Many lines may equal the threshold.
    const op = count > largestCount && maximum > threshold ? ">" : ">=";
    return `${lines} ${op} ${Math.floor(threshold * 1e6 + 1e-3) / 1e6}${field.unit === "duration" ? "s" : ""} | __error__=""`;
}
