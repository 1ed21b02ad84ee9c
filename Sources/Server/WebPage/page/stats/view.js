// The view of a search that ends in `| stats`: its result, below the controls that build it from the fields of its lines.
import {byId, copy, el, notice, say} from "../common/dom.js";
import {menuKeys, popUp} from "../common/popups.js";
import {cell, quoted, save, serverFlags} from "../lines/export.js";
import {addsFailureRate, clauseText, loadClause} from "./compose.js";
import {allSeries, button, chartTools, showChart, stepMenu} from "../charts/figure.js";
import {termName} from "../logql/plain.js";
import {summarise, unitOf} from "../fields/fields.js";
import {instantOf} from "../charts/plot.js";
import {loadStats, renderStats} from "./result.js";
import {read} from "../logql/search.js";
import {copyLink, iso, range, scope, shownRange} from "../common/state.js";
import {bytes, plural} from "../common/text.js";

/**
 * @typedef {import("./compose.js").Clause} Clause
 * @typedef {import("./result.js").Stats} Stats
 * @typedef {(changes: (latest: Clause) => Partial<Clause> | string) => unknown} Change
 *     takes new parts, or a whole search, for the clause that earlier clicks have left
 * @typedef {{name: string, isNumeric: boolean}} Field
 * @typedef {import("../search/page.js").SearchPage} Page
 */

const sampleSize = 500;
const numericFunctions = ["p50", "p95", "p99", "avg", "min", "max", "sum"];
const comparisons = {"": "nothing", "1d": "a day earlier", "1w": "a week earlier"};

/**
 * The fields of the newest lines.
 * @param {string} query
 * @returns {Promise<Field[]>}
 */
async function sampleFields(query) {
    const fields = summarise(await read({query, ...shownRange(), limit: sampleSize}));
    return fields.map((field) => ({name: termName(field.name), isNumeric: Boolean(unitOf(field))}));
}

/**
 * A button that opens a menu made of the fields.
 * @param {string} label
 * @param {string} query
 * @param {(fields: Field[]) => HTMLElement[]} items
 */
function fieldMenu(label, query, items) {
    const opener = button(`+ ${label}`, async () => {
        const menu = menuKeys(el("div", {class: "menu stats-menu", role: "group", "aria-label": label}, el("h2", {}, "Loading…")));
        const panel = popUp(menu, opener);
        const content = await sampleFields(query).then(items, (error) => [el("p", {class: "wrong"}, error.message)]);
        menu.replaceChildren(...content);
        menu.addEventListener("click", (/** @type {Event} */ {target}) => { if (/** @type {Element} */ (target).closest("button")) panel.close(); });
        panel.place();
        menu.querySelector("button")?.focus();
    }, {class: "small", "aria-haspopup": "true", "aria-expanded": "false"});
    return opener;
}

/** @type {(part: "measures" | "groups", text: string) => (latest: Clause) => Partial<Clause>} */
const adding = (part, text) => (latest) => (latest[part].includes(text) ? {} : {[part]: [...latest[part], text]});

/** @type {(latest: Clause, stats: Stats) => string} only a heading changes `sort`, and it writes the name and a direction */
const sortName = ({sort}, stats) => (sort === stats.clause.sort ? stats.sort.name : sort.replace(/ \w+$/, ""));

/** @type {(clause: Clause, index: number) => boolean} whether that measure must stay */
const isNeeded = ({measures, measureUses}, index) => measures.length === 1 || measureUses.some((uses) => uses.includes(index));

/** @type {(clause: Clause, query: string, change: Change) => HTMLElement} */
function measureMenu(clause, query, change) {
    const {measures} = clause;
    const rate = el("button", {
        type: "button", disabled: !clause.withErrorRate, onclick: () => change(({withErrorRate}) => withErrorRate ?? {}),
    }, addsFailureRate(clause) ? "failure rate" : "error rate");
    /** @type {(text: string, measure: string) => HTMLElement} */
    const offer = (text, measure) => el("button", {type: "button", "aria-label": measure, disabled: measures.includes(measure), onclick: () => change(adding("measures", measure))}, text);
    /** @param {Field} field */
    const row = ({name, isNumeric}) => el("div", {class: "stats-field"}, el("span", {}, name),
        isNumeric && numericFunctions.map((each) => offer(each, `${each}(${name})`)), offer("distinct", `count_distinct(${name})`));
    return fieldMenu("Measure", query, (fields) => [
        el("div", {class: "stats-field"}, el("span", {}, "lines"), offer("count", "count()"), rate),
        ...fields.sort((a, b) => Number(b.isNumeric) - Number(a.isNumeric)).map(row),
    ]);
}

