// The page as a whole: which query runs, when, and what is shown meanwhile.
import {credentials, Refusal, send, signOnKey} from "./common/api.js";
import {byId, card, copy, el, notice, say, toast} from "./common/dom.js";
import {Editor} from "./editor/editor.js";
import {Fields, requestField, summarise} from "./fields/fields.js";
import {Find, mark, wantedBy} from "./lines/find.js";
import {barStart, Histogram, stepFor} from "./charts/histogram.js";
import {listenToKeys} from "./shell/keys.js";
import {Pager} from "./lines/pager.js";
import {refined, translate} from "./logql/plain.js";
import {chipStages, parse, wholeRangeStages, withMatcher, without} from "./logql/query.js";
import {Results} from "./lines/results.js";
import {address, applyTheme, auditTenant, kept, moved, range, readAddress, shownRange, sortKey, view} from "./common/state.js";
import {bytes, number} from "./common/text.js";
import {nowNanoseconds, rangeLabel, zoneName} from "./common/time.js";
import {parseDuration} from "./common/timeinput.js";

const app = {session: {}, search: {text: "", plain: false, query: "", terms: []}, running: null, live: null, wanted: [], retry: 0, refresh: 0};

const editor = new Editor({
    run: () => typed(), changed: showParts, range, history: async () => (await later("editor/saved"))?.openQueries(scopedText(), query, await app.connecting),
    left: () => !app.running && results.list.count > 0 && (byId("lines").focus({preventScroll: true}), true),
});
const results = new Results({
    later, query: narrow, order: (order) => go({order}), nearEnd: () => !app.running && pager.loadNext(), nearStart: () => !app.running && pager.loadPrevious(),
    columns: () => history.replaceState(null, "", address()),
    drawn: () => { mark(results.list.rows, app.wanted, "found"); if (!byId("find").hidden) find.draw(); },
});
const find = new Find(results.list);
const tabs = ["lines", "patterns", "errors"];
const link = () => results.copyLink();
const question = () => ({query: view.query, ...shownRange()});
const fields = new Fields({query: narrow, question, later, requests: showRequests});
const histogram = new Histogram({zoom: (from, to) => go({from, to}), query: narrow});
const pager = new Pager(results, histogram);

/// A module that is not needed at first; undefined when the server is gone.
async function later(name) {
    try { return await import(`./${name}.js`); } catch { notice("The server does not respond."); }
}

const showsErrors = () => document.body.dataset.view === "errors";

/** @returns {{text: string, query: string}} the search that actions on the result take */
const shownSearch = () => (showsErrors() ? app.search.errors : app.search);

/** @returns {string} the text of the query box; unless it was edited, that of the result */
function scopedText() {
    const text = editor.text.trim();
    return text === app.search.text ? shownSearch().text : text;
}

/** @param {string} selector has no effect on hidden elements */
function toTop(selector) {
    for (const box of document.querySelectorAll(selector)) box.scrollTop = 0;
}

/** @param {boolean} isCurrent false while the page may still show another search's result */
function setCurrent(isCurrent) {
    if (isCurrent && !app.isCurrent) toTop("#patterns, #errors, #chart");
    app.isCurrent = isCurrent;
    for (const id of ["export", "pin", "alert", "requests"]) byId(id).disabled = !isCurrent;
}

/// The chips of a LogQL query, as `[label, the query without it]`.
function partsOf(text) {
    const {isLog, matchers} = parse(text);
    const parts = isLog ? [...matchers.map((part) => [part, `${part.name} ${part.op} ${part.value}`]), ...chipStages(text).map((part) => [part, part.label])] : [];
    return parts.length < 2 ? [] : parts.map(([part, label]) => {
        const rest = without(text, part);
        // A selector needs one positive matcher.
        return [label, parse(rest).matchers.some(({op}) => op[0] === "=") ? rest : withMatcher(rest, "service_name", "=~", ".+")];
    });
}

