// When alerts have fired, as the ruler has stored it in the streams with the label __alert__.
import {alertLink, get, ownLabels, styles} from "./api.js";
import {labelText} from "./words.js";
import {quote} from "../logql/query.js";
import {incidental, postJSON} from "../common/api.js";
import {byId, el} from "../common/dom.js";
import {withUnit} from "../charts/units.js";
import {instant, lasting, nowNanoseconds, second, spoken} from "../common/time.js";

/**
 * @typedef {{labels: import("./api.js").Labels, start: bigint | string, end: bigint | string | null, name?: string, namespace?: string,
 *     group?: string, max?: number | null, unit?: string, isEndUnknown?: boolean, activeAt?: bigint,
 *     summary?: string, incident?: string, definition?: string, problem?: {start: bigint, end: bigint}}} Episode without an end, it was still firing
 */

const changesMax = 2000, marksNamed = 5;
/** An alert that fires throughout a range has no change of state in it, so the days before are read too. */
const lookback = 7n * 86_400n * second;

/** @type {(a: Episode, b: Episode) => number} */
const byStart = (a, b) => Number(BigInt(a.start) - BigInt(b.start));

/** @param {string} line any client can push to these streams */
function parseChange(line) {
    try { return JSON.parse(line) ?? {}; } catch { return {}; }
}

/**
 * The episodes that overlap the range, the oldest first.
 * @type {(from: bigint, to: bigint, signal: AbortSignal, name?: string) => Promise<{episodes: Episode[], isTruncated: boolean}>}
 */
export async function loadHistory(from, to, signal, name) {
    const form = {query: name ? `{__alert__=${quote(name)}}` : '{__alert__=~".+"}', start: from - lookback, end: to, limit: changesMax};
    /** @type {{data: {result: {stream: import("./api.js").Labels, values: [string, string][]}[]}}} */
    const {data} = await postJSON("query_range", form, signal, {...incidental, "X-Loki-Response-Encoding-Flags": "categorize-labels"});
    const changes = data.result.flatMap(({stream, values}) => values.map(([time, line]) => ({...parseChange(line), labels: stream, time: BigInt(time)})));
    changes.sort((a, b) => Number(a.time - b.time));
    /** @type {Episode[]} */
    const episodes = [];
    /** @type {Map<string, Episode>} */
    const open = new Map();
    // A crash or a failover can store a resolution twice.
    const resolutions = new Set();
    for (const {state, labels, time, namespace, group, summary, incident, rule: definition, active_at: activeAt, onset, cleared_at: clearedAt} of changes) {
        const key = JSON.stringify([labels, namespace, group]), known = open.get(key);
        const began = Date.parse(activeAt) ? instant(activeAt) : time;
        const episode = {labels, name: labels.__alert__, namespace, group, summary, incident, definition, activeAt: began, start: time, end: null};
        const isEnd = state === "resolved" || state === "expired";
        // The problem itself, as its notifications state it.
        const problem = {start: Date.parse(onset) ? instant(onset) : known?.activeAt ?? began, end: Date.parse(clearedAt) ? instant(clearedAt) : time};
        if (state === "firing" && !known) {
            episodes.push(episode);
            open.set(key, episode);
        } else if (isEnd && known) {
            Object.assign(known, {end: time, problem});
            open.delete(key);
        } else if (isEnd && Date.parse(activeAt) && !resolutions.has(key + activeAt)) {
            episodes.push({...episode, start: instant(activeAt), end: time, problem});
        }
        if (isEnd) resolutions.add(key + activeAt);
    }
    const overlapping = episodes.filter(({end}) => end === null || BigInt(end) >= from).sort(byStart);
    return {episodes: overlapping, isTruncated: changes.length === changesMax && changes[0].time > from};
}

/**
 * Adds the alerts that fire without a stored beginning, which may be older than the lookback, or not written yet.
 * In a range that reaches the present, an episode without an end whose alert does not fire is reduced to its beginning.
 * @type {(episodes: Episode[], alerts: import("./api.js").Alert[], from: bigint, to: bigint) => Episode[]}
 */
