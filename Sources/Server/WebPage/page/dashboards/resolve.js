// What a panel runs: its search with the dashboard's filter.
import { formats } from "../charts/units.js";
import { searchSetting } from "../common/links.js";
import { translate } from "../logql/plain.js";
import { loadStats } from "../stats/result.js";

/**
 * @typedef {import("./stored.js").Panel} Panel
 * @typedef {{from: bigint, to: bigint, signal?: AbortSignal}} Range
 * @typedef {{query: string, search: import("../logql/plain.js").Translation,
 *     stats?: import("../stats/result.js").Stats}} Resolved `query` is LogQL
 */

/** @param {Panel} panel any client can store a panel, so its order is checked like a link's */
export const orderOf = ({ order }) => searchSetting("order", order);

/** @param {Panel} panel returns the unit that it asks for, if that is a known one */
export const unitOf = ({ unit = "" }) => (Object.hasOwn(formats, unit) ? unit : "");

/** @type {(panel: Panel, filter: string, range: Range) => Promise<Resolved>} */
export async function resolve(panel, filter, range) {
    const { signal } = range;
    const edits = filter ? [{ terms: filter }] : [];
    const search = await translate(panel.query, range, { signal, edits, order: orderOf(panel) });
    if (search.kind !== "stats") return { search, query: search.log?.sorted?.any ?? search.query };
    const stats = await loadStats(search.text, range, signal);
    for (const measure of stats.measures) measure.unit ||= unitOf(panel);
    return { search, query: stats.logql, stats };
}
