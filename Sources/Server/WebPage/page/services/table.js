// The list of services, with a table for each environment.
import { el, tableHead } from "../common/dom.js";
import { linkTo, rangeState } from "../common/state.js";
import { quoted } from "../common/text.js";
import { ago } from "../errors/parts.js";
import { linesLink, serviceLink } from "./api.js";
import {
    blank,
    cell,
    counted,
    deliveryNotes,
    firstRows,
    isProduction,
    kindNames,
    nameOf,
    outcomeCells,
    spark,
    stateBadge,
} from "./parts.js";

/**
 * @typedef {import("./api.js").Service} Service
 * @typedef {import("./api.js").Range} Range
 */

const rowsAtFirst = 100;
const heads = ["Service", "Traffic", "Failure rate", "p95", "Version", "New errors", "Last line"];

/** @type {(service: Service, range: Range) => HTMLElement[]} */
function metricCells(service, range) {
    const link = (/** @type {import("./api.js").Lines} */ lines) =>
        linesLink(service, lines, range);
    if (service.outcomes) return outcomeCells(service, link);
    const lines = el("a", { href: link("all") }, counted(service.lines, "line"));
    const reason = "No requests or jobs are logged";
    return [
        cell("Traffic", spark(service.lineSteps, "volume"), [lines]),
        blank("Failure rate", reason),
        blank("p95", reason),
    ];
}

/** @type {(service: Service, range: Range) => HTMLElement} */
function row(service, range) {
    const { state, reason, kind, version, newErrors, lastLine } = service;
    const href = serviceLink(service, rangeState());
    const errorsLink = linkTo("errors", { text: service.search, state: "new" });
    /** @param {MouseEvent} event the name's link serves the keyboard */
    const onclick = ({ target }) => {
        const isLink = /** @type {Element} */ (target).closest("a");
        if (!isLink && getSelection()?.isCollapsed) location.hash = href;
    };
    const about = [
        quoted("a", { href }, nameOf(service)),
        kindNames[kind] && el("span", { class: "kind" }, kindNames[kind]),
        reason && quoted("small", { class: state }, reason),
        deliveryNotes(service),
    ];
    return el(
        "tr",
        { class: state, onclick },
        el("th", { scope: "row" }, el("div", {}, stateBadge(state), el("div", {}, about))),
        metricCells(service, range),
        el(
            "td",
            { class: "version", "data-label": "Version", title: version || null },
            version ? quoted("code", {}, version) : "–",
        ),
        el(
            "td",
            { class: "errors", "data-label": "New errors" },
            newErrors ? el("a", { href: errorsLink, class: "bad" }, `${newErrors} new`) : "–",
        ),
        el("td", { class: "last", "data-label": "Last line" }, lastLine ? ago(lastLine) : "never"),
    );
}

/** @type {(services: Service[], range: Range) => unknown[]} the services come worst first */
export function serviceTables(services, range) {
    const environments = [...new Set(services.map(({ environment }) => environment))].sort(
        (a, b) => Number(isProduction(b)) - Number(isProduction(a)) || Number(!a) - Number(!b),
    );
    return environments.map((name) => {
        const own = services.filter(({ environment }) => environment === name);
        const body = el("tbody", {});
        const more = firstRows(body, own, (service) => row(service, range), rowsAtFirst);
        const title = name || (environments.length > 1 ? "No environment" : "");
        const table = el(
            "table",
            { class: "health-table", "aria-label": title || "Services" },
            title && quoted("caption", {}, title),
            tableHead(heads),
            body,
        );
        return [table, more];
    });
}
