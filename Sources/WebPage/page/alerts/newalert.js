// The dialog that creates an alerting rule from the current search, or edits a rule.
import {changeRule, styles} from "./api.js";
import {Backtest} from "./backtest.js";
import {blindness, Check, recipients} from "./checks.js";
import {dialog, el, toast} from "../common/dom.js";
import {translate} from "../logql/plain.js";
import {anyParser, fieldName, parse, quote, unquote} from "../logql/query.js";
import {defaults, expression, isFixed, ruleGroup} from "./rule.js";
import {range} from "../common/state.js";

/**
 * @typedef {import("./api.js").Labels} Labels
 * @typedef {import("./rule.js").Condition} Condition
 */

const namespace = "web-ui", typingPause = 300;

/** @type {(options: string[], selected: string) => HTMLSelectElement} */
const select = (options, selected) => el("select", {}, [...new Set([...options, selected])].map((value) => el("option", {value, selected: value === selected}, value || "none")));
/** @type {(text: string, control: HTMLElement, isWide?: boolean) => HTMLElement} */
const label = (text, control, isWide = false) => el("label", {class: isWide && "wide"}, text, control);
/** @type {(value: string | undefined, placeholder: string, more?: object) => HTMLInputElement} */
const input = (value, placeholder, more) => el("input", {value, placeholder, autocomplete: "off", ...more});

/** @param {Labels} labels */
const formatLabels = (labels) => Object.entries(labels).map(([name, value]) => `${name}=${/^[\w.-]+$/.test(value) ? value : quote(value)}`).join(", ");

/** @type {(text: string) => Labels} */
function parseLabels(text) {
    const pair = /([A-Za-z_]\w*)=("(?:[^"\\]|\\.)*"|[^\s,"]+)/g;
    if (/[^\s,]/.test(text.replace(pair, ""))) throw new Error('invalid labels: expected pairs such as team=payments, note="two words"');
    return Object.fromEntries([...text.matchAll(pair)].map(([, name, value]) => [name, value[0] === '"' ? unquote(value) : value]));
}

/**
 * @param {{condition: Partial<Condition> & {search: string, query: string}, rule?: import("./api.js").Rule, zone: string,
 *     fields: import("../logql/counts.js").Field[], done: () => unknown}} options `fields` are those of the loaded lines
 */