export function withCurrent(episodes, alerts, from, to) {
    const key = (/** @type {Episode} */ {name, namespace, group, labels}) => JSON.stringify([name, namespace, group, ownLabels(labels)]);
    const open = new Set(episodes.filter(({end}) => end === null).map(key));
    const current = alerts.filter(({state}) => state !== "pending").map(({labels, annotations, namespace = "", group = "", activeAt, incident}) =>
        ({labels, name: labels.alertname, namespace, group, incident, summary: annotations.summary, start: instant(activeAt), end: null}));
    const firing = new Set(current.map(key)), isPresent = to > nowNanoseconds() - 60n * second;
    const stored = episodes.flatMap((episode) => {
        if (episode.end !== null || !isPresent || firing.has(key(episode))) return [episode];
        return BigInt(episode.start) < from ? [] : [{...episode, end: episode.start, isEndUnknown: true}];
    });
    return [...stored, ...current.filter((episode) => episode.start < to && !open.has(key(episode)))].sort(byStart);
}

/**
 * The newest first.
 * @type {(episodes: Episode[], zone: string, openEnd?: string) => HTMLElement}
 */
export function episodeTable(episodes, zone, openEnd = "still firing") {
    const rows = [...episodes].reverse().map(({name, labels, start, activeAt = start, end, max, unit, isEndUnknown, problem}) => {
        const link = name && el("a", {href: alertLink(name, labels, activeAt)}, name);
        const length = isEndUnknown ? "end unknown" : end ? `for ${lasting(BigInt(problem?.end ?? end) - BigInt(problem?.start ?? start))}` : openEnd;
        return el("tr", {}, el("th", {scope: "row"}, spoken(BigInt(start), zone), link, el("small", {}, labelText(labels))),
            el("td", {}, length), max != null && el("td", {}, `max ${withUnit(max, unit)}`));
    });
    return el("table", {class: "episodes"}, el("tbody", {}, rows));
}

/**
 * Draws a line above the histogram while alerts were firing, and a flag where they began.
 * @param {{first: bigint, size: bigint, count: number}} bars
 * @param {{zone: string, signal: AbortSignal, open: () => void}} options `open` shows the Alerts page
 */
export async function markHistogram({first, size, count}, {zone, signal, open}) {
    const last = first + size * BigInt(count);
    let [{episodes}] = await Promise.all([loadHistory(first, last, signal), styles]);
    if (episodes.some(({end}) => end === null)) episodes = withCurrent(episodes, (await get("alerts", signal)).alerts, first, last);
    episodes = episodes.filter(({labels}) => !labels.error_variant);
    const percent = (/** @type {bigint | string} */ time) => Math.max(0, Math.min(100, (100 * Number(BigInt(time) - first)) / Number(last - first)));
    const lines = episodes.map(({start, end}) => {
        const line = el("i", {});
        line.style.left = `${percent(start)}%`;
        line.style.right = `${100 - percent(end ?? BigInt(Date.now()) * 1_000_000n)}%`;
        return line;
    });
    // Episodes that begin within a flag's width share it.
    const flagPercent = 2400 / byId("frame").clientWidth;
    /** @type {Episode[][]} */
    const clusters = [];
    for (const episode of episodes) {
        const cluster = clusters.at(-1);
        if (cluster && percent(episode.start) - percent(cluster[0].start) < flagPercent) cluster.push(episode); else clusters.push([episode]);
    }
    const flags = clusters.map((cluster) => {
        const texts = [...new Set(cluster.map(({name, start}) => `${name} fired at ${spoken(BigInt(start), zone)}`))];
        const title = texts.slice(0, marksNamed).join("\n") + (texts.length > marksNamed ? `\nand ${texts.length - marksNamed} more` : "");
        const flag = el("button", {type: "button", title, "aria-label": title, onclick: open}, "▼");
        flag.style.left = `${percent(cluster[0].start)}%`;
        return flag;
    });
    if (!signal.aborted) byId("firings").replaceChildren(...lines, ...flags);
}
