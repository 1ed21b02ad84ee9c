// Finds mutes whose error an upgrade has regrouped.
import { incidental, send, series } from "../common/api.js";
import { quote } from "../logql/query.js";

/**
 * @typedef {{id: string, comment: string, hasEarlierGrouping?: boolean, status: {state: string},
 *     matchers: {name: string, value: string, isRegex: boolean, isEqual: boolean}[]}} Silence
 * @typedef {{id: string, comment: string, hasEarlierGrouping?: boolean, service?: string,
 *     fingerprint?: string}} Mute
 */

const path = "sigyn/api/v1/silences";

/** @type {(silence: Silence, label: string) => string | undefined} */
function exactValue({ matchers }, label) {
    const exact = matchers.filter(({ isEqual, isRegex }) => isEqual && !isRegex);
    return exact.find(({ name }) => name === label)?.value;
}

/** @type {(signal: AbortSignal) => Promise<Mute[]>} */
async function loadMutes(signal) {
    /** @type {{silences: Silence[]}} */
    const { silences } = await (await send(path, { signal })).json();
    return silences
        .filter(({ status }) => status.state === "active")
        .map((silence) => ({
            ...silence,
            service: exactValue(silence, "service_name"),
            fingerprint: exactValue(silence, "error_fingerprint"),
        }));
}

/**
 * A warning for each mute from before a correction of the groups that matches no error any more.
 * @type {(signal: AbortSignal) => Promise<string[]>}
 */
export async function staleMutes(signal) {
    const mutes = await loadMutes(signal);
    const earlier = mutes.filter(
        ({ hasEarlierGrouping, service, fingerprint }) =>
            hasEarlierGrouping && service && /^\w+$/.test(fingerprint ?? ""),
    );
    if (!earlier.length) return [];
    const pattern = quote(earlier.map(({ fingerprint }) => fingerprint).join("|"));
    const lines = `{service_name=~".+"} | errors | fingerprint | error_fingerprint=~${pattern}`;
    const query = `sum by (service_name, error_fingerprint) (count_over_time(${lines} [7d]))`;
    /** @type {{series: {labels: Record<string, string>}[]}} */
    const found = await series("query", { query }, signal, incidental);
    /** @param {Mute} mute */
    const isStale = ({ service, fingerprint }) =>
        !found.series.some(
            ({ labels }) =>
                labels.service_name === service && labels.error_fingerprint === fingerprint,
        );
    return earlier
        .filter(isStale)
        .map(
            ({ service, comment }) =>
                `A mute for ${service} matches no error of the past week, and an upgrade may ` +
                `have regrouped its error. Mute that again, ` +
                `and expire “${comment}” under Alerts.`,
        );
}
