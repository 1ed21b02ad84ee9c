// The frame around the pages: which one runs, when, and what is shown meanwhile.
import { credentials, Refusal, send, signOnKey, silentSeconds } from "./common/api.js";
import { byId, card, later, notice, showView } from "./common/dom.js";
import { parseAddress, routes } from "./common/routes.js";
import {
    address,
    applyTheme,
    auditTenant,
    current,
    kept,
    linkTo,
    range,
    rangeState,
    scope,
    states,
    update,
} from "./common/state.js";
import { rangeLabel, zoneName } from "./common/time.js";
import { parseDuration } from "./common/timeinput.js";
import { translate } from "./logql/plain.js";
import { SearchPage } from "./search/page.js";

/**
 * @typedef {import("./common/routes.js").State} State
 * @typedef {typeof app} App
 * @typedef {ReturnType<typeof contextOf> & {box: HTMLElement, session: State,
 *     search: import("./logql/plain.js").Translation}} Context what `showPage` takes
 */

/**
 * @type {Record<string, {title: string, view?: string, under?: string,
 *     load: () => Promise<{showPage: (context: any) => Promise<unknown>}>}>}
 */
const pages = {
    services: { title: "Services", load: () => import("./services/home.js") },
    service: { title: "Service", load: () => import("./services/page.js"), under: "services" },
    errors: { title: "Errors", load: () => import("./errors/inbox.js") },
    error: { title: "Error", load: () => import("./errors/page.js"), under: "errors" },
    dashboards: {
        title: "Dashboards",
        load: () => import("./dashboards/page.js"),
        view: "dashboard",
    },
    alerts: { title: "Alerts", load: () => import("./alerts/page.js") },
    alert: { title: "Alert", load: () => import("./alerts/alert.js"), under: "alerts" },
    incident: { title: "Incident", load: () => import("./alerts/incident.js"), under: "alerts" },
    usage: {
        title: "Usage",
        load: () => import("./usage/usage.js"),
        view: "usage",
        under: "admin",
    },
    admin: { title: "Admin", load: () => import("./admin/page.js") },
    send: { title: "Send logs", load: () => import("./send/page.js") },
    manual: { title: "Manual", load: () => import("./manual/page.js") },
};

const app = {
    /** @type {State} */
    session: {},
    /** @type {Promise<State>} */
    connecting: Promise.resolve({}),
    /** @type {Promise<State | undefined> | undefined} */
    counted: undefined,
    isRunning: false,
    go,
    show,
    navigate,
    begin,
    stop() {
        const { interrupt } = search;
        stop();
        interrupt?.("The search was stopped.");
    },
    resume: (/** @type {Function} */ task) => run({ isBack: true, isRefresh: true, task }),
    refused,
    countAlerts,
    selectTenant,
};
const search = new SearchPage(app);
const { editor } = search;
const timers = { refresh: 0, naming: 0 };
let request = new AbortController();
let alertCounts = "";

function showHeader() {
    const { page, state } = current;
    const { from, to, label, isRelative } = range();
    const { multiTenant, tenants } = app.session;
    byId("time").hidden = !routes[page].range;
    byId("run").hidden = !routes[page].parameters;
    byId("range").textContent = label ?? rangeLabel(from, to, scope.zone);
    byId("zone").textContent =
        zoneName(scope.zone) + (state.refresh && isRelative ? ` · ↻ ${state.refresh}` : "");
    byId("tenant-open").hidden = !multiTenant && scope.tenant !== auditTenant;
    byId("tenant-open").children[0].textContent =
        scope.tenant || (tenants?.length === 1 ? tenants[0] : "Select tenant");
    for (const link of byId("pages").querySelectorAll("a")) {
        const name = link.id;
        // A search is there again on return. The range follows to pages with the same default.
        const last = "text" in states[name] && {
            ...states[name],
            at: "",
            changes: "",
            live: false,
        };
        link.href = linkTo(name, {
            ...last,
            ...(routes[name].range === routes[page].range && page !== "error" && rangeState()),
        });
        link.ariaCurrent = String(name === (pages[page]?.under ?? page));
    }
}

/** @param {State} changes of the current page, which runs again */
function go({ zone = scope.zone, ...changes } = {}) {
    scope.zone = zone;
    const isFixed = changes.from !== undefined;
    Object.assign(
        current.state,
        { at: "", changes: "" },
        changes.typed && { from: null, to: null },
        isFixed && { live: false },
        changes,
    );
    return run();
}

/** @param {string} hash */
function navigate(hash) {
    history.pushState(null, "", hash);
    return begin();
}

/**
 * Runs a search. One that the server has just translated is not sent to it again.
 * @type {(wanted: string | import("./logql/plain.js").Translation, changes?: State) =>
 *     Promise<void>}
 */
function show(wanted, changes) {
    const text = typeof wanted === "string" ? wanted : wanted.text;
    search.prepared = typeof wanted === "string" ? null : wanted;
    if (current.page !== "search")
        return navigate(
            linkTo("search", { ...(!changes?.typed && rangeState()), text, ...changes }),
        );
    editor.text = text;
    return go(changes);
}

