// A rule on the Alerts page: its search, state, curve and history, and what can be done with it.
import {button, changeRule, labelText, row, selector} from "./api.js";
import {drawCurves, loadCurves} from "./curve.js";
import {dialog, el} from "../common/dom.js";
import {stepFor} from "../charts/histogram.js";
import {episodeTable} from "./history.js";
import {openAlertDialog} from "./newalert.js";
import {quote} from "../logql/query.js";
import {conditionOf, guard, isCount, isFixed, valueExpression} from "./rule.js";
import {openSilence} from "./silences.js";
import {plural} from "../common/text.js";
import {withUnit} from "../charts/units.js";
import {linesOf} from "../logql/metric.js";

/**
 * @typedef {import("./api.js").Rule} Rule
 * @typedef {import("./rule.js").Condition} Condition
 * @typedef {import("./page.js").Page} Page
 */

const pointsMax = 240, episodesListed = 5;
/** @type {Map<string, boolean>} the rules that the user has expanded or collapsed */
const expanded = new Map();

/** @type {(rule: Rule, condition: Condition) => string} */
function describe(rule, condition) {
    const {op, threshold, window, groups, measure, minimum} = condition;
    const value = measure ? `${measure.name} ${op} ${withUnit(threshold, measure.unit)} in ${window}` : `value ${op} ${threshold}`;
    const limit = isCount(condition) ? `${op} ${plural(threshold, "line")} in ${window}` : value;
    const {sigyn_paused: _, ...labels} = {...rule.groupLabels, ...rule.labels};
    return [
        !isFixed(condition) && limit, guard(condition) && `of at least ${plural(minimum, "line")}`,
        groups.length && `by ${groups.map(({name}) => name).join(", ")}`, rule.for !== "0s" && `for ${rule.for}`,
        rule.maxLateness !== "0s" && `lines up to ${rule.maxLateness} late`, labelText(labels), `every ${rule.interval}`, rule.group === rule.name ? rule.namespace : `${rule.namespace} / ${rule.group}`,
    ].filter(Boolean).join(" · ");
}

/** @type {(rule: Rule, action: "pause" | "delete", page: Page) => void} */
function confirm(rule, action, page) {
    const [verb, done] = action === "pause" ? ["Pause", "Rule paused"] : ["Delete", "Rule deleted"];
    const firing = page.alerts.filter(({namespace, group, labels, state, event}) =>
        !event && namespace === rule.namespace && group === rule.group && labels.alertname === rule.name && state !== "pending").length;
    const notes = [
        action === "pause" ? "The rule is not evaluated until you resume it, also after a restart." : "This cannot be undone. Its history and recorded values are kept.",
        firing > 0 && `${plural(firing, "firing alert")} will end: receivers that were notified get a resolution, and an Alertmanager lets ${firing > 1 ? "them" : "it"} expire.`,
        action === "pause" && (rule.type === "alert" ? "To stop only the notifications, use a silence." : "Its series will have a gap."),
    ];
    const box = dialog(`${verb} ${rule.name}?`, [notes.filter(Boolean).map((text) => el("p", {}, text)), el("div", {class: "confirm"},
        el("button", {type: "button", class: action === "pause" ? "strong" : "danger", onclick: () => {
            box.close();
            page.change(() => changeRule(action, rule), done);
        }}, `${verb} rule`),
        el("button", {type: "button", onclick: () => box.close()}, "Cancel"))]);
}

/** @type {(box: HTMLElement, rule: Rule, condition: Condition, page: Page) => Promise<void>} */
async function showDetails(box, rule, condition, {from, to, zone, signal, episodes, openEnd, show}) {
    const step = Math.max(1, stepFor(from, to, pointsMax));
    const stored = `last_over_time({__metric__=${quote(rule.name)}} | logfmt | unwrap value [${Math.max(step, 300)}s])`;
    const drawn = rule.type === "record" ? {...condition, query: stored} : condition;
    const own = episodes.filter(({name, namespace, group}) => name === rule.name && namespace === rule.namespace && group === rule.group);
    const chart = el("div", {class: "curve"}, el("p", {}, "Loading…"));
    const fired = own.length ? `Fired ${plural(own.length, "time")} in this range.` : "No firing in the history of this range.";
    const history = rule.type === "alert" ? [el("p", {}, fired), episodeTable(own.slice(-episodesListed).map((episode) => ({...episode, name: ""})), zone, openEnd)] : [];
    box.replaceChildren(chart, ...history);
    /** @type {import("../charts/plot.js").Options["pick"]} */
    const pick = (series, start, end) => {
        const lines = rule.type === "alert" && linesOf(valueExpression(condition), series?.labels);
        if (lines) show(lines.query, {from: start - 300_000_000_000n, to: end}); else show(drawn.query);
    };
    try {
        const curves = await loadCurves(drawn, from, to, step, signal), hint = `Click for the ${rule.type === "alert" ? "lines" : "query"}`;
        chart.replaceChildren(...drawCurves(drawn, curves, {zone, width: Math.max(200, chart.clientWidth), episodes: own, hint, pick}));
    } catch (error) {
        if (!signal.aborted) chart.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
    }
}

/**
 * @param {Rule} rule
 * @param {boolean} isProminent its details are shown at first
 * @param {Page} page
 */
export function ruleRow(rule, isProminent, page) {
    const condition = conditionOf(rule), key = JSON.stringify([rule.namespace, rule.group, rule.name]), isLocked = Boolean(rule.readOnly);
    const details = el("div", {class: "rule-details"});
    /** @param {boolean} isOpen */
    function expand(isOpen) {
        name.setAttribute("aria-expanded", `${isOpen}`);
        details.hidden = !isOpen;
        if (isOpen && !details.firstChild) showDetails(details, rule, condition, page);
    }
    const name = el("button", {type: "button", class: "name", title: "Curve and history", onclick: () => {
        expanded.set(key, details.hidden);
        expand(details.hidden);
    }}, rule.name);
    const item = row(rule.state, [
        name, el("code", {}, condition.search || "all lines"), el("small", {}, describe(rule, condition)),
        rule.lastError && el("p", {class: "wrong"}, rule.lastError), isLocked && el("small", {}, `Read-only: ${rule.readOnly}.`),
    ], [
        button("Search", () => page.show(condition.search)),
        button("Edit", () => openAlertDialog({condition, rule, zone: page.zone, fields: [], done: page.refresh}), isLocked),
        rule.state === "paused"
            ? button("Resume", () => page.change(() => changeRule("resume", rule), "Rule resumed"), isLocked)
            : button("Pause", () => confirm(rule, "pause", page), isLocked),
        rule.type === "alert" && button("Silence", () => openSilence({selector: selector({alertname: rule.name})}, page), !page.mayChange),
        button("Delete", () => confirm(rule, "delete", page), isLocked),
    ]);
    item.append(details);
    expand(expanded.get(key) ?? isProminent);
    return item;
}
