// The error groups of a time range, read with LogQL's `fingerprint` stage.
import {incidental, postJSON, series} from "../common/api.js";
import {duration, second} from "../common/time.js";
import {quote} from "../logql/query.js";

/**
 * @typedef {{service: string, fingerprint: string, title: string, count: number, isNew: boolean}} Group
 * @typedef {{from: bigint, to: bigint, signal: AbortSignal, warnings: Set<string>}} Scope `warnings` collects those of all responses
 * @typedef {{time: bigint, line: string}} Entry
 */

const allErrors = `{service_name=~".+"} | errors | fingerprint`;
const identity = "service_name, error_fingerprint";
const week = 7n * 86_400n * second;
const barCount = 40;
const perServiceMax = 30, groupsMax = 200;

/** @param {{service: string, fingerprint: string}} group */
export const key = ({service, fingerprint}) => `${fingerprint} ${service}`;

/** @param {Record<string, string>} labels */
const identify = (labels) => ({service: labels.service_name, fingerprint: labels.error_fingerprint});

/** @param {Group} group */
export const linesQuery = ({service, fingerprint}) => `{service_name=${quote(service)}} | errors | fingerprint | error_fingerprint="${fingerprint}"`;

/** @type {<T extends {service: string}>(groups: T[]) => [string, T[]][]} */
export const byService = (groups) => [...new Set(groups.map(({service}) => service))].map((name) => [name, groups.filter(({service}) => service === name)]);

/** @param {{service: string, fingerprint: string}[]} groups */
function selection(groups) {
    const tests = byService(groups).map(([service, own]) => `(service_name=${quote(service)} and error_fingerprint=~"${own.map(({fingerprint}) => fingerprint).join("|")}")`);
    return `${allErrors} | ${tests.join(" or ")}`;
}

/** @type {(path: string, form: object, scope: Scope) => Promise<{labels: Record<string, string>, points: number[][]}[]>} */
async function metric(path, form, {signal, warnings}) {
    const response = await series(path, form, signal, incidental);
    for (const text of response.warnings) warnings.add(text);
    return response.series;
}

/**
 * The most frequent groups, and the most frequent of those that the week before lacks.
 * @type {(scope: Scope) => Promise<{groups: Group[], total: number}>}
 */
export async function loadGroups(scope) {
    const length = duration(Number(scope.to - scope.from) / 1e9);
    const counts = `sum by (${identity}, error_title) (count_over_time(${allErrors} [${length}]))`;
    const earlier = `sum by (${identity}) (count_over_time(${allErrors} [7d] offset ${length}))`;
    const top = (/** @type {string} */ query) => `topk(${groupsMax}, topk by (service_name) (${perServiceMax}, ${query}))`;
    const instant = (/** @type {string} */ query) => metric("query", {query, time: scope.to - 1n}, scope);
    const [frequent, total, fresh] = await Promise.all([
        instant(top(counts)), instant(`count(${counts})`),
        instant(top(`${counts} unless on (${identity}) ${earlier}`)).catch((/** @type {Error} */ error) => {
            scope.warnings.add(`Cannot tell which errors are new: ${error.message}`);
            return [];
        }),
    ]);
    /** @type {Map<string, Group>} */
    const groups = new Map();
    for (const found of [frequent, fresh]) {
        for (const {labels, points} of found) {
            groups.set(key(identify(labels)), {...identify(labels), title: labels.error_title, count: points[0][1], isNew: found === fresh});
        }
    }
    return {groups: [...groups.values()].sort((a, b) => Number(b.isNew) - Number(a.isNew) || b.count - a.count), total: total[0]?.points[0][1] ?? 0};
}

/** @type {(groups: Group[], scope: Scope) => Promise<Map<string, number[]>>} */
export async function loadTrends(groups, scope) {
    const step = Math.ceil(Number(scope.to - scope.from) / 1e9 / barCount), last = Math.ceil(Number(scope.to) / 1e9 / step);
    const query = `sum by (${identity}) (count_over_time(${selection(groups)} [${step}s]))`;
    const time = (/** @type {number} */ bar) => BigInt((last - barCount + bar) * step) * second;
    const found = await metric("query_range", {query, start: time(0), end: time(barCount), step}, scope);
    return new Map(found.map(({labels, points}) => {
        const bars = Array(barCount + 1).fill(0);
        for (const [seconds, count] of points) bars[Math.round(seconds / step) - last + barCount] = count;
        return [key(identify(labels)), bars];
    }));
}

/**
 * Each group's last entry in the range, or its first one since a week before the range.
 * @type {(which: "first" | "last", groups: Group[], scope: Scope) => Promise<Map<string, Entry>>}
 */
export async function loadEntries(which, groups, {from, to, signal, warnings}) {
    const order = which === "first" ? {start: from - week, direction: "forward"} : {start: from, direction: "backward"};
    const query = `${selection(groups)} | distinct ${identity}`;
    const response = await postJSON("query_range", {query, end: to, limit: groups.length, ...order}, signal, incidental);
    for (const text of response.warnings ?? []) warnings.add(text);
    /** @type {{stream: Record<string, string>, values: string[][]}[]} */
    const streams = response.data.result;
    return new Map(streams.map(({stream, values: [[time, line]]}) => [key(identify(stream)), {time: BigInt(time), line}]));
}

/**
 * Those of the groups that no error has in the week before the end of the range.
 * @type {<T extends {service: string, fingerprint: string}>(groups: T[], scope: Scope) => Promise<T[]>}
 */
export async function absentGroups(groups, scope) {
    if (!groups.length) return [];
    const found = await metric("query", {query: `sum by (${identity}) (count_over_time(${selection(groups)} [7d]))`, time: scope.to - 1n}, scope);
    const present = new Set(found.map(({labels}) => key(identify(labels))));
    return groups.filter((group) => !present.has(key(group)));
}