const refresh = () => run({ isBack: true, isRefresh: true });

function stop() {
    request.abort();
    search.stop();
    clearTimeout(timers.refresh);
    progress(null);
}

/** @param {number | null} share */
function progress(share) {
    const bar = byId("progress");
    bar.hidden = share === null;
    if (bar.hidden) clearTimeout(timers.naming);
    // Quick responses must not make the button flicker.
    else if (!app.isRunning)
        timers.naming = setTimeout(() => byId("run").replaceChildren("Stop"), 300);
    app.isRunning = !bar.hidden;
    if (share === null)
        return byId("run").replaceChildren("text" in current.state ? "Run" : "Refresh");
    bar.style.setProperty("--share", `${Math.max(share, 0.03) * 100}%`);
    bar.setAttribute("aria-valuenow", `${Math.round(share * 100)}`);
}

/** @param {{signal: AbortSignal, isBack: boolean, isRefresh: boolean}} options */
function contextOf({ signal, isBack, isRefresh }) {
    const { page, state } = current;
    return {
        state,
        signal,
        isRefresh,
        go,
        show,
        refresh,
        selectTenant,
        update: (/** @type {State} */ changes) => update(page, changes),
        progress: (/** @type {number} */ share) =>
            signal.aborted || (app.isRunning && progress(share)),
        record() {
            if (address() !== location.hash)
                history[isBack ? "replaceState" : "pushState"]("visited", "", address());
            showHeader();
        },
    };
}

/**
 * `isBack`: the address has this state already; `isRefresh`: nothing is dimmed.
 * @param {{isBack?: boolean, isRefresh?: boolean, task?: Function}} options
 * @returns {Promise<void>}
 */
async function run({ isBack = false, isRefresh = false, task } = {}) {
    stop();
    request = new AbortController();
    const { signal } = request;
    const context = contextOf({ signal, isBack, isRefresh });
    showHeader();
    notice("");
    progress(0);
    byId("result").classList.toggle("stale", !isRefresh);
    try {
        if (task) await task(context);
        else await (current.page === "search" ? search.run(context) : runPage(context));
    } catch (error) {
        if (!signal.aborted) refused(/** @type {Refusal} */ (error));
    }
    if (signal.aborted) return;
    progress(null);
    scheduleRefresh();
}

/** @param {ReturnType<typeof contextOf>} context */
async function runPage(context) {
    const { state, signal } = context;
    const { load, view = "page" } = pages[current.page];
    if ("text" in state) state.text = editor.text.trim();
    state.shown = range();
    context.record();
    const [module, session, search] = await Promise.all([
        later(load),
        app.connecting,
        "text" in state && translate(state.text, state.shown, { signal }),
    ]);
    if (!module || signal.aborted) return;
    card(null);
    editor.right();
    await Promise.all([
        current.page === "alerts" && countAlerts(),
        module.showPage({ ...context, box: byId(view), session, search }),
    ]);
    if (!signal.aborted) byId("result").classList.remove("stale");
}

const busy = `dialog, [popover], [data-view=lines] .row.open, :is(#dashboard, .services) input:focus,
    #page:not([hidden]) :is([data-busy], :is(tbody, li) input:checked)`;

/** A refresh waits while the user reads, types or selects. */
function scheduleRefresh() {
    const { state } = current;
    if (!state.refresh || state.live || !range().isRelative) return;
    const attempt = () => {
        const isScrolled = ["scroller", "patterns", "page"].some((id) => byId(id).scrollTop > 0);
        const isEdited = "text" in state && editor.text.trim() !== state.text;
        const isBusy =
            search.finding || document.querySelector(busy) || !getSelection()?.isCollapsed;
        if (!document.hidden && !isScrolled && !isEdited && !isBusy) return refresh();
        byId("zone").textContent = `${zoneName(scope.zone)} · ↻ paused`;
        scheduleRefresh();
    };
    timers.refresh = setTimeout(attempt, Number(parseDuration(state.refresh)) / 1e6);
}

/** @returns {Promise<State | undefined>} updates the badge, and an outdated Alerts page */
async function countAlerts() {
    const { multiTenant, tenants, permissions = [] } = await app.connecting;
    if (!permissions.includes("read") || (multiTenant && !scope.tenant && tenants?.length !== 1))
        return;
    const counts = await send("sigyn/api/v1/alerts/count", { signal: AbortSignal.timeout(60_000) })
        .then((response) => response.json())
        .catch(() => null);
    const names = ["firing", "failing", "silenced"].filter((name) => counts?.[name]);
    const title = counts
        ? names.map((name) => `${counts[name]} ${name}`).join(", ")
        : "state unknown";
    const [badge] = byId("alerts").children;
    badge.textContent = counts ? counts.firing || (counts.failing ? "!" : "") : "?";
    badge.className = counts ? "" : "calm";
    byId("alerts").title = byId("alerts").ariaLabel = `Alerts${title && `: ${title}`}`;
    const isStale =
        counts &&
        JSON.stringify(counts) !== alertCounts &&
        current.page === "alerts" &&
        !app.isRunning;
    if (isStale && document.querySelector("dialog")) return counts;
    alertCounts = JSON.stringify(counts);
    app.counted = Promise.resolve(counts);
    if (isStale) refresh();
    return counts;
}