/** @type {(clause: Clause, stats: Stats, change: Change) => HTMLElement} */
function builder(clause, stats, change) {
    const {groups, time} = clause;
    /** @type {(part: "measures" | "groups" | "filters", names: {name: string}[]) => HTMLElement[]} */
    const chips = (part, names) => clause[part].map((text, index) => {
        const isMeasure = part === "measures";
        const remove = () => change((latest) => {
            const place = latest[part].indexOf(text);
            return place < 0 || (isMeasure && isNeeded(latest, place)) ? {} : {
                filters: latest.filters.filter((_, at) => !isMeasure || !latest.filterUses[at].includes(place)),
                sort: names[index]?.name === sortName(latest, stats) ? "" : latest.sort,
                [part]: latest[part].filter((other) => other !== text),
            };
        });
        const isKept = isMeasure && isNeeded(clause, index);
        return el("span", {class: "stats-chip"}, text, !isKept && button("×", remove, {"aria-label": `Remove: ${text}`, title: "Remove"}));
    });
    /** @param {Field} field */
    const groupsOf = ({name, isNumeric}) => (isNumeric && !stats.by.some(({bucket}) => bucket) ? [name, `bucket(${name})`] : [name]);
    const groupMenu = fieldMenu("Group", stats.logql, (fields) => fields.flatMap(groupsOf).filter((name) => !groups.includes(name)).map((name) =>
        el("button", {type: "button", onclick: () => change(adding("groups", name))}, name)));
    const limits = [...new Set([5, 10, 20, 100, stats.limit])].sort((a, b) => a - b);
    const limit = el("select", {onchange: () => change(() => ({limit: limit.value}))}, limits.map((count) => el("option", {selected: count === stats.limit}, count)));
    const compared = clause.compares.join(", ");
    const periods = Object.entries({[compared]: `${compared} earlier`, ...comparisons}).sort();
    /** @type {(latest: Clause) => Partial<Clause>} */
    const comparing = (latest) => ({compares: compare.value.split(", ").filter(Boolean), sort: sortName(latest, stats).endsWith(" ago") ? "" : latest.sort});
    const compare = el("select", {onchange: () => change(comparing)},
        periods.map(([value, text]) => el("option", {value, selected: value === compared}, text)));
    return el("div", {class: "stats-builder"},
        chips("measures", stats.measures), measureMenu(clause, stats.logql, change), el("span", {}, "by"), chips("groups", stats.by), groupMenu,
        clause.filters.length > 0 && el("span", {}, "where"), chips("filters", []),
        groups.length > 0 && el("label", {}, "Limit", limit), el("label", {}, "Compare with", compare),
        el("div", {role: "group", "aria-label": "Result view"},
            button("Table", () => change(() => ({time: ""})), {"aria-pressed": !time}), button("Chart", () => change((latest) => ({time: latest.time || "time()"})), {"aria-pressed": Boolean(time)})));
}

/** @param {Stats} stats */
function exportCSV({by, measures, rows, step}) {
    const names = [...step ? ["time"] : [], ...[...by, ...measures].map(({name}) => name)];
    const lines = rows.flatMap((row) => row.points?.map(([time, ...values]) => [iso(instantOf(Number(time))), ...row.by, ...values]) ?? [[...row.by, ...row.values]]);
    save([names, ...lines].map((line) => `${line.map((value) => cell(String(value ?? ""))).join(",")}\n`), {extension: "csv", type: "text/csv"});
}

/** @type {(text: string, stats: Stats, page: Page) => void} */
function draw(text, stats, {app: {show: query, go}, narrow}) {
    const {clause} = stats, box = byId("chart"), {from, to} = shownRange();
    /** @type {Change} */
    const change = (changesOf) => narrow(async (search) => {
        const latest = search.text === text ? clause : await loadClause(search.text);
        const changes = changesOf(latest);
        return typeof changes === "string" ? {edits: [], text: changes} : {edits: [{stats: clauseText({...latest, ...changes})}]};
    });
    /** @type {(name: string, isDescending: boolean) => unknown} an earlier click may have removed the column, or sorted by it */
    const sort = (name, isDescending) => change((latest) => {
        const group = clause.groups[stats.by.findIndex((column) => column.name === name)];
        if (!latest.names.includes(name) && !latest.groups.includes(group)) return {};
        const [wanted, opposite] = isDescending ? ["desc", "asc"] : ["asc", "desc"];
        return {sort: `${name} ${latest.sort === `${name} ${wanted}` ? opposite : wanted}`};
    });
    const context = {from, to, zone: scope.zone, go, link: () => copyLink(), show: query, sort};
    const command = `logq query --from ${iso(from)} --to ${iso(to)}${serverFlags()} -- ${quoted(text)}`;
    const typedStep = clause.time.replace(/^\w+|[()\s]/g, "");
    const tools = chartTools(context, {
        step: stats.step ? stepMenu(typedStep, stats.step, (step) => change(() => ({time: `time(${step})`}))) : null,
        lines: () => query(clause.lines),
        csv: () => exportCSV(stats),
    });
    const copyCommand = () => copy(command, "Command copied");
    tools.append(button("Copy as a logq command", copyCommand, allSeries));
    const head = el("div", {class: "stats-head"}, builder(clause, stats, change), tools);
    const focused = box.contains(document.activeElement) && document.activeElement?.textContent;
    showChart((width) => [head, el("div", {class: "stats-result"}, renderStats(stats, {...context, width}))]);
    if (focused) Array.from(box.querySelectorAll("button, select"), (each) => /** @type {HTMLElement} */ (each)).find((each) => each.textContent === focused)?.focus();
}

/**
 * @param {import("../logql/plain.js").Translation} search
 * @param {import("../search/page.js").Context} context
 * @param {Page} page
 */
export async function runStats(search, context, page) {
    const {state, signal} = context, {text} = search, {from, to} = range();
    const stats = await loadStats(text, {from, to}, signal).catch((error) => {
        // These are the terms of the previous search.
        if (!signal.aborted) page.set({search: {...page.search, parts: []}});
        throw error;
    });
    Object.assign(state, {live: false, shown: {from, to}});
    page.accept({...search, query: stats.logql, parts: [], warnings: []}, "chart", context);
    page.arrived();
    draw(text, stats, page);
    const summary = `${plural(stats.groups, "group")} of ${plural(stats.lines, "line")}`;
    byId("found").replaceChildren(el("b", {}, stats.by.length ? summary : plural(stats.lines, "line")),
        el("span", {}, stats.cost.bytes ? ` · ${bytes(stats.cost.bytes)} read in ${stats.cost.seconds.toFixed(2)} s` : ""));
    if (stats.lines) notice(stats.warnings.join("\n"));
    else notice(["No lines match.", ...stats.warnings].join("\n"), () => context.show(stats.clause.lines), "Show why", true);
    say(summary);
}
