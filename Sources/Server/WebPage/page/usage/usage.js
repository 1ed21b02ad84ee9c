// The usage page: what tenants and services ingest and store, and what could be saved.
import {getJSON, send} from "../common/api.js";
import {byId, el} from "../common/dom.js";
import {manualLink, pageLink} from "../common/links.js";
import {termName} from "../logql/plain.js";
import {scope, states} from "../common/state.js";
import {loadStyles} from "../common/styles.js";
import {bytes, number} from "../common/text.js";
import {nowNanoseconds, second} from "../common/time.js";
import {maySet, settingsChanges, settingsContent} from "./settings.js";
import {Tables, trackedSince} from "./tables.js";

/**
 * @typedef {import("./tables.js").Usage} Usage
 * @typedef {import("./tables.js").Service} Service
 * @typedef {(changes: Record<string, string>) => void} Go
 */

const service = "service_name", unqueriedDays = 30, day = 86_400n * second;
/// The value of `by` in the address for one row per tenant.
const byTenant = "-";
const styles = Promise.all(["admin/admin.css", "usage/usage.css"].map(loadStyles));

/** @type {(route: string, parameters: Record<string, string>, signal: AbortSignal) => Promise<any>} */
const get = async (route, parameters, signal) =>
    (await send(`sigyn/api/v1/usage${route}?${new URLSearchParams(parameters)}`, {signal, isForAllTenants: true})).json();

/** @param {{warnings?: string[]}} response */
const warnings = ({warnings = []}) => warnings.map((text) => el("p", {class: "wrong"}, text));

/** @type {(title: string, note: unknown, ...content: unknown[]) => HTMLElement} */
const section = (title, note, ...content) => el("section", {"aria-label": title, tabindex: "0"}, el("h3", {}, title), el("p", {}, note), content);

/** @type {(by: string, hasTenants: boolean, go: Go) => HTMLElement} */
function controls(by, hasTenants, go) {
    const choice = (/** @type {string} */ text, /** @type {string} */ value) =>
        el("button", {type: "button", "aria-pressed": by === value, onclick: () => go({by: value})}, text);
    const names = el("datalist", {id: "usage-labels"});
    // Suggestions only: they need a tenant, and any name can be typed.
    const suggest = () => getJSON("labels?since=24h").then(({data = []}) => names.replaceChildren(...data.map((/** @type {string} */ value) => el("option", {value}))), () => {});
    const label = el("input", {
        "aria-label": "Group by another label", placeholder: "another label", list: names.id, pattern: "[A-Za-z_]\\w*", autocapitalize: "off", spellcheck: "false",
        value: [byTenant, service].includes(by) ? "" : by, onchange: () => label.reportValidity() && go({by: label.value}),
    });
    if (!hasTenants || scope.tenant) label.addEventListener("focus", suggest, {once: true});
    const days = el("select", {"aria-label": "Period", onchange: () => go({days: days.value})},
        [...new Set(["1", "7", "30", "90", "365", states.usage.days])].map((value) => el("option", {value, selected: value === states.usage.days}, value === "1" ? "Today" : `Last ${value} days`)));
    return el("div", {class: "controls"}, el("h2", {}, "Usage"), el("span", {}, "Group by"), hasTenants && choice("Tenant", byTenant), choice("Service", service), label, names, days);
}

/** @type {(usage: Usage, tables: Tables) => unknown[]} */
function overview(usage, tables) {
    const {total, rows, tenants} = usage;
    const figure = (/** @type {string[]} */ ...[title, value, note]) => el("div", {}, el("dt", {}, title), el("dd", {}, value, el("small", {}, note)));
    const limited = tenants.filter((quota) => quota.dailyQuotaBytes || quota.sizeMaxBytes);
    const hasRules = tenants.some(({ingestRules}) => ingestRules?.length);
    return [
        el("div", {class: "figures"}, el("dl", {},
            figure("Lines", number(total.lines), `${usage.days[0]} to ${usage.days.at(-1)}, UTC`), figure("Raw", bytes(total.bytes), "before compression"),
            figure("Stored", bytes(total.storedBytes), "compressed; new lines count once they are flushed"))),
        section(`By ${termName(usage.by ?? "tenant")}`, rows.length ? `Stored bytes are estimated where rows share segments. ${trackedSince(usage.trackedSince)}`
            : ["No logs in this period. ", pageLink("Send logs", "send")],
            rows.length > 0 && tables.amounts(usage)),
        tenants.length > 0 && section("Quotas", limited.length ? "A self-alert fires at 80%."
            : ["No daily quota or size limit is set. ", manualLink("Cap the cost", "how-to/reduce-volume")], limited.length > 0 && tables.quotas(limited)),
        hasRules && section("Ingest rules", ["These are active, in this order: for new lines, or after an age for stored ones. ",
            manualLink("Drop, sample or mask lines", "reference/ingest-rules")], tables.rules(tenants)),
    ];
}

