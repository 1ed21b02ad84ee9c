// What has happened to services: incidents, other alerts, deployments and new errors.
import { alertLink, get, leadOf } from "../alerts/api.js";
import { loadHistory, withCurrent } from "../alerts/history.js";
import { roughly, timeText } from "../alerts/status.js";
import { el } from "../common/dom.js";
import { linkTo, rangeState } from "../common/state.js";
import { number, plural, quoted, shortened } from "../common/text.js";
import { instant, lasting, nowNanoseconds, second } from "../common/time.js";
import { serviceLink } from "./api.js";
import { deploymentTitle, verdictOf } from "./deployments.js";
import { firstRows, isProduction, nameOf, optional, workOf } from "./parts.js";

/**
 * @typedef {{kind: string, time: bigint, end?: bigint | null, title: string, href: string,
 *     detail: string, tone?: string, services: string[], id?: string}} Event
 *     an alert or an incident has an `end`, which is null while it lasts
 * @typedef {import("../errors/api.js").Group} Group
 * @typedef {import("../alerts/incident.js").Incident & {id: string, services: string[]}} Incident
 */

const servicesNamed = 3;
const titleMax = 140;
/** An alert that has begun later than this after its incident states its own start. */
const leadDelayMax = 120n * second;
/** A step with fewer failures is no event. */
const burst = { failures: 10, rate: 0.05 };

/** @type {(incident: Incident) => Event} */
function incidentEvent(incident) {
    const { id, startsAt, endsAt, state, services, members } = incident;
    const lead = leadOf(incident);
    const began = instant(lead.startsAt);
    const statement = lead.statement ?? lead.labels.alertname;
    const rule = lead.statement && lead.labels.alertname;
    const since = began - instant(startsAt) > leadDelayMax ? ` since ${timeText(began)}` : "";
    const error = members.find(({ labels }) => labels.error_title)?.labels.error_title;
    const subject = [lead.labels.service_name, lead.labels.operation].filter(Boolean).join(" ");
    const others = services.filter((name) => name !== lead.labels.service_name);
    const rest = others.length - servicesNamed;
    const affected =
        others.slice(0, servicesNamed).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
    return {
        kind: "incident",
        id,
        time: instant(startsAt),
        end: state === "firing" ? null : instant(endsAt ?? startsAt),
        title: [subject, statement + since].filter(Boolean).join(": "),
        detail: [rule, error, affected && `Also affects ${affected}`].filter(Boolean).join(" · "),
        href: linkTo("incident", { id }),
        services,
    };
}

/** @type {(episode: import("../alerts/history.js").Episode) => Event} */
function alertEvent({ name = "", labels, start, activeAt, end, summary, problem }) {
    return {
        kind: "alert",
        time: problem?.start ?? BigInt(start),
        end: end === null ? null : (problem?.end ?? BigInt(end)),
        title: [labels.service_name, name].filter(Boolean).join(": "),
        detail: summary ?? "",
        href: alertLink(name, labels, activeAt ?? start),
        services: [labels.service_name ?? ""],
    };
}

/**
 * Incidents, and the alerts outside of them, that overlap the range or still last.
 * @param {import("./api.js").Range} range
 * @param {AbortSignal} signal
 * @param {string[]} problems receives what could not be loaded
 */
export async function loadAlerts({ from, to }, signal, problems) {
    const [listed, overview, history] = await Promise.all([
        optional("incidents", get("incidents", signal), problems),
        optional("alerts", get("alerts", signal), problems),
        optional("the history of alerts", loadHistory(from, to, signal), problems),
    ]);
    problems.push(...(listed?.warnings ?? []));
    /** @type {Incident[]} */
    const incidents = listed?.incidents ?? [];
    const known = new Set(incidents.map(({ id }) => id));
    const episodes = withCurrent(history?.episodes ?? [], overview?.alerts ?? [], from, to).filter(
        ({ labels, incident }) => !labels.error_variant && !known.has(incident ?? ""),
    );
    const events = [...incidents.map(incidentEvent), ...episodes.map(alertEvent)].filter(
        ({ time, end }) => end == null || (time < to && end >= from),
    );
    /** @type {import("../alerts/api.js").Rule[] | undefined} */
    const rules = overview?.restricted ? undefined : overview?.rules;
    return {
        events,
        rules,
        isRestricted: Boolean(overview?.restricted),
        isComplete: Boolean(listed && overview),
    };
}

/** @type {(deployment: import("./api.js").Deployment, errors: Group[]) => Event} */
export function deploymentEvent(deployment, errors) {
    const { text, tone } = verdictOf(deployment, errors);
    const place = deployment.environment && ` in ${deployment.environment}`;
    const change = deploymentTitle(deployment);
    return {
        kind: change === "restarted" ? "restart" : "deployment",
        time: BigInt(deployment.time),
        title: `${nameOf(deployment)} ${change}${place}`,
        detail: text,
        tone,
        href: serviceLink(deployment, rangeState()),
        services: [deployment.service],
    };
}

/**
 * One event for each service and environment, with its most frequent new error.
 * @type {(groups: Group[], range: import("./api.js").Range) => Event[]}
 */
