// The dialog that creates an alerting rule from the current search, or edits a rule.
import {changeRule, styles} from "./api.js";
import {Backtest} from "./backtest.js";
import {blindness, Check, recipients} from "./checks.js";
import {dialog, el, toast} from "../common/dom.js";
import {unitOf} from "../fields/fields.js";
import {MeasureInputs} from "./measure.js";
import {termName} from "../logql/plain.js";
import {parse, quote, unquote} from "../logql/query.js";
import {defaults, expression, isCount, isFixed, ruleGroup} from "./rule.js";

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

/** @param {import("./rule.js").Subject} subject a ratio is typed as a percentage */
const scaleOf = ({measure}) => (measure?.unit === "percentunit" ? 100 : 1);
/** @param {number} value loses the error of binary fractions */
const rounded = (value) => Number(value.toPrecision(15));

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
 *     fields: {name: string, values: Map<string, number>}[], done: () => unknown}} options `fields` are those of the loaded lines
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
    const inputs = new MeasureInputs(first, fields.filter(unitOf).map((field) => termName(field.name)));
    const op = select([">", "<"], first.op);
    const threshold = input(`${rounded(first.threshold * scaleOf(first))}`, "", {type: "number", step: "any", required: true});
    const window = select(["1m", "5m", "15m", "1h"], first.window);
    const minimum = input(`${first.minimum}`, "", {type: "number", min: 0, title: "With fewer lines in the window, the alert does not fire"});
    const pending = select(["0s", "1m", "5m", "15m"], rule?.for ?? "0s");
    const lateness = select(["0s", "15m", "1h", "6h", "1d"], rule?.maxLateness ?? "0s");
    lateness.options[0].textContent = "ignore";
    lateness.disabled = Boolean(rule && rule.groupSize > 1);
    lateness.title = lateness.disabled ? "max_lateness applies to the whole group" : "Also fire for lines that arrive up to this long after their timestamps";
    const period = select(["1h", "6h", "24h", "168h"], "24h");
    const parts = {op: label("Lines", op), threshold: label("Threshold", threshold), window: label("Within", window), minimum: label("Minimum lines", minimum)};
    const measured = el("div", {class: "inputs"}, label("Measure", inputs.measure), label("Group by", inputs.grouping));
    const expr = el("pre", {}), caveat = el("p", {class: "caution"}), problem = el("p", {class: "wrong", role: "alert"});
    const logql = el("details", {}, el("summary", {}, "LogQL"), expr);
    const routing = new Check(), sight = new Check();
    const backtest = new Backtest(rule?.namespace ?? namespace, zone, (value) => {
        threshold.value = `${rounded(value * scale)}`;
        test();
    });
    // An input drops line feeds, so a summary that is not edited is taken from the rule.
    const firstSummary = summary.value;
    let timer = 0, latestTest = 0, scale = 1, suggestedName = "";

    /** @returns {Promise<Condition>} */
    async function condition() {
        const {warnings: _, ...subject} = await inputs.subject();
        return {
            ...subject, window: window.value, op: op.value, isComplete: first.isComplete,
            threshold: rounded(Number(threshold.value) / scaleOf(subject)), minimum: Number(minimum.value),
        };
    }

    /** @returns {Labels} */
    const ruleLabels = () => ({...(severity.value && {severity: severity.value}), ...parseLabels(labels.value), ...(paused && {sigyn_paused: paused})});

    const checkRouting = () => routing.run("the receivers", async (signal) =>
        recipients({...rule?.groupLabels, ...ruleLabels(), alertname: name.value.trim() || "NewAlert"}, backtest.groups, signal));

    /** @type {(current: Condition, warnings?: string[]) => void} */
    function showChoices(current, warnings = []) {
        const {isMetric} = parse(current.query);
        const unit = current.measure?.unit.replace("percentunit", "%");
        scale = scaleOf(current);
        parts.threshold.childNodes[0].textContent = unit ? `Threshold (${unit})` : "Threshold";
        parts.op.childNodes[0].textContent = isCount(current) ? "Lines" : "Value";
        parts.minimum.hidden = !current.denominator;
        if (name.value === suggestedName) name.value = suggestedName = current.measure?.name ?? "";
        parts.op.hidden = parts.threshold.hidden = isFixed(current);
        parts.window.hidden = isMetric && !current.query.includes("$__");
        measured.hidden = isMetric;
        expr.textContent = expression(current);
        logql.hidden = expr.textContent === current.search;
        // A count is zero for a group that has only earlier lines.
        const hasOffset = current.series?.includes("] offset ") && !current.series.includes("| unwrap ");
        const gaps = current.op === "<" && current.groups.length && !hasOffset ? ["A group without any line has no value, so it does not fire."] : [];
        caveat.textContent = [...warnings, ...gaps].join("\n");
    }

    async function test() {
        const number = ++latestTest;
        try {
            const {warnings} = await inputs.subject(), current = await condition();
            if (number !== latestTest) return;
            showChoices(current, warnings);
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
        el("div", {oninput: changed}, el("div", {class: "inputs"}, label("Search", inputs.search)), isAlert && measured),
        isAlert && el("div", {class: "inputs", oninput: changed}, Object.values(parts), label("Pending for", pending), label("Late lines", lateness), label("Backtest", period)),
        el("datalist", {id: "group-names"}, fields.map((field) => el("option", {value: termName(field.name)}))),
        sight.box, isAlert && backtest.box, logql, routing.box, el("div", {class: "save"}, caveat, problem, submit));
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
