// An incident's page: that of its leading member, with all members and their common cause.
import { el } from "../common/dom.js";
import { quoted } from "../common/text.js";
import { instant, nowNanoseconds, second } from "../common/time.js";
import { problem } from "../errors/parts.js";
import { showAlert } from "./alert.js";
import { alertLink, get, leadOf, ownLabels } from "./api.js";
import { section } from "./evidence.js";
import { roughly, timeText } from "./status.js";

/**
 * @typedef {{state: "firing" | "resolved" | "event", labels: import("./api.js").Labels,
 *     statement?: string, startsAt: string, activeAt: string}} Member
 * @typedef {{state: string, startsAt: string, endsAt?: string, memberCount: number,
 *     members: Member[], warnings: string[], cause?: import("./evidence.js").Cause}} Incident
 */

const refreshMilliseconds = 30_000;

/** @param {Member} member */
function memberRow({ state, labels, statement, startsAt, activeAt }) {
    const { severity, ...own } = ownLabels(labels);
    const isError = state === "event";
    const place = isError ? [labels.service_name] : Object.values(own);
    const href = alertLink(labels.alertname, labels, instant(activeAt));
    const details = [statement ?? labels.error_title, `since ${timeText(instant(startsAt))}`];
    return el(
        "li",
        {},
        el("span", { class: `pill ${state}` }, isError ? "error" : state),
        el(
            "div",
            {},
            quoted("a", { href }, [labels.alertname, ...place].join(" ")),
            quoted("small", {}, details.filter(Boolean).join(" · ")),
        ),
    );
}

/** @param {Incident} incident */
function membersSection({ state, startsAt, endsAt, memberCount, members, warnings }) {
    const start = timeText(instant(startsAt));
    const end = endsAt ? ` to ${timeText(instant(endsAt))}` : "";
    const omitted = memberCount - members.length;
    return section(
        "Incident",
        el("span", { class: `pill ${state}` }, state),
        el("p", {}, state === "firing" ? `Began ${start}` : `From ${start}${end}`),
        warnings.map((warning) => problem(warning)),
        el("ul", { class: "others" }, members.map(memberRow)),
        omitted > 0 && el("p", {}, `… and ${omitted} more`),
    );
}

/** @param {Incident} incident */
function timesOf({ startsAt, endsAt }) {
    const start = instant(startsAt);
    if (!endsAt)
        return `in an incident since ${timeText(start)} (${roughly(nowNanoseconds() - start)})`;
    const end = instant(endsAt);
    return `lasted ${timeText(start)} – ${timeText(end)} (${roughly(end - start)})`;
}

/** @param {import("../app.js").Context} context */
export async function showPage(context) {
    const { state, signal } = context;
    const path = `incidents/${state.id}`;
    /** @type {Incident} */
    const incident = await get(path, signal);
    let latest = incident;
    const box = el("div", { class: "incident" }, membersSection(incident));
    async function refresh() {
        try {
            latest = await get(`${path}?cause=false`, signal);
            box.replaceChildren(membersSection(latest));
        } catch (error) {
            const text = `Cannot load the incident: ${/** @type {Error} */ (error).message}`;
            box.replaceChildren(problem(text, refresh));
        }
    }
    const timer = setInterval(() => document.hidden || refresh(), refreshMilliseconds);
    signal.addEventListener("abort", () => clearInterval(timer));
    const { labels, activeAt } = leadOf(incident);
    const first = {
        term: labels.alertname,
        labels: ownLabels(labels),
        at: Number(instant(activeAt) / second),
    };
    const times = () => timesOf(latest);
    await showAlert({ ...context, state: first }, { section: box, cause: incident.cause, times });
}