export function errorEvents(groups, { from }) {
    /** @type {Map<string, Group[]>} */
    const byPlace = new Map();
    for (const group of groups) {
        if (group.state !== "new" || !group.count || BigInt(group.firstSeen) < from) continue;
        const isInProduction = !group.environments.length || group.environments.some(isProduction);
        const place =
            group.service + (isInProduction ? "" : ` in ${group.environments.join(", ")}`);
        byPlace.set(place, [...(byPlace.get(place) ?? []), group]);
    }
    return [...byPlace].map(([place, own]) => {
        const [first, ...others] = own.sort(
            (a, b) =>
                Number(Boolean(b.exception)) - Number(Boolean(a.exception)) || b.count - a.count,
        );
        const more = others.length ? `, and ${plural(others.length, "other new error")}` : "";
        return {
            kind: "error",
            time: BigInt(first.firstSeen),
            title: `${place}: ${shortened(first.template || first.headline || first.title, titleMax)}`,
            detail: plural(first.count, "time") + more,
            href: linkTo("error", { term: first.term, ...rangeState() }),
            services: [first.service],
        };
    });
}

/** @param {number[]} counts */
const sum = (counts) => counts.reduce((total, count) => total + count, 0);

/**
 * The steps around a service's worst one in which unusually many of its requests failed.
 * @param {import("./api.js").Service} service
 */
function worstPeriod({ failureSteps = [], outcomeSteps = [] }) {
    const rates = outcomeSteps.map((count, index) => (count ? failureSteps[index] / count : 0));
    const usual = [...rates].sort((a, b) => a - b)[Math.floor(rates.length / 2)];
    const isHigh = (/** @type {number} */ index) => rates[index] >= burst.rate + usual * 2;
    const worst = failureSteps.indexOf(Math.max(...failureSteps));
    let [first, end] = [worst, worst + 1];
    while (isHigh(first - 1)) first--;
    while (isHigh(end)) end++;
    const [failures, outcomes] = [failureSteps, outcomeSteps].map((steps) =>
        sum(steps.slice(first, end)),
    );
    return isHigh(worst) && failures >= burst.failures ? { first, end, failures, outcomes } : null;
}

/**
 * The worst period of each service whose requests failed without an alert.
 * @type {(health: import("./api.js").Health, alerts: Event[]) => Event[]}
 */
export function failureEvents({ services, origin, stepSeconds }, alerts) {
    const step = BigInt(stepSeconds) * second;
    return services.flatMap((service) => {
        const period = worstPeriod(service);
        if (!period || service.state === "failing") return [];
        const [from, to] = [period.first, period.end].map(
            (index) => BigInt(origin) + BigInt(index) * step,
        );
        const isReported = alerts.some(
            ({ id, time, end, services }) =>
                (id || [service.service, ""].includes(services[0])) &&
                time < to &&
                (end ?? to) >= from,
        );
        if (isReported) return [];
        const place = isProduction(service.environment) ? "" : ` in ${service.environment}`;
        const total = plural(period.outcomes, workOf(service));
        return {
            kind: "failures",
            time: from,
            title: `${nameOf(service)}${place}: ${number(period.failures)} of ${total} failed`,
            detail: `within ${lasting(to - from)}, without an alert`,
            href: serviceLink(service, { from: from - step, to: to + step }),
            services: [service.service],
        };
    });
}

/** @type {Map<string, import("../alerts/evidence.js").Cause | undefined>} of incidents that are over */
const causes = new Map();

/**
 * Adds the likely cause to an incident.
 * @type {(event: Event, signal: AbortSignal) => Promise<void>}
 */
export async function addCause(event, signal) {
    /** @type {Pick<Incident, "cause">} */
    const { cause } = causes.has(event.href)
        ? { cause: causes.get(event.href) }
        : await get(`incidents/${event.id}`, signal);
    if (event.end) causes.set(event.href, cause);
    const error = cause?.errors.find(({ change }) => change);
    const { service, version } = cause?.deployment ?? {};
    const parts = [
        error && !event.detail.includes(error.headline) && shortened(error.headline, titleMax),
        version && `Version ${version} of ${service} began shortly before`,
        event.detail,
    ];
    event.detail = parts.filter(Boolean).join(" · ");
}

/** @param {Event} event */
function eventRow({ kind, time, end, title, detail, tone, href }) {
    const length =
        end === null
            ? `ongoing for ${roughly(nowNanoseconds() - time)}`
            : end && `lasted ${roughly(end - time)}`;
    return el(
        "li",
        { class: end === null && "ongoing" },
        el("time", {}, timeText(time)),
        el("span", { class: `event ${kind}` }, kind === "error" ? "new error" : kind),
        el(
            "div",
            {},
            quoted("a", { href }, title),
            length && el("span", { class: "length" }, length),
            detail && quoted("small", { class: tone }, detail),
        ),
    );
}

/**
 * Incidents first, and then the newest. If there are too many, those that matter least are left out at first.
 * @type {(events: Event[], count: number) => (HTMLElement | string)[]}
 */
export function eventList(events, count) {
    /** @param {Event} event */
    const rank = ({ kind, tone }) => {
        if (kind === "incident") return -1;
        const isAlert = ["alert", "failures"].includes(kind);
        return isAlert || tone === "bad" ? 0 : 1 + ["deployment", "restart", "error"].indexOf(kind);
    };
    /** @type {(a: Event, b: Event) => number} */
    const newestFirst = (a, b) => Number(b.time - a.time);
    const ranked = [...events].sort((a, b) => rank(a) - rank(b) || newestFirst(a, b));
    const [first, rest] = [ranked.slice(0, count), ranked.slice(count)];
    const ordered = [
        ...first.filter((event) => rank(event) < 0),
        ...first.filter((event) => rank(event) >= 0).sort(newestFirst),
        ...rest.sort(newestFirst),
    ];
    const list = el("ul", { class: "events" });
    return [list, firstRows(list, ordered, eventRow, count)];
}
