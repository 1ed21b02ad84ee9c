// The alert that an address names: its rule, its state now, and the episode to explain.
import { instant, nowNanoseconds, second } from "../common/time.js";
import { get, ownLabels, periodOf, ruleOf } from "./api.js";
import { loadHistory, withCurrent } from "./history.js";

/**
 * @typedef {import("./api.js").Alert} Alert
 * @typedef {import("./api.js").Labels} Labels
 * @typedef {import("./api.js").Rule} Rule
 * @typedef {import("./history.js").Episode} Episode
 * @typedef {Awaited<ReturnType<typeof loadSubject>>} Subject
 */

const week = 7n * 86_400n * second;

/** @type {(labels: Labels, wanted: Labels) => boolean} */
const hasLabels = (labels, wanted) =>
    Object.entries(wanted).every(([name, value]) => (labels[name] ?? "") === value);

/** @type {(time: bigint, episodes: Episode[]) => Episode | undefined} */
const episodeAt = (time, episodes) =>
    episodes.find(({ start, activeAt = start }) => BigInt(activeAt) / second === time / second) ??
    episodes.find(({ end }) => !end || BigInt(end) > time);

/**
 * When the lines were written that caused the alert. Without an end, it still lasts.
 * @param {Alert | undefined} alert
 * @param {Episode | undefined} episode
 * @param {bigint | null} linked
 * @returns {{start: bigint, end: bigint | null} | null}
 */
function spanOf(alert, episode, linked) {
    if (episode?.end) {
        const start = BigInt(episode.activeAt ?? episode.start);
        return { start: linked && linked < start ? linked : start, end: BigInt(episode.end) };
    }
    if (alert) return { start: periodOf(alert)?.from ?? instant(alert.activeAt), end: null };
    return linked ? { start: linked, end: null } : null;
}

/**
 * @param {import("../common/routes.js").State} state of the address
 * @param {AbortSignal} signal
 */
export async function loadSubject(state, signal) {
    const now = nowNanoseconds();
    const name = String(state.term);
    /** @type {Labels} */
    const wanted = Object.fromEntries(Object.entries(state.labels).map((pair) => pair.flat()));
    const time = BigInt(state.at) * second;
    const linked = time && time < now ? time : null;
    const from = linked && linked < now - week ? linked : now - week;
    let historyError = "";
    /** @type {[{alerts: Alert[], rules: Rule[], restricted?: boolean},
     *     {silences: import("./silences.js").Silence[]}, any]} */
    const [overview, { silences }, past] = await Promise.all([
        get("alerts", signal),
        get("silences", signal),
        // The state now matters most when queries fail.
        loadHistory(from, now, signal, name).catch((error) => {
            historyError = error.message;
        }),
    ]);
    const named = overview.alerts.filter(({ labels }) => labels.alertname === name);
    const matching = named.filter(({ labels }) => hasLabels(labels, wanted));
    const alert = matching.at(0);
    const candidates = withCurrent(past?.episodes ?? [], named, from, now).filter(({ labels }) =>
        hasLabels(labels, ownLabels(alert?.labels ?? wanted)),
    );
    const latest = alert ? undefined : candidates.at(-1);
    const episode = linked ? episodeAt(linked, candidates) : latest;
    const origin = alert ?? episode ?? latest;
    const labels = ownLabels(origin?.labels ?? wanted);
    const rule = ruleOf({ ...origin, labels: { ...labels, alertname: name } }, overview.rules);
    const episodes = candidates.filter((each) => hasLabels(each.labels, labels));
    const last = episodes.at(-1);
    // A link may be about a later firing than the last one that the reader sees.
    const hasEnded = last?.end && !last.isEndUnknown && (!linked || episode);
    const seesAll = !overview.restricted || (rule && !rule.partial);
    return {
        name,
        labels,
        alert,
        matching,
        /** The other alerts of its incident. */
        companions: overview.alerts
            .filter(({ incident, event }) => incident && incident === alert?.incident && !event)
            .filter((other) => !matching.includes(other)),
        silences,
        historyError,
        episode,
        rule,
        /** The alert may be firing for streams that the reader cannot see. */
        mayBeHidden: !alert && !seesAll && !hasEnded,
        isRestricted: Boolean(overview.restricted),
        isSelfAlert: Boolean(origin && !origin.namespace),
        others: named.filter((other) => other !== alert),
        episodes,
        span: spanOf(alert, episode, linked),
    };
}