/// Below the box: a chip for each term or stage, with a button that removes it.
function showParts(text) {
    const {search} = app, isEdited = text.trim() !== search.text, isPlain = search.plain && !parse(text).isLog;
    const parts = isPlain ? search.terms.map((term) => [term.grouped ?? term.text, term.without]) : partsOf(text);
    const remove = (rest) => {
        editor.box.focus();
        query(rest);
    };
    // Terms are known only after a run; until then the old ones stay, so that the lines do not move.
    byId("parts").replaceChildren(...parts.map(([label, rest]) => el("li", {}, el("span", {title: label}, label),
        el("button", {type: "button", "aria-label": `Remove: ${label}`, title: "Remove", disabled: isPlain && isEdited, onclick: () => remove(rest)}, "×"))));
    byId("chips").hidden = !parts.length;
    byId("literal").textContent = search.warnings?.join("\n") ?? "";
    byId("literal").hidden = !isPlain || !search.warnings?.length;
    byId("logql-open").hidden = !isPlain;
    byId("logql").hidden = !isPlain || !parts.length || byId("logql-open").getAttribute("aria-expanded") !== "true";
    byId("logql-text").textContent = search.query;
}

function showRange() {
    const {from, to, label, isRelative} = range();
    byId("range").textContent = label ?? rangeLabel(from, to, view.zone);
    byId("zone").textContent = zoneName(view.zone) + (view.refresh && isRelative ? ` · ↻ ${view.refresh}` : "");
    byId("tenant-open").hidden = !app.session.multiTenant && view.tenant !== auditTenant;
    byId("tenant-open").firstChild.textContent = view.tenant || (app.session.tenants?.length === 1 ? app.session.tenants[0] : "Select tenant");
}

/// Changes the view, and runs it.
function go(changes = {}) {
    Object.assign(view, {at: null}, changes.typed && {from: null, to: null}, changes.from !== undefined && {live: false}, changes);
    return run();
}

/// Runs another query.
function query(text, changes = {}) {
    editor.text = text;
    return go({dashboard: "", page: "", ...changes});
}

/// Runs a query that a click has derived from the current one. A plain search stays plain.
function narrow(text, changes) {
    query(changes?.trace ? text : refined(app.search, text), changes);
}

async function openChanges() {
    const {search} = app;
    (await later("fields/changes"))?.openChanges({query: search.query, ...shownRange(), zone: view.zone, show: (text, changes) => query(refined(search, text), changes)});
}

async function openNewAlert() {
    const shown = shownSearch();
    const condition = {search: shown.text, query: shown.query};
    await (await later("alerts/newalert"))?.openAlertDialog({condition, zone: view.zone, fields: fields.all, done: countAlerts});
}

/// Updates the badge in the header, and the Alerts page if the counts have changed.
async function countAlerts() {
    const {multiTenant, tenants, permissions = []} = await app.connecting;
    if (!permissions.includes("read") || multiTenant && !view.tenant && tenants?.length !== 1) return;
    const counts = await send("sigyn/api/v1/alerts/count").then((response) => response.json()).catch(() => null);
    const title = counts ? ["firing", "failing", "silenced"].filter((name) => counts[name]).map((name) => `${counts[name]} ${name}`).join(", ") : "state unknown";
    const badge = byId("alerts").lastChild;
    badge.textContent = counts ? counts.firing || (counts.failing ? "!" : "") : "?";
    badge.className = counts ? "" : "calm";
    byId("alerts").title = byId("alerts").ariaLabel = `Alerts${title && `: ${title}`}`;
    const isStale = counts && JSON.stringify(counts) !== JSON.stringify(app.counts) && view.page === "alerts" && !app.running;
    if (isStale && document.querySelector("dialog")) return;
    app.counts = counts;
    if (isStale) refresh();
}

const refresh = () => run({isBack: true, isRefresh: true});

/// Shows all lines, in all services, that share their value of a field with a line of the current query.
async function showRequests(field) {
    const asked = {query: shownSearch().query, ...shownRange()};
    const found = await (await later("fields/drill"))?.sameRequests(asked, field).catch(refused);
    if (!found || shownSearch().query !== asked.query) return;
    const {text, note} = found;
    await query(text, {columns: [...new Set(["service_name", field.name])], order: "newest", tab: "lines"});
    if (note && view.text === text && byId("notice").hidden) notice(note);
}

