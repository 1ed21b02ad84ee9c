// A rule on the Alerts page: its search, state, curve and history, and what can be done with it.
import {alertLink, button, changeRule, row, selector} from "./api.js";
import {drawCurves, loadCurves} from "./curve.js";
import {el, notice} from "../common/dom.js";
import {dialog} from "../common/popups.js";
import {episodeTable} from "./history.js";
import {openAlertDialog} from "./newalert.js";
import {quote} from "../logql/query.js";
import {openSilence} from "./silences.js";
import {edited, translate} from "../logql/plain.js";
import {plural} from "../common/text.js";
import {authorsText, labelText, ruleText} from "./words.js";

/**
 * @typedef {import("./api.js").Rule} Rule
 * @typedef {import("./page.js").Page} Page
 */

const episodesListed = 5;
/** @type {Map<string, boolean>} the rules that the user has expanded or collapsed */
const expanded = new Map();

/** @param {Rule} rule */
function describe(rule) {
    const {sigyn_paused: _, ...labels} = {...rule.groupLabels, ...rule.labels};
    return [
        rule.partial && "only the results of your streams are shown",
        rule.for !== "0s" && `for ${rule.for}`,
        /^[1-9]/.test(rule.maxLateness) && `lines up to ${rule.maxLateness} late`, labelText(labels),
        rule.group === rule.name ? rule.namespace : `${rule.namespace} / ${rule.group}`, authorsText(rule),
    ].filter(Boolean).join(" · ");
}

/** @param {import("./api.js").Meaning} meaning */
async function searchOf({condition: {search, measure = "count()", by = []}}) {
    if ((measure === "count()" && !by.length) || (await translate(search)).kind !== "lines") return search;
    return edited(search, [{stats: by.length ? `${measure} by ${by.join(", ")}` : measure}]);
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

/** @type {(rule: Rule, page: Page) => void} */
function offerRecommended(rule, page) {
    const note = "This rule was edited, so it stays as it is. The recommended text is updated with Sigyn:";
    const replace = () => {
        box.close();
        page.change(() => changeRule("replace", rule, {definition: rule.recommended}), "Rule replaced");
    };
    const box = dialog(`Recommended ${rule.name}`, [el("p", {}, note), el("pre", {class: "rule-text"}, rule.recommended), el("div", {class: "confirm"},
        el("button", {type: "button", class: "strong", disabled: Boolean(rule.readOnly), onclick: replace}, "Replace rule"),
        el("button", {type: "button", onclick: () => box.close()}, "Cancel"))]);
}

/** @type {(box: HTMLElement, rule: Rule, page: Page) => Promise<void>} */
async function showDetails(box, rule, {from, to, zone, signal, episodes, openEnd, show}) {
    const stored = `last_over_time({__metric__=${quote(rule.name)}} | logfmt | unwrap value [5m])`;
    const drawn = rule.type === "record" ? {...rule.meaning, query: stored, threshold: null} : rule.meaning;
    const own = episodes.filter(({name, namespace, group}) => name === rule.name && namespace === rule.namespace && group === rule.group);
    const chart = el("div", {class: "curve"}, el("p", {}, "Loading…"));
    const fired = own.length ? `Fired ${plural(own.length, "time")} in this range.` : `No firing${rule.partial ? " for your streams" : ""} in the history of this range.`;
    const history = rule.type === "alert" ? [el("p", {}, fired), episodeTable(own.slice(-episodesListed), zone, openEnd)] : [];
    box.replaceChildren(chart, ...history);
    /** @type {import("../charts/plot.js").Options["pick"]} */
    const pick = (series) => (rule.type === "alert" ? location.assign(alertLink(rule.name, series?.labels)) : show(stored));
    try {
        const curves = await loadCurves(drawn, {from, to}, signal), hint = `Click for the ${rule.type === "alert" ? "alert" : "query"}`;
        chart.replaceChildren(...drawCurves(drawn, curves, {episodes: own, hint, pick}));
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
    const key = JSON.stringify([rule.namespace, rule.group, rule.name]), isLocked = Boolean(rule.readOnly);
    const details = el("div", {class: "rule-details"});
    /** @param {boolean} isOpen */
    function expand(isOpen) {
        name.setAttribute("aria-expanded", `${isOpen}`);
        details.hidden = !isOpen;
        if (isOpen && !details.firstChild) showDetails(details, rule, page);
    }
    const name = el("button", {type: "button", class: "name", title: "Curve and history", onclick: () => {
        expanded.set(key, details.hidden);
        expand(details.hidden);
    }}, rule.name);
    const item = row(rule.state, [
        name, el("p", {}, ruleText(rule)), el("small", {}, describe(rule)),
        rule.undecided && el("p", {class: "caution"}, `Undecided: ${rule.undecided.reason}.`),
        rule.lastError && el("p", {class: "wrong"}, rule.lastError), isLocked && el("small", {}, `Read-only: ${rule.readOnly}.`),
    ], [
        button("Search", () => searchOf(rule.meaning).then(page.show, (error) => notice(error.message))),
        button("Edit", () => openAlertDialog({rule, done: page.refresh}), isLocked),
        rule.recommended && button("Recommended text", () => offerRecommended(rule, page)),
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
