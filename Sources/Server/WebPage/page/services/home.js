// The home page: whether everything is OK, what has happened, and a row for each service.
import { get } from "../alerts/api.js";
import { getJSON } from "../common/api.js";
import { byId, card, el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { linkTo, range } from "../common/state.js";
import { plural, quoted } from "../common/text.js";
import { loadGroups, showUnseen } from "../errors/api.js";
import { problem } from "../errors/parts.js";
import { emptyStore } from "../shell/states.js";
import { keyOf, loadDeployments, loadHealth, rangeOf } from "./api.js";
import {
    addCause,
    deploymentEvent,
    errorEvents,
    eventList,
    failureEvents,
    loadAlerts,
} from "./events.js";
import { distinct, isProduction, isTroubled, nameOf, optional, section, styles } from "./parts.js";
import { serviceTables } from "./table.js";

/**
 * @typedef {import("./api.js").Service} Service
 * @typedef {import("./events.js").Event} Event
 */

const eventsAtFirst = 5;
const errorsMax = 200;
const causesMax = 2;
const examinedMax = 3;
/** Fewer services need no filter. */
const filteredFrom = 12;
const pollMilliseconds = 2000;
let filterText = "";

/** @param {Service[]} troubled */
function troubleText(troubled) {
    if (troubled.length > 2) return `${troubled.length} services need attention`;
    const parts = troubled.map((service) => {
        const place = isProduction(service.environment) ? "" : ` in ${service.environment}`;
        const state = service.state === "stopped" ? "has stopped" : `is ${service.state}`;
        return `${nameOf(service)}${place} ${state}`;
    });
    return parts.join(", and ");
}

/** @type {(services: Service[], open: Event[], isCertain: boolean) => [string, string]} */
function verdict(services, open, isCertain) {
    const troubled = services.filter(isTroubled);
    const isSevere = troubled.some(
        ({ state, environment }) => state !== "degraded" && isProduction(environment),
    );
    if (troubled.length) return [isSevere ? "failing" : "degraded", troubleText(troubled)];
    if (open.length) return ["degraded", `${plural(open.length, "alert")} to look at`];
    if (!isCertain) return ["quiet", "No problem was found, but some data is missing"];
    if (services.every(({ state }) => state === "quiet")) {
        return ["quiet", "No service has logged in the last hour"];
    }
    return ["ok", "Everything is OK"];
}

/** @type {(services: Service[], open: Event[], unseen: number, isCertain: boolean) => HTMLElement} */
function banner(services, open, unseen, isCertain) {
    const [tone, title] = verdict(services, open, isCertain);
    const counts = ["failing", "stopped", "degraded", "ok", "quiet"].flatMap((name) => {
        const count = services.filter(({ state }) => state === name).length;
        return count ? `${count} ${name === "ok" ? "OK" : name}` : [];
    });
    const href = linkTo("errors", { state: "new" });
    const errors = unseen > 0 && [" · ", el("a", { href }, plural(unseen, "new error"))];
    return el(
        "div",
        { class: `verdict ${tone}` },
        el("h2", {}, title),
        el("p", {}, `${plural(services.length, "service")}: ${counts.join(", ")}`, errors),
        open.length > 0 && eventList(open, eventsAtFirst),
    );
}

/**
 * What keeps the team from hearing of a problem.
 * @param {import("../alerts/api.js").Rule[] | undefined} rules
 * @param {import("../admin/agents.js").Agent[]} agents
 */
function cautions(rules, agents) {
    const failing = agents.filter(
        ({ state, problem, sources }) =>
            state !== "stopped" && (problem || sources.some(({ failures }) => failures.length)),
    );
    const failingRules = rules?.filter(({ state }) => state === "failing") ?? [];
    const notes = [
        rules?.length === 0 && [
            "No alert rule exists, so nobody is told when a service fails. ",
            pageLink("Set up alerts", "alerts"),
        ],
        failingRules.length > 0 && [
            `${plural(failingRules.length, "alert rule")} cannot be evaluated. `,
            pageLink("Show why", "alerts"),
        ],
        failing.length > 0 && [
            `${plural(failing.length, "agent")} cannot send all logs. `,
            pageLink("Show why", "admin", "services"),
        ],
    ];
    return notes.filter(Boolean).map((note) => el("p", { class: "caution" }, note));
}

/** @type {(services: Service[], range: import("./api.js").Range) => HTMLElement} */
function servicesSection(services, shownRange) {
    const tables = el("div", {});
    const hasFilter = services.length >= filteredFrom;
    function draw() {
        const words = hasFilter ? filterText.toLowerCase().split(/\s+/) : [];
        const shown = services.filter(({ name, environment, state }) =>
            words.every((word) => `${name} ${environment} ${state}`.toLowerCase().includes(word)),
        );
        const content = shown.length ? serviceTables(shown, shownRange) : "No service matches.";
        tables.replaceChildren(el("div", {}, content));
    }
    const filter = el("input", {
        type: "search",
        value: filterText,
        placeholder: "Filter services",
        "aria-label": "Filter services",
        oninput() {
            filterText = filter.value;
            draw();
        },
    });
    draw();
    return section("Services", hasFilter && filter, tables);
}

/** @param {import("../app.js").Context} context the first line opens the page */
async function awaitFirstLine({ signal, refresh }) {
    const labels = await getJSON("labels?since=720h", signal);
    if (!labels.data?.length) emptyStore();
    else {
        const text =
            "No service has logged in this range or in the last week. Choose a longer range, or ";
        card("No recent logs", el("p", {}, text, pageLink("send logs", "send"), "."));
    }
    const timer = setInterval(async () => {
        const health = await optional("services", loadHealth(range(), signal), []);
        if (health?.services.length) refresh();
    }, pollMilliseconds);
    signal.addEventListener("abort", () => clearInterval(timer));
}

/**
 * Only a look at one service finds the versions that it has changed without a start line.
 * @param {Service[]} services the worst first
 * @param {import("./api.js").Deployment[]} listed
 * @param {import("./api.js").Range} shown
 * @param {AbortSignal} signal
 */
async function withVersionChanges(services, listed, shown, signal) {
    const started = new Set(listed.map(keyOf));
    const examined = services
        .filter((service) => service.version && (service.failures || started.has(keyOf(service))))
        .slice(0, examinedMax);
    const found = await Promise.all(
        examined.map(({ labels }) => loadDeployments(shown, signal, labels)),
    );
    const replaced = new Set(examined.map(keyOf));
    const others = listed.filter((deployment) => !replaced.has(keyOf(deployment)));
    return [...others, ...found.flatMap(({ deployments }) => deployments)];
}

/** @param {import("../app.js").Context} context */
export async function showPage(context) {
    const { box, state, signal } = context;
    const { from, to } = state.shown;
    /** @type {string[]} */
    const problems = [];
    const question = { query: "", start: from, end: to, state: "open", sort: "first" };
    const [health, alerts, changes, errors, reported] = await Promise.all([
        loadHealth({ from, to }, signal),
        loadAlerts({ from, to }, signal, problems),
        optional("deployments", loadDeployments({ from, to }, signal), problems),
        optional("errors", loadGroups({ ...question, earlier: true }, errorsMax, signal), problems),
        // Only some credentials may see the agents.
        optional("agents", get("agents", signal), []),
        styles,
    ]);
    if (signal.aborted) return;
    if (!health.services.length && !health.warnings.length && !alerts.events.length) {
        return awaitFirstLine(context);
    }
    let deployments = changes?.deployments ?? [];
    const versions = new Map([...deployments].reverse().map((each) => [keyOf(each), each.version]));
    for (const service of health.services) service.version ||= versions.get(keyOf(service)) ?? "";
    const groups = errors?.groups ?? [];
    const unseen = (errors?.counts.new ?? 0) + (errors?.counts.returned ?? 0);
    if (errors) showUnseen(unseen);
    const open = alerts.events.filter(({ end }) => end === null);
    const ended = alerts.events.filter(({ end }) => end !== null);
    const others = [...failureEvents(health, alerts.events), ...errorEvents(groups, { from, to })];
    const warnings = distinct([...health.warnings, ...problems]);
    const remarks = distinct([...warnings, ...(changes?.warnings ?? [])]).slice(warnings.length);
    if (alerts.isRestricted) remarks.push("Alerts about streams that you may not read are hidden.");
    const isCertain = alerts.isComplete && !health.warnings.length;
    const isDay = state.from === null && state.typed === "24h";
    const nothing = el("p", {}, "No incident, deployment or new error.");
    const [top, history] = [el("div", {}), el("div", {})];
    function showEvents() {
        const deployed = deployments.map((deployment) => deploymentEvent(deployment, groups));
        const past = [...ended, ...deployed, ...others];
        top.replaceChildren(banner(health.services, open, unseen, isCertain));
        history.replaceChildren(...(past.length ? eventList(past, eventsAtFirst) : [nothing]));
    }
    showEvents();
    const page = el(
        "div",
        { class: "services" },
        top,
        warnings.map((text) => problem(text)),
        cautions(alerts.rules, reported?.agents ?? []),
        section(
            isDay ? "Since yesterday" : "In this range",
            null,
            history,
            remarks.map((text) => quoted("small", {}, text)),
        ),
        servicesSection(health.services, rangeOf(health)),
    );
    box.replaceChildren(page);
    byId("result").classList.remove("stale");
    const explained = [...open, ...ended].filter(({ id }) => id).slice(0, causesMax);
    const before = JSON.stringify([deployments, explained.map(({ detail }) => detail)]);
    // The pages of the incident and of the service report a failure to find these.
    await Promise.allSettled([
        ...explained.map((event) => addCause(event, signal)),
        withVersionChanges(health.services, deployments, { from, to }, signal).then((all) => {
            deployments = all;
        }),
    ]);
    const isChanged =
        JSON.stringify([deployments, explained.map(({ detail }) => detail)]) !== before;
    if (isChanged && !history.querySelector("[data-busy]")) showEvents();
}