/** Counting alerts is also a heartbeat, for pages that request nothing. */
function showSilence() {
    const seconds = silentSeconds();
    byId("silent").hidden = !seconds;
    if (seconds) byId("silent").children[0].textContent = `for ${seconds} s`;
}

/** @param {string} tenant */
function selectTenant(tenant) {
    // The audit log has streams of its own, so a query does not carry over.
    const isAudit = [tenant, scope.tenant].includes(auditTenant);
    navigate(isAudit ? linkTo("search", { ...rangeState(), tenant }) : address({ tenant, at: "" }));
}

/** @type {(error: Refusal) => Promise<unknown>} shows an error where it can be corrected */
async function refused(error) {
    const { status, message } = error;
    const showsLines = document.body.dataset.view === "lines";
    const hasResult = showsLines && search.results.list.count > 0;
    byId("result").classList.toggle("stale", hasResult || !showsLines);
    const needsAccess = status === 401 || (status === 403 && credentials.authorization);
    if (needsAccess) return (await later(() => import("./shell/signin.js")))?.askAccess(error, app);
    if (status === 503 && /starting/.test(message))
        return (await later(() => import("./shell/states.js")))?.starting(message, begin);
    if (status === 400 && /^parse error/.test(message) && "text" in current.state) {
        if (hasResult) byId("found").replaceChildren("Showing previous results");
        return editor.wrong(message);
    }
    notice(
        hasResult ? `${message}\nShowing previous results.` : message,
        status === 0 || status >= 429 ? () => run() : null,
        "Try again",
    );
    if (!(error instanceof Refusal)) console.error(error);
}

/** @param {NonNullable<ReturnType<typeof parseAddress>>} route */
function enter({ page, state, tenant, zone }) {
    const isOther =
        page !== document.body.dataset.page ||
        tenant !== scope.tenant ||
        state.term !== current.state.term;
    Object.assign(scope, { tenant, zone });
    Object.assign(current, { page, state: Object.assign(states[page], state) });
    update(page);
    credentials.tenant = tenant;
    editor.text = state.text ?? "";
    document.title = pages[page] ? `${pages[page].title} · Sigyn` : "Sigyn";
    document.body.dataset.page = page;
    if (!isOther) return;
    search.clear();
    byId("page").replaceChildren();
    showView(pages[page] ? (pages[page].view ?? "page") : "lines");
}

/** @returns {Promise<void>} shows the page that the address names */
async function begin() {
    stop();
    const { hash } = location;
    if (hash.startsWith("#setup=")) {
        // The secret must not stay in the history.
        history.replaceState(null, "", "#");
        document.body.dataset.page = "";
        return (await later(() => import("./admin/setup.js")))?.showSetup(
            hash.slice("#setup=".length),
            begin,
        );
    }
    const route = parseAddress(hash, kept.get("zone", null));
    if (!route) return (await later(() => import("./shell/states.js")))?.notFound();
    enter(route);
    // The first query need not wait for this, and reports the same failures.
    app.connecting = send("sigyn/api/v1/session").then(
        async (response) => {
            app.session = await response.json();
            showHeader();
            if (app.session.passive)
                (await later(() => import("./shell/states.js")))?.showPassive();
            return app.session;
        },
        () => ({}),
    );
    app.counted = countAlerts();
    await run({ isBack: true });
}

byId("ask").onsubmit = (event) => {
    event.preventDefault();
    if (app.isRunning) app.stop();
    else search.submit();
};
byId("time").onclick = async () =>
    (await later(() => import("./editor/timebox.js")))?.openTimes(go);
byId("tenant-open").onclick = async () =>
    (await later(() => import("./shell/tenants.js")))?.openTenants(
        byId("tenant-open"),
        app.session,
        selectTenant,
    );
byId("more").onclick = async () =>
    (await later(() => import("./shell/menu.js")))?.openMore(byId("more"), app, search);
// A page may have changed its state without running.
byId("pages").onpointerover = showHeader;
byId("pages").addEventListener("focusin", showHeader);
applyTheme();
const watchAlerts = () => document.hidden || countAlerts();
setInterval(watchAlerts, 15_000);
setInterval(showSilence, 1000);
document.addEventListener("visibilitychange", watchAlerts);
addEventListener("popstate", ({ state }) => {
    // A link makes a new entry of the history, which has no state.
    search.returnsTo = state && location.hash;
    for (const dialog of document.querySelectorAll("dialog")) dialog.close();
    begin();
});
if (location.search || sessionStorage.getItem(signOnKey))
    later(() => import("./shell/signon.js"))
        .then((signOn) => signOn?.resume())
        .finally(begin);
else begin();
