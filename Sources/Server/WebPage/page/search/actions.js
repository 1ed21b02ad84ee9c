// What the Search page does on request: its tools, a chart and a live tail.
import { byId, el, later, notice, say } from "../common/dom.js";
import { address, copyLink, range, scope, shownRange, states } from "../common/state.js";
import { bytes, number } from "../common/text.js";
import { traceKey } from "../lines/line.js";

/** @typedef {import("./page.js").SearchPage} Page */

const state = states.search;

/** @param {Page} page */
export async function openQueries({ app, editor }) {
    await (await later(() => import("../editor/saved.js")))?.openQueries(
        editor.text.trim(),
        app.show,
        await app.connecting,
    );
}

/** @type {(page: Page, choice?: string) => Promise<void>} `choice` is that of a link */
export async function openChanges({ search, narrow, question }, choice) {
    const shown = { ...question(), isPlain: search.plain };
    (await later(() => import("../fields/changes.js")))?.openChanges(
        { ...shown, zone: scope.zone, narrow },
        choice,
    );
}

/** @param {Page} page */
export async function openAlert({ app, search, fields }) {
    const options = { search: search.text, fields: fields.all, done: app.countAlerts };
    await (await later(() => import("../alerts/newalert.js")))?.openAlertDialog(options);
}

/** @param {Page} page */
export async function openExport({ search, pager, results }) {
    (await later(() => import("../lines/export.js")))?.openExport(byId("export"), {
        search,
        query: pager.query ?? search.query,
        total: pager.total,
        results,
        notice,
    });
}

/** @param {Page} page */
export async function openAdd({ app, search }) {
    await (await later(() => import("../dashboards/add.js")))?.openAdd(
        byId("pin"),
        search,
        app.navigate,
    );
}

/** @param {Page} page */
export async function openColumns({ results }) {
    (await later(() => import("../shell/menu.js")))?.openColumns(byId("columns"), results);
}

/**
 * Resolves to undefined if the user has cancelled, or has run something else meanwhile.
 * @template T
 * @param {Page} page
 * @param {(module: typeof import("../lines/related.js"), signal: AbortSignal) => Promise<T>} find
 */
async function findRelated(page, find) {
    page.finding?.abort();
    const finding = new AbortController();
    page.finding = finding;
    const { signal } = finding;
    const cancel = () => {
        finding.abort();
        notice("");
    };
    notice("Following the IDs…", cancel, "Cancel", true);
    try {
        const module = await later(() => import("../lines/related.js"));
        const found = module ? await find(module, signal) : undefined;
        return signal.aborted ? undefined : found;
    } catch (error) {
        if (!signal.aborted) throw error;
    } finally {
        if (page.finding === finding) page.finding = undefined;
    }
}

/** @type {(page: Page, entry: import("../logql/search.js").Entry) => Promise<void>} */
export async function followTrace(page, entry) {
    const found = await findRelated(page, (module, signal) => module.requestLines(entry, signal));
    if (!found) return;
    await page.app.navigate(found.href);
    if (!found.isPartial || address() !== found.href || !byId("notice").hidden) return;
    notice("This request has too many lines or IDs to follow all of its IDs.", null, "", true);
}

/** @type {(page: Page, field?: import("../logql/counts.js").Field) => Promise<void>} */
export async function showRequests(page, field) {
    await page.editing;
    const question = page.question();
    const fields = page.fields.all.filter(({ name }) => traceKey.test(name));
    fields.sort((a, b) => b.lines - a.lines);
    const found = await findRelated(page, ({ sameValues, sameRequests }, signal) =>
        field ? sameValues(question, field, signal) : sameRequests(question, fields, signal),
    );
    if (found === null) notice("These lines have no request or trace ID.", null, "", true);
    if (!found) return;
    const { text, note } = found;
    const columns = ["service_name", (field ?? fields[0])?.name].filter(Boolean);
    await page.app.show(text, { columns, order: "newest", tab: "lines" });
    if (note && state.text === text && byId("notice").hidden) notice(note);
}

/** @type {(page: Page, signal: AbortSignal) => Promise<void>} */
export async function runChart(page, signal) {
    const module = await later(() => import("../charts/chart.js"));
    if (!module || signal.aborted) return;
    state.shown = range();
    const { app, narrow, search } = page;
    const hooks = { go: app.go, show: app.show, narrow, link: () => copyLink() };
    const { count, warnings, summary } = await module.runMetric(
        search,
        shownRange(),
        signal,
        hooks,
    );
    page.arrived();
    const { totalBytesProcessed: size, execTime } = summary;
    byId("found").replaceChildren(
        el("b", {}, count ? `${number(count)} series` : "No data"),
        size ? ` · ${bytes(size)} read in ${execTime.toFixed(2)} s` : "",
    );
    notice(warnings.join("\n"));
    say(`${number(count)} series shown`);
}

/** @type {(page: Page, signal: AbortSignal) => Promise<void>} */
export async function runTail(page, signal) {
    const { app, results } = page;
    const [module, overview] = await Promise.all([
        later(() => import("../lines/live.js")),
        later(() => import("./tail.js")),
    ]);
    if (!module || !overview || signal.aborted) return;
    page.arrived();
    results.show([]);
    const live = new module.Live({
        query: state.query,
        list: results.list,
        first(/** @type {import("../logql/search.js").Entry[]} */ entries) {
            results.show(entries);
            overview.showTail(page, live);
        },
        tick: () => overview.showTail(page, live),
        failed(/** @type {Error} */ error) {
            state.live = false;
            page.set({ hasHistogram: false });
            byId("found").replaceChildren(el("b", {}, "Live tail stopped"));
            app.refused(/** @type {import("../common/api.js").Refusal} */ (error));
        },
    });
    page.live = live;
    state.shown = {
        get from() {
            return live.range.from;
        },
        get to() {
            return live.range.to;
        },
    };
}
