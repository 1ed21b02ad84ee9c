// Admin's list of receivers.
import { el } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { formDialog } from "./forms.js";
import {
    action,
    api,
    badge,
    empty,
    messageOf,
    noticeWarnings,
    section,
    table,
    warnings,
} from "./parts.js";
import { openAddDialog, openEditDialog, pathOf, routeOf, routes, textOf } from "./receiver-form.js";
import { kinds } from "./receiver-kinds.js";

/**
 * @typedef {import("./parts.js").Context} Context
 * @typedef {import("./receiver-form.js").Entry} Entry
 */

/** @param {unknown} text */
const detail = (text) => (text ? el("small", {}, text) : "");

/** @param {Entry} entry */
function routing({ kind, settings }) {
    return [
        kinds[kind]?.gets ?? routes[routeOf(settings)],
        detail(textOf(settings.matchers)),
        detail(settings.tenants && `Tenants: ${textOf(settings.tenants)}`),
    ];
}

/** @param {Entry} entry */
function health({ error, tested }) {
    if (error) return [badge("Failing", "bad"), detail(error)];
    if (tested === undefined) return badge("No errors");
    return tested ? badge("Tested", "good") : badge("Not tested", "warn");
}

/** @type {(entry: Entry, status: HTMLElement) => Promise<void>} */
async function test({ name, kind }, status) {
    status.replaceChildren(badge("Sending…"));
    try {
        await api(`${pathOf(name)}/test`, { method: "POST" });
        const step = kind === "pagerduty" && "Resolve the incident SigynTest in PagerDuty.";
        status.replaceChildren(badge("Test accepted", "good"), detail(step));
    } catch (error) {
        status.replaceChildren(badge("Test failed", "bad"), detail(messageOf(error)));
    }
}

/** @type {(name: string, context: Context) => void} */
function confirmRemoval(name, context) {
    const text = "It will get no further alerts, and no resolutions of those that fire now.";
    formDialog(`Remove ${name}?`, el("p", {}, text), {
        submit: "Remove receiver",
        isDanger: true,
        async run() {
            const report = await api(`${pathOf(name)}?report=true`, { method: "DELETE" });
            await context.refresh();
            noticeWarnings(report);
        },
    });
}

/** @type {(entry: Entry, context: Context) => unknown[]} */
function row(entry, context) {
    const { name, kind } = entry;
    const isStored = entry.source === "stored";
    const status = el("div", { role: "status" }, health(entry));
    /** @type {(text: string, run: () => unknown) => HTMLElement} */
    const button = (text, run) => action(text, run, { label: `${text}: ${name}` });
    return [
        [name, detail(!isStored && "Read-only: from the configuration")],
        [kinds[kind]?.title ?? kind, detail(entry.address)],
        routing(entry),
        status,
        [
            button("Send a test", () => test(entry, status)),
            entry.revision && button("Edit", () => openEditDialog(entry, context)),
            isStored && button("Remove", () => confirmRemoval(name, context)),
        ],
    ];
}

/** @param {Entry[]} entries */
function gap(entries) {
    const takesRest = (/** @type {Entry} */ { kind, settings }) =>
        !kinds[kind]?.gets && (settings.default || !settings.matchers);
    const text = "Some alerts may reach nobody. Add a chat or e-mail that gets every alert.";
    return !entries.some(takesRest) && el("p", {}, text);
}

/** @param {Context} context */
export async function render(context) {
    /** @type {{receivers: Entry[], warnings?: string[]}} */
    const list = await api("admin/receivers", { signal: context.signal });
    const names = list.receivers.map(({ name }) => name);
    const add = action("Add receiver", () => openAddDialog(names, context), { kind: "strong" });
    const note = [
        "Where alerts are sent. Secrets are never shown again. ",
        manualLink("Set up on-call", "start/production:set-up-on-call"),
    ];
    const problems = warnings(list.warnings);
    if (!names.length) {
        const text = "There is no receiver yet, so nobody is notified of alerts.";
        return section("Receivers", { note }, problems, empty(text, add));
    }
    const rows = list.receivers.map((entry) => row(entry, context));
    const content = table(["Name", "Kind", "Gets", "Status", ""], rows);
    return section("Receivers", { note, actions: add }, problems, content, gap(list.receivers));
}
