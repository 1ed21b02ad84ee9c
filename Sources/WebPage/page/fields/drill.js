// Queries that one click derives from the current one: percentiles, and the largest values.
import {aggregate, countLines} from "../logql/counts.js";
import {sortedMax} from "../lines/pager.js";
import {withParsers} from "../logql/query.js";

/**
 * @typedef {import("../logql/search.js").Question} Question
 * @typedef {import("../logql/counts.js").Field & {unit: "number" | "duration"}} NumericField
 */

const largestCount = 100;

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
    [50, 99].map((percent) => `label_replace(${quantileOf(query, field, percent / 100, "$__auto")}, "${field.name}", "p${percent}${field.unit === "duration" ? " in seconds" : ""}", "", "")`).join("\nor ");

/**
 * The query for about the hundred lines with the largest values.
 * @param {Question} question
 * @param {NumericField} field
 */
export async function largest(question, field) {
    const lines = `${parsed(question.query, field)}${/#/.test(question.query) ? "\n" : " "}| ${field.name}`;
    const count = await countLines({...question, query: `${lines}!=""`});
    const quantile = Number(Math.max(0, 1 - largestCount / (count || 1)).toFixed(12));
    const threshold = (await aggregate(question, (range) => quantileOf(question.query, field, quantile, range)))[0]?.value ?? 0;
    /** @param {string} op */
    const beyond = (op) => `${lines} ${op} ${Math.floor(threshold * 1e6 + 1e-3) / 1e6}${field.unit === "duration" ? "s" : ""} | __error__=""`;
    // More lines may equal the threshold than can be sorted.
    const isCrowded = await countLines({...question, query: beyond(">=")}) > sortedMax && await countLines({...question, query: beyond(">")}) > 0;
    return beyond(isCrowded ? ">" : ">=");
}