export async function openAlertDialog({condition: given, rule, zone, fields, done}) {
    await styles;
    /** @type {Condition} */
    const first = {...defaults, ...given};
    const isAlert = rule?.type !== "record";
    const {severity: firstSeverity = rule ? "" : "warning", sigyn_paused: paused, ...otherLabels} = rule?.labels ?? {};
    const name = input(rule?.name, "PaymentErrors", {required: true});
    const severity = select(isAlert ? ["page", "critical", "warning", "info"] : [], firstSeverity);
    const labels = input(formatLabels(otherLabels), "team=payments", {spellcheck: "false"});
    const summary = input(rule?.annotations.summary, "{{ $value }} errors in {{ $labels.service_name }}");
    const search = el("textarea", {rows: Math.min(6, Math.ceil(first.search.length / 80) || 1), spellcheck: "false", placeholder: "all lines"}, first.search);
    const op = select([">", "<"], first.op);
    const threshold = input(`${first.threshold}`, "", {type: "number", step: "any", required: true});
    const window = select(["1m", "5m", "15m", "1h"], first.window);
    const grouping = input(first.groups.map((field) => field.name).join(", "), "service_name, path", {spellcheck: "false", list: "group-names"});
    const pending = select(["0s", "1m", "5m", "15m"], rule?.for ?? "0s");
    const lateness = select(["0s", "15m", "1h", "6h", "1d"], rule?.maxLateness ?? "0s");
    lateness.options[0].textContent = "ignore";
    lateness.disabled = Boolean(rule && rule.groupSize > 1);
    lateness.title = lateness.disabled ? "max_lateness applies to the whole group" : "Also fire for lines that arrive up to this long after their timestamps";
    const period = select(["1h", "6h", "24h", "168h"], "24h");
    const parts = {op: label("Lines", op), threshold: label("Threshold", threshold), window: label("Within", window), grouping: label("Group by", grouping, true)};
    const expr = el("pre", {}), caveat = el("p", {}), problem = el("p", {class: "wrong", role: "alert"});
    const routing = new Check(), sight = new Check();
    const backtest = new Backtest(rule?.namespace ?? namespace, zone, (value) => {
        threshold.value = `${value}`;
        test();
    });
    // An input drops line feeds, so a summary that is not edited is taken from the rule.
    const firstSummary = summary.value;
    let timer = 0, latestTest = 0;

    /** @returns {Promise<Condition>} */
    async function condition() {
        const text = search.value.trim();
        // A translation depends on the stored logs, so a search that is not edited keeps its LogQL.
        const query = text === first.search.trim() ? first.query : (await translate(text, range())).query;
        const names = new Set(grouping.value.split(/[\s,]+/).filter(Boolean).map((word) => (word === "level" ? "detected_level" : fieldName([word]))));
        const groups = [...names].map((name) => ({name, sources: [...([...first.groups, ...fields].find((field) => field.name === name)?.sources ?? anyParser)]}));
        return {search: text, query, window: window.value, groups, op: op.value, threshold: Number(threshold.value), isComplete: first.isComplete};
    }

    /** @returns {Labels} */
    const ruleLabels = () => ({...(severity.value && {severity: severity.value}), ...parseLabels(labels.value), ...(paused && {sigyn_paused: paused})});

    const checkRouting = () => routing.run("the receivers", async (signal) =>
        recipients({...rule?.groupLabels, ...ruleLabels(), alertname: name.value.trim() || "NewAlert"}, backtest.groups, signal));

    /** @param {Condition} current */
    function showChoices(current) {
        const {isMetric} = parse(current.query);
        parts.op.childNodes[0].textContent = isMetric ? "Value" : "Lines";
        parts.op.hidden = parts.threshold.hidden = isFixed(current);
        parts.window.hidden = isMetric && !current.query.includes("$__");
        parts.grouping.hidden = isMetric;
        expr.textContent = expression(current);
        expr.hidden = expr.textContent === current.search;
        caveat.textContent = current.op === "<" && current.groups.length ? "A group without any line has no value, so it does not fire." : "";
    }

    async function test() {
        const number = ++latestTest;
        try {
            const current = await condition();
            if (number !== latestTest) return;
            showChoices(current);
            sight.run("for blindness", (signal) => blindness(expression(current), signal));
            if (!isAlert) return;
            await backtest.run(current, pending.value, Number.parseInt(period.value, 10));
            if (number === latestTest && backtest.groups.length) checkRouting();
        } catch (error) {
            if (number === latestTest) backtest.fail(/** @type {Error} */ (error));
        }
    }

    /** @param {Event} event */
    async function save(event) {
        event.preventDefault();
        submit.disabled = true;
        try {
            const current = await condition(), annotations = {...rule?.annotations};
            if (summary.value !== firstSummary) annotations.summary = summary.value.trim();
            if (!annotations.summary) delete annotations.summary;
            const details = {...rule, name: name.value.trim(), for: pending.value, maxLateness: lateness.value, labels: ruleLabels(), annotations};
            // A rule that was written by hand keeps its text, unless its condition is edited.
            const isUnchanged = rule && !rule.source && expression(current) === expression(first);
            const hasSource = !isUnchanged && expression(current) !== current.search;
            const texts = {definition: ruleGroup(isUnchanged ? rule.expr : expression(current), details), source: hasSource ? JSON.stringify(current) : undefined};
            await changeRule(rule ? "replace" : "add", rule ?? {namespace, group: details.name}, texts);
            box.close();
            toast(rule ? "Rule saved" : "Alert created. It is listed under Alerts.");
            done();
        } catch (error) {
            problem.textContent = /** @type {Error} */ (error).message;
            problem.scrollIntoView({block: "nearest"});
        }
        submit.disabled = false;
    }

    const changed = () => {
        clearTimeout(timer);
        timer = setTimeout(test, typingPause);
    };
    const title = rule ? "Edit rule" : "Create alert", submit = el("button", {class: "strong"}, rule ? "Save rule" : title);
    const form = el("form", {class: "alert-form", onsubmit: save},
        el("div", {class: "inputs", oninput: isAlert && checkRouting}, label("Name", name, true), isAlert && label("Severity", severity), label("Labels", labels, true)),
        isAlert && el("div", {class: "inputs"}, label("Summary", summary)),
        el("div", {class: "inputs", oninput: changed}, label("Search", search)),
        isAlert && el("div", {class: "inputs", oninput: changed}, Object.values(parts), label("Pending for", pending), label("Late lines", lateness), label("Backtest", period)),
        el("datalist", {id: "group-names"}, fields.map((field) => el("option", {value: field.name}))),
        sight.box, isAlert && backtest.box, expr, caveat, routing.box, problem, submit);
    const box = dialog(title, [form], () => {
        for (const part of [backtest, routing, sight]) part.stop();
        clearTimeout(timer);
        latestTest = 0;
    });
    name.focus();
    showChoices(first);
    if (isAlert) checkRouting();
    test();
}