/// Runs what was typed. An order by a field belongs to the query that it came with.
function typed() {
    go(editor.text.trim() !== view.text && sortKey() ? {order: "newest"} : {});
}

function stop() {
    clearInterval(app.retry);
    app.running?.abort();
    app.counting?.abort();
    app.live?.stop();
    pager.stop();
    clearTimeout(app.refresh);
    app.running = app.live = null;
    progress(null);
}

function progress(share) {
    const bar = byId("progress");
    bar.hidden = share === null;
    // Quick responses must not make the button flicker.
    clearTimeout(app.naming);
    if (!app.running) byId("run").textContent = view.dashboard || view.page ? "Refresh" : "Run"; else app.naming = setTimeout(() => { byId("run").textContent = "Stop"; }, 300);
    if (share === null) return;
    bar.firstChild.style.width = `${Math.max(share, 0.03) * 100}%`;
    bar.setAttribute("aria-valuenow", Math.round(share * 100));
}

/// Runs the text of the query box, or the dashboard, over the selected range.
///
/// - Parameters: `isBack`: the address has this view already; `isRefresh`: nobody has asked, so nothing is dimmed.
async function run({isBack = false, isRefresh = false} = {}) {
    stop();
    const running = app.running = new AbortController(), {signal} = running;
    const record = () => { if (address() !== location.hash) history[isBack ? "replaceState" : "pushState"](null, "", address()); };
    showRange();
    notice("");
    progress(0);
    byId("result").classList.toggle("stale", !isRefresh);
    if (!isRefresh) setCurrent(false);
    try {
        if (view.page) return await (view.page === "usage" ? usage : page)(signal, record);
        if (view.dashboard) return await dashboard(signal, record, isRefresh);
        const text = editor.text.trim();
        if (text !== view.trace.split(" ")[0]) view.trace = "";
        if (/\bstats\b/.test(text) && await (await later("stats/view"))?.runStats(text, signal, {app, editor, record, show, showParts, arrived, query, go, link})) return;
        const search = await translate(text, {...range(), live: view.live}, {isID: Boolean(view.trace), signal}).catch((error) => {
            // A search that needs a sign-in or a retry stays in the address.
            if (!signal.aborted && error.status !== 400) { view.text = text; record(); }
            throw error;
        });
        if (view.tab === "errors") {
            search.errors = (await later("errors/tab"))?.errorsOf(search);
            if (!search.errors) return;
        }
        if (signal.aborted) return;
        app.search = search;
        Object.assign(view, {text, query: search.query});
        showParts(editor.text);
        document.title = text ? `${text.slice(0, 80)} · Sigyn` : "Sigyn";
        const {isMetric} = parse(view.query);
        if (isMetric && view.live) { view.live = false; toast("Live tail needs a log query"); }
        record();
        show(isMetric ? "chart" : view.live ? "lines" : view.tab);
        app.wanted = [...wantedBy(view.query), ...search.terms.flatMap(({words}) => words ?? [])];
        await (isMetric ? numbers : view.live ? follow : lines)(signal);
        editor.remember();
    } catch (error) {
        if (signal.aborted) return;
        setCurrent(false);
        refused(error);
    } finally {
        if (app.running === running) { app.running = null; progress(null); scheduleRefresh(); }
    }
}

/// A refresh waits while somebody reads, types or selects.
function scheduleRefresh() {
    if (!view.refresh || view.live || view.page || !range().isRelative) return;
    app.refresh = setTimeout(() => {
        const isReading = !view.dashboard && (["scroller", "patterns", "errors"].some((id) => byId(id).scrollTop > 0) || editor.text.trim() !== view.text);
        const isBusy = document.querySelector("dialog, [popover], #scroller:not([hidden]) .row.open, #errors [open], #dashboard input:focus") || !getSelection().isCollapsed;
        if (!document.hidden && !isReading && !isBusy) return refresh();
        byId("zone").textContent = `${zoneName(view.zone)} · ↻ paused`;
        scheduleRefresh();
    }, Number(parseDuration(view.refresh) / 1_000_000n));
}

