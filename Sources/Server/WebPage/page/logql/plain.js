// The text of the search box. Only the server reads and edits it.
import { send } from "../common/api.js";

/**
 * @typedef {{kind: "text" | "condition" | "id" | "stages", text: string, words?: string[]}} Term
 *     `words` are those to highlight
 * @typedef {{label: string, without: string, field?: string, values: string[]}} Part
 *     `without` is the search without it; with a `field`, it requires one of the `values`
 * @typedef {{cause: string, message: string, suggestions: string[], start?: string,
 *     end?: string}} Diagnosis
 * @typedef {"none" | "structured" | "any"} Parsers those that a field needs
 * @typedef {{selector: string, stages: string[], words: string[], sortField?: string,
 *     hasDistinct: boolean, hasSubquery: boolean, unsorted: string,
 *     extracting: Record<Parsers, string>, sorted?: Record<Parsers, string>}} LogFacts
 *     `unsorted` is the query in time order, `extracting` the same with parsers, and `sorted` that
 *     in the order of a field
 * @typedef {{lines?: string, range?: string, offset: string, writtenLabels: string[],
 *     unit: string, ranking?: {count: number, isBottom: boolean},
 *     readsSeries: boolean}} MetricFacts `range` and `offset` are nanoseconds
 * @typedef {{text: string, kind: "lines" | "metric" | "stats", plain: boolean, lines: string,
 *     query: string, terms: Term[], parts: Part[], warnings?: string[], limit?: number,
 *     order?: string, columns?: string[], diagnosis?: Diagnosis, log: LogFacts,
 *     metric: MetricFacts, overlaps?: {streams: string, lines: string}[]}} Translation
 *     `lines` is the text before `| stats`, and `query` its LogQL. It has `metric` if that is its
 *     kind, and otherwise `log`
 * @typedef {{field: string, values: string[], exclude?: boolean, sources?: string[]} |
 *     {text: string, exclude?: boolean} | {stages: string, sources?: string[]} | {terms: string} |
 *     {labels: Record<string, string>} | {stats: string}} Edit
 *     `sources` says where LogQL finds the field
 * @typedef {{edits: Edit[], text?: string}} Planned
 * @typedef {(search: Translation) => Planned | Promise<Planned>} Plan
 *     returns edits that depend on the search, which an earlier click may yet change
 * @typedef {(edits: Edit[], changes?: object, text?: string) => unknown} Narrow
 *     runs the shown search, or another text, with edits
 */

/**
 * @param {string} text a plain search or LogQL
 * @param {{from?: bigint, to?: bigint}} [range] only a diagnosis depends on it
 * @param {{isID?: boolean, signal?: AbortSignal, fields?: string, diagnose?: boolean,
 *     edits?: Edit[], overlap?: string, order?: string, more?: Record<string, string>}} [options]
 *     `isID`: the text is a trace or request ID, whatever it looks like; `diagnose`: explains an
 *     empty result; `overlap`: a log query, for which `overlaps` has the queries of the common
 *     lines; `order`: that of a view, such as `by:took`
 * @returns {Promise<Translation>}
 */
export async function translate(text, { from, to } = {}, options = {}) {
    const { isID, signal, fields, diagnose, edits, overlap, order = "", more } = options;
    const [direction, sort] = order.split(":");
    const form = {
        [isID ? "id" : "query"]: text,
        start: from,
        end: to,
        describe: true,
        fields,
        diagnose,
        overlap,
        sort,
        descending: sort && direction === "by",
        edits: edits?.length ? JSON.stringify(edits) : null,
    };
    const response = await send("sigyn/api/v1/translate", { form, signal, more });
    return { text, ...(await response.json()) };
}

/** @type {(text: string, edits: Edit[], signal?: AbortSignal) => Promise<string>} */
export const edited = async (text, edits, signal) =>
    edits.length ? (await translate(text, {}, { edits, signal })).text : text;

/** @type {(sources: string[]) => Parsers} */
export function parsersFor(sources) {
    if (sources.includes("autoparse")) return "any";
    return sources.includes("json") || sources.includes("logfmt") ? "structured" : "none";
}

/** @type {(metric: MetricFacts, labels: Record<string, string>) => Edit[]} for a series' lines */
export function seriesEdits({ writtenLabels }, labels) {
    const own = Object.entries(labels).filter(([name]) => !writtenLabels.includes(name));
    return own.length ? [{ labels: Object.fromEntries(own) }] : [];
}

/**
 * Returns a metric query with durations in the place of variables such as `[$__auto]`.
 * @param {string} query
 * @param {{step: bigint, range: bigint, offset?: bigint}} durations
 * @param {AbortSignal} signal
 * @returns {Promise<string>}
 */
export async function withDurations(query, durations, signal) {
    if (!query.includes("$__")) return query;
    const form = { query, ...durations };
    return (await (await send("sigyn/api/v1/translate", { form, signal })).json()).query;
}

/** @param {Translation} search a row always has its level and line */
export const columnsOf = ({ columns }) =>
    columns?.filter((name) => name !== "__line__" && name !== "detected_level");

/** @param {string} text */
export const phrase = (text) => `"${text.replace(/[\\"]/g, "\\$&")}"`;

const termNames = new Map([
    ["service_name", "service"],
    ["detected_level", "level"],
    ["service", "@service"],
    ["level", "@level"],
]);
/** @param {string} name of a label or field; returns the one that searches and the UI have for it */
export const termName = (name) => termNames.get(name) ?? name;
