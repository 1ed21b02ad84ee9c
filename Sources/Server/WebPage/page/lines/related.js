// Finds the lines of requests in all services. A request may have several IDs, of which each
// service logs some, so the IDs of the found lines are followed too:
//
//     nginx    request_id=R
//     api      request_id=R trace_id=T
//     worker   trace_id=T
import { incidental, postJSON } from "../common/api.js";
import { linkTo } from "../common/state.js";
import { number } from "../common/text.js";
import { summarise } from "../fields/fields.js";
import { parsersFor, phrase } from "../logql/plain.js";
import { escapeRegex, everything, fieldName, quote } from "../logql/query.js";
import { cursorOf, read } from "../logql/search.js";
import { traceKey, valueOf as fieldValue } from "./line.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {import("../logql/search.js").Described} Question
 * @typedef {import("../logql/counts.js").Field} Field
 * @typedef {{name: string, value: string, kind?: string}} ID
 * @typedef {{from: bigint, to: bigint, labels: string[], signal?: AbortSignal}} Streams
 *     `labels` are the names of their labels
 * @typedef {{text: string, note?: string}} Found a search, and what it cannot find
 */

const reach = 900_000_000_000n;
const roundsMax = 5;
const oneRequest = { idsMax: 32, linesMax: 500 };
const manyRequests = { idsMax: 2000, linesMax: 5000 };
/** What a service logs when it has no ID. */
const placeholder = "[-0]*|null|nil|[Nn]one|undefined|unknown|N/A|n/a";
const sampledIDs = 100;
const sampledLines = 500;
/** Below the server's limits for a plain search and for LogQL. */
const searchLengthMax = 8000;
const queryLengthMax = 80_000;

/** @param {ID} id others, such as `req-17`, may be counters that each process starts again */
const isUnique = ({ value }) =>
    value.length >= 12 || /^(?=.*\d)(?=.*[a-z])[\da-z]{8,}$/i.test(value);

/** @param {ID} id whether its form rules out that it is the beginning of another ID */
const isWhole = ({ value }) =>
    /[\da-f]{12}|\w{20}/i.test(value) && value.length >= 16 && !/[\W_]\w{1,3}$/.test(value);

/** @param {ID} id a short word or a number occurs in other text by chance */
const needsField = (id) => !isUnique(id) && /^(\d+|\D+)$/.test(id.value);

/** @type {(ids: ID[]) => ID[]} keeps the first of each value */
function distinct(ids) {
    const seen = new Set();
    return ids.filter(({ value }) => !seen.has(value) && seen.add(value));
}

/** @type {(entries: Entry[]) => ID[]} the server omits placeholders, users and sessions */
const idsOf = (entries) => distinct(entries.flatMap(({ reading }) => reading?.ids ?? []));

/** @param {ID[]} ids */
const anyValue = (ids) => ids.map(({ value }) => escapeRegex(value)).join("|");

/** @param {ID} id */
function wordPattern(id) {
    const edge = (/** @type {RegExp} */ end) => (!isWhole(id) && end.test(id.value) ? "\\b" : "");
    return edge(/^\w/) + escapeRegex(id.value) + edge(/\w$/);
}

/** @type {(range: {from: bigint, to: bigint}, signal?: AbortSignal) => Promise<Streams>} */
async function streamsIn({ from, to }, signal) {
    const { data } = await postJSON("labels", { start: from, end: to }, signal, incidental);
    return { from, to, labels: data ?? [], signal };
}

/** @type {(ids: ID[], streams: Streams) => string} the LogQL for the lines with any of the IDs */
function queryOf(ids, { labels }) {
    const words = ids.filter((id) => !needsField(id));
    const short = ids.filter(needsField);
    /** @type {(name: string, some: ID[]) => string} */
    const test = (name, some) => `field(${quote(name)})=~${quote(anyValue(some))}`;
    const tests = new Set([
        ...(words.length ? [quote(`(?i)${words.map(wordPattern).join("|")}`)] : []),
        // A pattern does not see stream labels.
        ...labels.filter((name) => traceKey.test(name)).map((name) => test(name, ids)),
        ...[...new Set(short.map(({ name }) => fieldName([name])))].map((name) =>
            test(name, short),
        ),
    ]);
    const parser = short.length ? " | autoparse" : "";
    return `${everything(labels)}${parser} | search ${[...tests].join(" or ")}`;
}

/** @type {(ids: ID[], streams: Streams) => string} the same, as a plain search if there is one */
function searchOf(ids, streams) {
    const words = ids.map(({ value }) => phrase(value)).join(" OR ");
    const isPlain = ids.every(isWhole) && !streams.labels.some((name) => traceKey.test(name));
    return isPlain && words.length <= searchLengthMax ? words : queryOf(ids, streams);
}

/** @type {(ids: ID[], streams: Streams, idsMax?: number) => boolean} */
const fits = (ids, streams, idsMax = manyRequests.idsMax) =>
    ids.length <= idsMax && queryOf(ids, streams).length <= queryLengthMax;

/** @type {(ids: ID[], entries: Entry[]) => ID[]} only unique IDs lead to others, or are added */
function withFurtherIDs(ids, entries) {
    const unique = ids.filter(isUnique);
    if (!unique.length) return ids;
    const pattern = new RegExp(anyValue(unique), "i");
    const isCertain = (/** @type {Entry} */ { text, labels, metadata }) =>
        unique.length === ids.length || pattern.test(JSON.stringify([text, labels, metadata]));
    return distinct([...ids, ...idsOf(entries.filter(isCertain)).filter(isUnique)]);
}

/**
 * Reads the lines of the IDs until they have no further ones. `isPartial` reports a limit.
 * @type {(ids: ID[], streams: Streams, limits: typeof oneRequest, round?: number) =>
 *     Promise<{ids: ID[], entries: Entry[], isPartial: boolean}>}
 */