function orderName() {
    const key = sortKey();
    if (key) return `${key.isDescending ? "Largest" : "Smallest"} ${key.name} first`;
    return wholeRangeStages(view.query).sort ? "Sorted by the query" : view.order === "oldest" ? "Oldest first" : "Newest first";
}

/// Shows a tab, "chart", "dashboard", "usage" or another "page", with what belongs to it.
function show(what) {
    document.body.dataset.view = what;
    document.body.classList.toggle("live", view.live);
    byId("live").setAttribute("aria-pressed", view.live);
    const current = view.page.replace("usage", "admin") || (view.dashboard ? "dashboards" : "search");
    for (const button of byId("pages").children) button.ariaCurrent = button.id === current;
    for (const name of ["chart", "patterns", "errors", "dashboard", "usage", "page"]) byId(name).hidden = what !== name;
    for (const name of tabs) byId(`tab-${name}`).setAttribute("aria-pressed", what === name);
    byId("order").textContent = orderName();
    if (view.live || what === "chart") byId("requests").hidden = true;
    if (["chart", "dashboard", "usage", "page"].includes(what) || view.live) { card(null); pager.reset(); byId("over-time").hidden = true; }
}

/// A result has arrived. Patterns and errors are complete only after a further request.
function arrived(isComplete = true) {
    if (isComplete) setCurrent(true);
    editor.right();
    byId("result").classList.remove("stale");
    byId("bar").hidden = false;
}

async function dashboard(signal, record, isRefresh) {
    const module = await later("dashboards/boards");
    if (!module || signal.aborted) return;
    view.live = false;
    show("dashboard");
    if (!isRefresh) toTop(".panel > div");
    // A zoom or an edit keeps its panel in sight.
    if (app.dashboard !== view.dashboard) toTop("#dashboard");
    byId("result").classList.remove("stale");
    record();
    const {from, to} = range();
    document.title = `${await module.showDashboard({from, to, zone: view.zone, signal, go, show: (text, changes) => query(text, {tab: "lines", ...changes})}, (share) => signal.aborted || progress(share))} · Sigyn`;
    if (signal.aborted) return;
    app.dashboard = view.dashboard;
    history.replaceState(null, "", address());
}

async function usage(signal, record) {
    const [module, session] = await Promise.all([later("usage/usage"), app.connecting]);
    if (!module || signal.aborted) return;
    view.live = false;
    show("usage");
    toTop("#usage");
    record();
    document.title = "Usage · Sigyn";
    await module.showUsage({hasTenants: Boolean(session.multiTenant), signal, go});
}

/// The pages that share the element `#page`, with their titles. Each module exports `showPage`.
const pages = {
    alerts: ["Alerts", () => later("alerts/page")], admin: ["Admin", () => later("admin/page")],
    send: ["Send logs", () => later("send/page")], manual: ["Manual", () => later("manual/page")],
};

async function page(signal, record) {
    const [title, load] = pages[view.page], box = byId("page");
    const [module, session] = await Promise.all([load(), app.connecting]);
    if (!module || signal.aborted) return;
    view.live = false;
    if (box.dataset.page !== view.page) box.replaceChildren();
    box.dataset.page = view.page;
    show("page");
    record();
    document.title = `${title} · Sigyn`;
    await Promise.all([countAlerts(), module.showPage({box, signal, session, go, refresh, selectTenant, show: (text, changes) => query(text, {tab: "lines", ...changes})})]);
}

async function numbers(signal) {
    const module = await later("charts/chart");
    if (!module || signal.aborted) return;
    const {from, to} = range();
    view.shown = {from, to};
    const {count, warnings, summary} = await module.runMetric(question(), signal, {go, link, show: query});
    arrived();
    byId("found").replaceChildren(el("b", {}, count ? `${number(count)} series` : "No data"),
        summary.totalBytesProcessed ? ` · ${bytes(summary.totalBytesProcessed)} read in ${summary.execTime.toFixed(2)} s` : "");
    notice(warnings.join("\n"));
    say(`${number(count)} series shown`);
}

