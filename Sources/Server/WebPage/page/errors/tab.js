// Narrows a search, or its loaded lines, to the errors.
import { notice } from "../common/dom.js";
import { shownRange } from "../common/state.js";
import { sortedBy } from "../lines/export.js";
import { singlePage } from "../lines/pager.js";
import { parse, wholeRangeStages } from "../logql/query.js";
import { cursorOf, stream } from "../logql/search.js";

/**
 * @typedef {import("../logql/plain.js").Translation} Search
 * @typedef {import("../logql/search.js").Entry & {isError?: boolean}} Entry
 */

/**
 * The errors among the lines of a search. As on the server, they are chosen
 * before any stage that could change a line or its level.
 * @param {Search} search
 * @returns {{text: string, query: string}}
 */
export function errorsOf({ text, plain, query, terms }) {
    const term = "is:error";
    const hasTerm = terms.some((other) => other.text === term);
    if (hasTerm || !parse(query).isLog) return { text, query };
    /** @type {{selector: any, stages: {op: string, end: number}[]}} */
    const { selector, stages } = parse(query);
    const first = stages.findIndex(({ op }) => !/^[|!][=~>]$/.test(op));
    const { end } = (first < 0 ? stages.at(-1) : stages[first - 1]) ?? selector;
    const readsGroup = /error_(fingerprint|title|variant)/.test(query);
    const stage = query.includes("error_variant") ? "fingerprint variant" : "fingerprint";
    const added = readsGroup ? ` | errors | ${stage}` : " | errors";
    const rest = query.slice(end);
    if (`${rest} |`.startsWith(`${added} |`)) return { text, query };
    const narrowed = query.slice(0, end) + added + rest;
    // After a term, an ID would be a word, and the "not" of "not found" an operator.
    const mustLead = terms[0]?.kind === "id" || /^((and|or|not)\b|&&|\|\||!)/i.test(text);
    const takesTerm = plain && !mustLead && !readsGroup;
    return { text: takesTerm ? `${term} ${text}`.trim() : narrowed, query: narrowed };
}

/**
 * Sets `isError` of loaded lines.
 * @param {Entry[]} entries
 * @param {{query: string, order: string}} source
 */
async function markErrors(entries, { query, order }) {
    const errors = sortedBy(errorsOf({ text: query, plain: false, query, terms: [] }).query, order);
    const { sort, subquery } = wholeRangeStages(errors);
    const times = BigInt64Array.from(entries, ({ time }) => BigInt(time)).sort();
    const range = subquery ? shownRange() : { from: times[0], to: times[times.length - 1] + 1n };
    const limit = sort ? singlePage : undefined;
    const request = { query: errors, ...range, forward: order === "oldest", limit };
    const found = new Set();
    await stream(request, undefined, (batch) => {
        for (const entry of batch) found.add(cursorOf(entry));
    });
    for (const entry of entries) entry.isError = found.has(cursorOf(entry));
}

/**
 * Selects the next error of the list. The server says which lines are errors, once for each line.
 * @type {(results: import("../lines/results.js").Results, step: number) => Promise<void>}
 */
export async function nextError(results, step) {
    /** @type {Entry[]} */
    const entries = results.list.entries;
    const untested = entries.filter(({ isError }) => isError === undefined);
    try {
        if (untested.length) await markErrors(untested, results.source);
    } catch (error) {
        return notice(/** @type {Error} */ (error).message);
    }
    if (entries !== results.list.entries) return;
    results.next("error", (/** @type {Entry} */ entry) => entry.isError, step);
}