/**
 * Fills a part of the page that may be slow, or fail by itself.
 * @type {(part: HTMLElement, signal: AbortSignal, load: () => Promise<unknown[]>) => Promise<void>}
 */
async function fill(part, signal, load) {
    try {
        part.replaceChildren(el("div", {}, await load()));
    } catch (error) {
        if (!signal.aborted) part.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
    }
}

/** @type {(by: string, tables: Tables, signal: AbortSignal) => Promise<unknown[]>} */
async function patterns(by, tables, signal) {
    /** @type {{services: Service[], warnings?: string[]}} */
    const response = await get("/patterns", {by}, signal);
    const services = response.services.filter((one) => one.patterns?.length);
    return [warnings(response), services.length ? services.map((one) => tables.patterns(one)) : el("p", {}, "No patterns since yesterday. ", pageLink("Send logs", "send"))];
}

/** @type {(by: string, tables: Tables, signal: AbortSignal) => Promise<unknown[]>} */
async function unqueried(by, tables, signal) {
    /** @type {{services: Service[], trackedSince: string, warnings?: string[]}} */
    const response = await get("/unqueried", {by, days: `${unqueriedDays}`}, signal);
    const isRecent = nowNanoseconds() - BigInt(response.trackedSince) < BigInt(unqueriedDays) * day;
    return [
        warnings(response), isRecent && el("p", {class: "caution"}, `${trackedSince(response.trackedSince)} Earlier ones are unknown.`),
        response.services.length ? tables.unqueried(by, response.services) : el("p", {}, "None: everything has been queried."),
    ];
}

/** @param {import("../app.js").Context} context */
export async function showPage({box: page, session, signal, go, refresh, isRefresh}) {
    const hasTenants = Boolean(session.multiTenant);
    if (!isRefresh) page.scrollTop = 0;
    const by = states.usage.by || (hasTenants ? byTenant : service), label = by === byTenant ? service : by;
    const tables = new Tables(hasTenants), now = nowNanoseconds();
    tables.mayApply = maySet(session);
    settingsChanges.addEventListener("change", refresh, {signal});
    const bar = controls(by, hasTenants, go);
    await styles;
    // After an error the choices can still be changed.
    if (!page.firstChild) page.append(bar);
    const start = now - (now % day) - (BigInt(states.usage.days) - 1n) * day;
    const usage = await get("", {start: `${start}`, end: `${now}`, ...(by !== byTenant && {by})}, signal);
    const [largest, unused] = [1, 2].map(() => el("div", {}, el("p", {}, "Loading…")));
    // On a server with several tenants, each has settings of its own.
    const tenants = hasTenants ? usage.tenants.map((/** @type {{tenant: string}} */ {tenant}) => tenant) : [""];
    const settings = (tables.mayApply ? tenants : []).map((/** @type {string} */ tenant) => {
        const part = el("div", {class: "settings"}), load = () => fill(part, signal, () => settingsContent(tenant, signal));
        if (!tenant) load();
        return tenant ? el("details", {ontoggle: load, open: tenant === scope.tenant}, el("summary", {}, `Tenant ${tenant}`), part) : part;
    });
    page.replaceChildren(el("div", {}, bar, warnings(usage), overview(usage, tables),
        settings.length > 0 && section("Retention and applied rules", "Changes are recorded in the audit log.", settings),
        section("Largest patterns", `The kinds of lines that take the most space since yesterday, by ${termName(label)}. Estimated from a sample.`, largest),
        section(`Not queried in ${unqueriedDays} days`, "Logs that are stored, but that nobody reads. They may be worth dropping or sampling. Browsing all services at once does not count.", unused)));
    byId("result").classList.remove("stale");
    await Promise.all([fill(largest, signal, () => patterns(label, tables, signal)), fill(unused, signal, () => unqueried(label, tables, signal))]);
}
