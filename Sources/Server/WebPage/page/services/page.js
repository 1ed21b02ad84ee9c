// A service's page, and that of one of its routes or jobs.
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { address, linkTo, rangeState } from "../common/state.js";
import { quoted, short } from "../common/text.js";
import { second } from "../common/time.js";
import { loadGroups } from "../errors/api.js";
import { ago, headlineParts, problem } from "../errors/parts.js";
import { keyOf, linesLink, loadDeployments, loadHealth, rangeOf, serviceLink } from "./api.js";
import { outcomeCharts, volumeChart } from "./charts.js";
import { deploymentEvent, eventList, loadAlerts } from "./events.js";
import {
    linesSection,
    operationKey,
    operationName,
    operationsSection,
    worsenings,
} from "./operations.js";
import {
    deliveryNotes,
    distinct,
    kindNames,
    nameOf,
    optional,
    section,
    spark,
    stateBadge,
    styles,
} from "./parts.js";

/**
 * @typedef {import("./api.js").Service} Service
 * @typedef {import("./charts.js").Subject} Subject
 * @typedef {import("../errors/api.js").Group} Group
 */

const errorsShown = 6;
const errorsMax = 200;
const eventsAtFirst = 6;
/** A deployment's first lines are logged within this time of it. */
const startup = 300n * second;

/** @param {Subject} subject */
function heading({ health, service, operation }) {
    const { state, reason, kind, environment, version, lastLine } = service;
    const namesakes = (health.namesakes ?? []).filter(({ name }) => name === service.name);
    const environments = namesakes.map((other) => {
        const href = serviceLink(other, rangeState());
        const current = keyOf(other) === keyOf(service) ? "page" : null;
        return quoted(
            "a",
            { href, "aria-current": current },
            other.environment || "no environment",
        );
    });
    const path = [
        el("a", { href: linkTo("services", rangeState()) }, "Services"),
        operation && quoted("a", { href: address({ operation: "" }) }, nameOf(service)),
    ];
    const facts = [
        kindNames[kind] && el("span", {}, kindNames[kind]),
        environments.length < 2 && environment && quoted("span", {}, environment),
        version && el("span", {}, "version ", quoted("code", {}, version)),
        lastLine && el("span", {}, "last line ", ago(lastLine)),
    ];
    const href = linesLink(service, operation ? "outcomes" : "all", rangeOf(health), operation);
    return el(
        "div",
        { class: "subject" },
        el("nav", { class: "path", "aria-label": "Path" }, path),
        el(
            "div",
            { class: "heading" },
            quoted("h2", {}, operation ? operationName(operation) : nameOf(service)),
            !operation && stateBadge(state),
            environments.length > 1 &&
                el("nav", { class: "environments", "aria-label": "Environment" }, environments),
            el("a", { class: "button", href }, "Search its lines"),
        ),
        el("p", { class: "facts" }, facts),
        operation ? worsenings(operation) : reason && quoted("small", { class: state }, reason),
        !operation && deliveryNotes(service),
    );
}

/** @type {(service: Service, groups: Group[], total: number) => HTMLElement} */
function errorsSection(service, groups, total) {
    const rows = groups.slice(0, errorsShown).map((group) => {
        const href = linkTo("error", { term: group.term, ...rangeState() });
        const isUnseen = group.state === "new" || group.state === "returned";
        return el(
            "li",
            {},
            el(
                "div",
                {},
                el(
                    "a",
                    { href },
                    headlineParts({ ...group, headline: group.template || group.headline }),
                ),
                el(
                    "small",
                    {},
                    isUnseen && el("b", { class: "bad" }, `${group.state} · `),
                    group.place && quoted("span", {}, `${group.place} · `),
                    "last ",
                    ago(group.lastSeen),
                ),
            ),
            spark(group.trend, "failures"),
            el("a", { href, class: "count" }, group.count ? short(group.count) : "–"),
        );
    });
    const href = linkTo("errors", { text: service.search, ...rangeState() });
    return section(
        "Open errors",
        total > 0 && el("a", { href }, `All ${total} in Errors`),
        rows.length ? el("ul", { class: "error-list" }, rows) : el("p", {}, "None."),
    );
}