async function follow(ids, streams, limits, round = 1) {
    const { from, to, signal } = streams;
    const request = { query: queryOf(ids, streams), from, to, forward: true };
    const entries = await read({ ...request, limit: limits.linesMax }, signal);
    const all = withFurtherIDs(ids, entries);
    if (all.length === ids.length)
        return { ids, entries, isPartial: entries.length === limits.linesMax };
    if (round === roundsMax || !fits(all, streams, limits.idsMax))
        return { ids, entries, isPartial: true };
    const further = await follow(all, streams, limits, round + 1);
    // A trace may span many requests. Another ID that does so is that of a process or a connection.
    const isShared = limits === oneRequest && idsOf(further.entries).length > limits.idsMax;
    const traces = distinct([...ids, ...all.filter(({ kind }) => kind === "trace")]);
    if (!isShared || traces.length === all.length) return further;
    return { ...(await follow(traces, streams, limits, roundsMax)), isPartial: true };
}

/**
 * The lines of one line's request, oldest first, and the address of their search.
 * @type {(entry: Entry, signal?: AbortSignal) =>
 *     Promise<{ids: string[], entries: Entry[], isPartial: boolean, href: string}>}
 */
export async function requestLines(entry, signal) {
    const own = idsOf([entry]);
    if (!own.length) return { ids: [], entries: [], isPartial: false, href: "" };
    const time = BigInt(entry.time);
    const range = { from: time - reach, to: time + reach };
    const streams = await streamsIn(range, signal);
    const { ids, entries, isPartial } = await follow(own, streams, oneRequest);
    if (!entries.some((other) => cursorOf(other) === cursorOf(entry))) entries.push(entry);
    const search = { text: searchOf(ids, streams), order: "oldest", split: "service_name" };
    const href = linkTo("search", { ...search, ...range });
    return { ids: ids.map(({ value }) => value), entries, isPartial, href };
}

/** @type {(question: Question, field: Field, signal?: AbortSignal) => Promise<Entry[]>} */
function lineForEachValue(question, { name, sources }, signal) {
    const lines = question.log.extracting[parsersFor(sources)];
    const query = `${lines} | ${name}!="" | distinct ${name}`;
    return read({ ...question, query, limit: manyRequests.idsMax + 1 }, signal);
}

/**
 * A subquery takes any number of IDs, but needs the names that the services have for them.
 * @type {(question: Question, field: Field, sample: ID[], streams: Streams) => Promise<Found>}
 */
async function bySubquery(question, { name, sources }, sample, { labels, signal }) {
    const selector = everything(labels);
    const query = `${selector} | search ${quote(`(?i)${anyValue(sample)}`)}`;
    const sampled = await read({ ...question, query, limit: sampledLines }, signal);
    const others = summarise(sampled).filter((field) => {
        const candidates = traceKey.test(field.name) ? sample : sample.filter(isUnique);
        return candidates.some(({ value }) => field.values.has(value));
    });
    const names = [...new Set([name, ...others.map((field) => field.name)])];
    const merged =
        names.length > 1 ? ` | label_format ${name}="{{ or .${names.join(" .")} }}"` : "";
    const lines = question.log.extracting[parsersFor(sources)];
    const inner = traceKey.test(name) ? `${lines} | ${name}!~${quote(placeholder)}` : lines;
    return {
        text: `${selector} | autoparse${merged}\n| ${name} in (${inner})`,
        note:
            `Matched by the field ${names.join(" or ")} only. ` +
            `To find an ID in other text, open one of its lines and choose "Follow trace".`,
    };
}

/**
 * The search for all lines that have a value of the field in common with a line of the question.
 * @type {(question: Question, field: Field, signal?: AbortSignal) => Promise<Found>}
 */
export async function sameValues(question, field, signal) {
    const { name } = field;
    const streams = await streamsIn(question, signal);
    const entries = await lineForEachValue(question, field, signal);
    const isPlaceholder = new RegExp(`^(${placeholder})$`);
    const ids = entries
        .map((entry) => ({ name, value: fieldValue(entry, name) }))
        .filter(({ value }) => !traceKey.test(name) || !isPlaceholder.test(value));
    const isComplete = ids.length > 0 && entries.length <= manyRequests.idsMax;
    if (isComplete && ids.every(isUnique) && fits(ids, streams))
        return { text: searchOf(ids, streams) };
    return bySubquery(question, field, ids.slice(0, sampledIDs), streams);
}

/**
 * The search for all lines of the requests that have a line in the question.
 * @param {Question} question
 * @param {Field[]} fields those with IDs, the most frequent first
 * @param {AbortSignal} [signal]
 * @returns {Promise<Found | null>} null if the lines have no IDs
 */
export async function sameRequests(question, fields, signal) {
    const { linesMax } = manyRequests;
    const streams = await streamsIn(question, signal);
    const query = question.log.unsorted;
    const entries = await read({ ...question, query, limit: linesMax }, signal);
    const isCut = entries.length === linesMax;
    for (const field of isCut ? fields : [])
        entries.push(...(await lineForEachValue(question, field, signal)));
    const all = idsOf(entries);
    if (fields.length && !(all.some(isUnique) && fits(all, streams)))
        return sameValues(question, fields[0], signal);
    if (!all.length) return null;
    let own = all;
    while (!fits(own, streams)) own = own.slice(0, own.length / 2);
    const { ids, isPartial } = await follow(own, streams, manyRequests);
    const note = `Matched by ${number(ids.length)} IDs. These requests may have more: narrow the search to follow all of them.`;
    return { text: searchOf(ids, streams), note: isPartial || isCut || own !== all ? note : "" };
}
