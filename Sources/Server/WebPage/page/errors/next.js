// Finds the next error among the loaded lines.
import { notice } from "../common/dom.js";
import { shownRange } from "../common/state.js";
import { singlePage } from "../lines/pager.js";
import { translate } from "../logql/plain.js";
import { cursorOf, stream } from "../logql/search.js";

/** @typedef {import("../logql/search.js").Entry & {isError?: boolean}} Entry */

/**
 * Sets `isError` of loaded lines.
 * @param {Entry[]} entries
 * @param {{query: string, order: string}} source
 */
async function markErrors(entries, { query, order }) {
    const search = await translate(query, {}, { edits: [{ terms: "is:error" }], order });
    const { sorted, sortField, hasSubquery } = search.log;
    const errors = sorted?.any ?? search.query;
    const times = BigInt64Array.from(entries, ({ time }) => BigInt(time)).sort();
    const loaded = { from: times[0], to: times[times.length - 1] + 1n };
    const range = hasSubquery ? shownRange() : loaded;
    const limit = sortField || sorted ? singlePage : undefined;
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