/**
 * @param {Subject} subject
 * @param {import("./api.js").Operation} operation
 * @param {string[]} problems
 */
function examples({ health, service, context }, operation, problems) {
    /** @param {"slowest" | "failures"} lines */
    const load = (lines) =>
        optional(
            "its lines",
            linesSection(service, operation, lines, rangeOf(health), context.signal),
            problems,
        );
    return Promise.all([
        operation.p95 !== null && load("slowest"),
        operation.failures > 0 && load("failures"),
    ]);
}

/** @param {string} name */
const notFound = (name) =>
    el(
        "div",
        { class: "services" },
        quoted("h2", {}, `${name} has no lines in this range or the last week`),
        el("p", {}, "Its name may have changed, or you may not read it. "),
        pageLink("Show all services", "services"),
    );

/** @param {import("../app.js").Context} context */
export async function showPage(context) {
    const { box, state, signal } = context;
    const range = { from: state.shown.from, to: state.shown.to };
    const given = Object.entries(state.labels).filter(([name]) => /^[A-Za-z_]\w*$/.test(name));
    const labels = {
        ...(state.term.trim() && { service_name: state.term }),
        ...Object.fromEntries(given.map((pair) => pair.flat())),
    };
    /** @type {string[]} */
    const problems = [];
    const loading = Promise.all([
        loadAlerts(range, signal, problems),
        optional("deployments", loadDeployments(range, signal, labels), problems),
        styles,
    ]);
    const health = await loadHealth(range, signal, labels).catch((error) => {
        if (error.status !== 404) throw error;
    });
    if (!health) return box.replaceChildren(notFound(state.term));
    const [service] = health.services;
    const question = { query: service.search, start: range.from, end: range.to, earlier: true };
    const listing = loadGroups({ ...question, state: "open", sort: "priority" }, errorsMax, signal);
    const [errors, [alerts, changes]] = await Promise.all([
        optional("errors", listing, problems),
        loading,
    ]);
    const deployments = changes?.deployments ?? [];
    service.version ||= deployments[0]?.version ?? "";
    const deployed = deployments.map((deployment) => {
        const event = deploymentEvent(deployment, errors?.groups ?? []);
        const after = { from: event.time, to: event.time + startup };
        const href = linkTo("search", { text: service.search, order: "oldest", ...after });
        return { ...event, href };
    });
    const own = alerts.events.filter(({ services }) => services.includes(service.service));
    const operation = service.operations?.find((each) => operationKey(each) === state.operation);
    if (state.operation && !operation) problems.push(`${state.operation} is not in this range.`);
    /** @type {Subject} */
    const subject = { health, service, operation, events: [...own, ...deployed], context };
    const nothing = el("p", {}, "None in this range.");
    const history = section(
        "Deployments and incidents",
        null,
        subject.events.length ? eventList(subject.events, eventsAtFirst) : nothing,
    );
    const details = operation
        ? [await examples(subject, operation, problems), history]
        : [
              operationsSection(service, rangeOf(health)),
              el(
                  "div",
                  { class: "pair-of" },
                  history,
                  errors && errorsSection(service, errors.groups, errors.total),
              ),
              service.outcomes > 0 &&
                  section("Volume", null, el("div", { class: "charts" }, volumeChart(subject))),
          ];
    if (signal.aborted) return;
    const warnings = distinct([...health.warnings, ...(changes?.warnings ?? []), ...problems]);
    const page = el(
        "div",
        { class: "services" },
        heading(subject),
        warnings.map((text) => problem(text)),
        el("div", { class: "charts" }, outcomeCharts(subject)),
        details,
    );
    if (box.dataset.operation !== state.operation) box.scrollTop = 0;
    box.dataset.operation = state.operation;
    box.replaceChildren(page);
    document.title = `${nameOf(service)} · Sigyn`;
}
