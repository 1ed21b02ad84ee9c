// One row of the Alerts page for all firing members of an incident.
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { linkTo } from "../common/state.js";
import { plural } from "../common/text.js";
import { instant, lasting, nowNanoseconds } from "../common/time.js";
import { row } from "./api.js";

/** @typedef {import("./api.js").Alert} Alert */

const namesMax = 5;

/** @param {(string | undefined)[]} names */
function listed(names) {
    const distinct = [...new Set(names.filter(Boolean))].sort();
    const rest = distinct.length - namesMax;
    return distinct.slice(0, namesMax).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

/** @type {(members: Alert[], isUnrouted: boolean) => HTMLElement} the newest member comes first */
export function incidentRow(members, isUnrouted) {
    const { incident, activeAt } = members[members.length - 1];
    const href = linkTo("incident", { id: incident });
    const services = listed(members.map(({ labels }) => labels.service_name));
    const rules = listed(members.map(({ labels }) => labels.alertname));
    const lead =
        members.filter(({ labels }) => !labels.operation).at(-1) ?? members[members.length - 1];
    const subject = [lead.labels.service_name, lead.labels.operation].filter(Boolean).join(" ");
    const age = lasting(nowNanoseconds() - instant(activeAt));
    const content = [
        el("a", { class: "subject", href }, services ? `Incident in ${services}` : "Incident"),
        el("p", {}, lead.statement && [subject, lead.statement].filter(Boolean).join(": ")),
        el("small", {}, `for ${age} · ${plural(members.length, "alert")}: ${rules}`),
    ];
    if (isUnrouted) {
        const text = "No receiver takes some of these alerts, so nobody is told of them. ";
        const link = pageLink("Add a receiver", "admin", "receivers");
        content.push(el("p", { class: "wrong" }, text, link));
    }
    return row("firing", content, [el("a", { class: "button", href }, "Open incident")]);
}