async function follow(signal) {
    const module = await later("lines/live");
    if (!module || signal.aborted) return;
    arrived();
    results.show([]);
    const live = app.live = new module.Live({
        query: view.query, list: results.list, first: (entries) => { results.show(entries); fields.show(summarise(entries)); },
        failed: (error) => { view.live = false; show("lines"); byId("found").replaceChildren(el("b", {}, "Live tail stopped")); refused(error); },
    });
    view.shown = {get from() { return live.range.from; }, get to() { return live.range.to; }};
}

async function lines(signal) {
    const {from: exact, to, moves, label} = range();
    // A range that moves begins with a whole bar.
    const asked = {query: view.query, from: moves ? barStart(exact, stepFor(exact, to), view.zone) : exact, to};
    const readAt = nowNanoseconds();
    const sample = await pager.start(asked, signal, progress, () => {
        view.shown = {from: asked.from, to};
        app.readAt = readAt;
        arrived(view.tab === "lines");
        card(null);
        byId("over-time").hidden = !kept.get("bars", true);
        performance.mark("first lines");
    });
    const summary = summarise(sample);
    fields.show(summary);
    const isOneRequest = app.search.terms.some(({kind}) => kind === "id");
    byId("requests").hidden = !requestField(summary) || isOneRequest || Boolean(wholeRangeStages(view.query).subquery);
    // The histogram never delays the lines, and costs nothing when it is hidden.
    if (kept.get("bars", true)) count(asked, summary);
    if (!results.list.count) await nothing(asked, label, signal);
    else if (view.tab === "patterns") await (await later("fields/patterns"))?.showPatterns(asked, narrow, signal);
    else if (view.tab === "errors") await (await later("errors/tab"))?.showErrors(asked, app.search, await app.connecting, signal);
    if (!signal.aborted) setCurrent(true);
}

async function count(asked, summary) {
    const {signal} = app.counting = new AbortController();
    byId("firings").replaceChildren();
    try {
        await histogram.load({...asked, zone: view.zone}, view.split, summary, signal, (total) => pager.setTotal(total));
        await app.counted;
        if (!app.counts?.hasRules || signal.aborted) return;
        await (await later("alerts/history"))?.markHistogram(histogram.asked, {zone: view.zone, signal, open: () => go({page: "alerts"})});
    } catch (error) { if (!signal.aborted) histogram.fail(error); }
}

async function nothing(asked, label, signal) {
    const when = /^Last /.test(label) ? `in the ${label.toLowerCase()}` : `from ${rangeLabel(asked.from, asked.to, view.zone)}`;
    const timer = await (await later("shell/states"))?.nothingFound(app.search, asked, when, signal, {go, query, begin});
    if (timer) app.retry = timer;
}

function selectTenant(tenant) {
    // The audit log has streams of its own, so a query does not carry over.
    const fresh = [tenant, view.tenant].includes(auditTenant) && {text: "", trace: "", columns: null, dashboard: "", page: ""};
    history.pushState(null, "", address({tenant, at: null, ...fresh}));
    pager.reset();
    results.show([]);
    begin();
}

/// Shows an error where it can be corrected.
async function refused(error) {
    const hasResult = results.list.count > 0 && document.body.dataset.view === "lines", {status, message} = error;
    byId("result").classList.toggle("stale", hasResult || document.body.dataset.view !== "lines");
    if (status === 401 && /no org id/.test(message)) return (await later("shell/states"))?.askTenant((await app.connecting).tenants, selectTenant);
    const signIn = async () => {
        notice("");
        (await later("shell/signin"))?.signIn(error, begin);
    };
    if (status === 401) return signIn();
    if (status === 403 && credentials.authorization) return notice(message, signIn, "Sign in as another user");
    if (status === 503 && /starting/.test(message)) return wait(message);
    if (status === 400 && /^parse error/.test(message)) {
        if (hasResult) byId("found").replaceChildren("Showing previous results");
        return editor.wrong(message);
    }
    notice(hasResult ? `${message}\nShowing previous results.` : message, status === 0 || status >= 429 ? () => run() : null, "Try again");
    if (!(error instanceof Refusal)) console.error(error);
}

/// The server is replaying its WAL.
async function wait(reason) {
    (await later("shell/states"))?.starting(reason);
    setTimeout(async () => {
        try { await send("ready"); begin(); } catch (error) { wait(error.message); }
    }, 1000);
}

/// From the address to the first lines.
async function begin() {
    clearInterval(app.retry);
    stop();
    const {hash} = location;
    readAddress();
    credentials.tenant = view.tenant;
    editor.text = view.text;
    showParts(view.text);
    showRange();
    // The first query need not wait for this; whatever fails here fails there too, and is reported there.
    app.connecting = send("sigyn/api/v1/session").then(async (response) => { app.session = await response.json(); showRange(); return app.session; }, () => ({}));
    if (hash.startsWith("#setup=")) {
        // The secret must not stay in the history.
        history.replaceState(null, "", "#");
        show("page");
        return (await later("admin/setup"))?.showSetup(hash.slice("#setup=".length), begin);
    }
    app.counted = countAlerts();
    await run({isBack: true});
    if (!hash.includes("&changes=")) return;
    history.replaceState(null, "", hash);
    openChanges();
}

const on = (id, action) => byId(id).addEventListener("click", action);
function toggle(id) {
    const isExpanded = byId(id).getAttribute("aria-expanded") !== "true";
    byId(id).setAttribute("aria-expanded", isExpanded);
    return isExpanded;
}
byId("ask").addEventListener("submit", (event) => { event.preventDefault(); if (app.running) stop(); else typed(); });
byId("split").addEventListener("change", ({target}) => go({split: target.value}));
on("time", async () => (await later("editor/timebox"))?.openTimes(go));
for (const direction of ["earlier", "later", "wider"]) on(direction, () => go(moved(direction)));
for (const tab of tabs) on(`tab-${tab}`, () => go({tab}));
on("changed", openChanges);
on("alert", () => openNewAlert().catch(refused));
on("requests", () => showRequests(requestField(fields.all)));
on("logql-open", () => { toggle("logql-open"); showParts(editor.text); });
on("logql-edit", () => { query(app.search.query); editor.box.focus(); });
on("logql-copy", () => copy(app.search.query, "LogQL copied"));
on("tools-open", () => document.body.classList.toggle("tools", toggle("tools-open")));
on("order", () => go({order: view.order === "newest" ? "oldest" : "newest"}));
on("wrap", () => results.setWrapped(!results.list.isWrapped));
on("live", () => query(scopedText(), {live: !view.live}));
on("search", () => go({dashboard: "", page: ""}));
on("dashboards", () => go({dashboard: "first", page: "", variables: {}}));
for (const name of ["alerts", "send", "admin"]) on(name, () => go({page: name, section: "", dashboard: ""}));
on("fresh", () => app.live?.resume());
on("tenant-open", async () => (await later("shell/tenants"))?.openTenants(byId("tenant-open"), app.session, selectTenant));
on("export", async () => {
    const hasLoaded = !showsErrors();
    const lines = {query: shownSearch().query, total: hasLoaded ? pager.total : null, hasLoaded};
    (await later("lines/export"))?.openExport(byId("export"), {...lines, results, notice});
});
on("pin", async () => (await later("dashboards/add"))?.openAdd(byId("pin"), shownSearch(), go));
on("columns", async () => (await later("shell/menu"))?.openColumns(byId("columns"), results));
const result = () => ({...app, ...shownSearch(), entries: results.list.entries});
on("more", async () => (await later("shell/menu"))?.openMore(byId("more"), {later, go, show: query, session: app.session, result}));
applyTheme();
const watchAlerts = () => document.hidden || !app.connecting || countAlerts();
setInterval(watchAlerts, 15_000);
document.addEventListener("visibilitychange", watchAlerts);
addEventListener("popstate", () => begin());
const openKeys = async () => (await later("shell/menu"))?.openKeys();
listenToKeys({results, find, go, openKeys, stop: () => app.running && (stop(), true), hold: () => (app.live?.isPaused ? app.live.resume() : app.live?.pause(true))});
if (location.search || sessionStorage.getItem(signOnKey)) later("shell/signon").then((signOn) => signOn?.resume()).finally(begin); else begin();
