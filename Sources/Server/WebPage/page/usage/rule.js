// Previews an ingest rule that drops or samples the lines of a pattern, and applies it.
import {incidental, send} from "../common/api.js";
import {Check} from "../alerts/checks.js";
import {copy, el, toast} from "../common/dom.js";
import {dialog} from "../common/popups.js";
import {readers} from "./readers.js";
import {change} from "./settings.js";
import {bytes, number, plural} from "../common/text.js";

/**
 * @typedef {{lines: number, bytes: number}} Size
 * @typedef {{rule: string, selected: Size, saved: Size, levels: Record<string, number>, examples: {before: {line: string}, after: object | null}[], warnings?: string[]}} Preview
 */

const examplesShown = 3, nameLengthMax = 48, typingMilliseconds = 300;
const severeLevel = /^(warn|err|crit|fatal|panic|alert|emerg)/i;
/// The fraction of lines that each choice keeps.
const choices = [["0", "Drop all"], ["0.01", "Keep 1%"], ["0.1", "Keep 10%"], ["0.5", "Keep 50%"]];

/** @type {(service: string, pattern: string) => string} */
const ruleName = (service, pattern) =>
    (`${service} ${pattern.replaceAll("<_>", " ")}`.toLowerCase().match(/[a-z0-9]+/g) ?? ["rule"]).join("-").slice(0, nameLengthMax);

/** @type {(tenant: string, rule: string) => string} */
const overrides = (tenant, rule) => `overrides:\n  ${JSON.stringify(tenant)}:\n    ingest_rules:\n${rule.trimEnd().replace(/^/gm, "      ")}\n`;

/** @type {(tenant: string, selector: string, signal: AbortSignal) => Promise<number>} the lines that count in a failure rate */
async function countOutcomes(tenant, selector, signal) {
    const form = {query: `${selector} | outcomes | operation_kind!="probe" | stats count()`, since: "24h"};
    const {rows} = await (await send("sigyn/api/v1/stats", {form, signal, more: {...incidental, "X-Scope-OrgID": tenant}})).json();
    return rows[0]?.values[0] ?? 0;
}

/** @param {Preview} preview */
function effect({selected, saved, levels, examples, warnings = []}) {
    const counts = Object.entries(levels).sort((a, b) => b[1] - a[1]);
    const isAlarming = counts.some(([level]) => severeLevel.test(level));
    const byLevel = counts.map(([level, lines]) => `${number(lines)} ${level === "unknown" ? "without a level" : level}`).join(", ");
    const dropped = examples.filter(({after}) => !after).slice(0, examplesShown);
    return [
        el("p", {class: "summary"}, `In the last 24 hours it would have dropped ${number(saved.lines)} of ${plural(selected.lines, "line")}: ${bytes(saved.bytes)} before compression.`),
        counts.length ? el("p", {class: isAlarming ? "wrong" : null}, `By level: ${byLevel}.`) : "",
        ...warnings.map((text) => el("p", {class: "wrong"}, text)),
        el("table", {"aria-label": "Examples of dropped lines"}, el("tbody", {}, dropped.map(({before}) => el("tr", {}, el("th", {scope: "row"}, el("code", {}, before.line)))))),
    ];
}

/** @param {{tenant: string, service: string, selector: string, ruleSelector: string, pattern: string, mayApply: boolean}} lines `ruleSelector` spares warnings and errors */
export function openRulePreview({tenant, service, selector, ruleSelector, pattern, mayApply}) {
    const rate = el("select", {}, choices.map(([value, text]) => el("option", {value, selected: value === "0.1"}, text)));
    const field = el("input", {placeholder: "trace_id", autocomplete: "off", autocapitalize: "off", spellcheck: "false"});
    const levels = el("select", {onchange: () => checkReaders()}, el("option", {value: "keep"}, "Keep them all"), el("option", {value: "reduce"}, "Reduce them too"));
    const result = el("div", {class: "backtest", "aria-live": "polite"}), yaml = el("pre", {});
    const copyButton = el("button", {type: "button", onclick: () => copy(yaml.textContent, "Rule copied")}, "Copy rule");
    const apply = el("button", {class: "strong"}, "Apply"), problem = el("p", {class: "wrong", role: "alert"});
    const skew = el("input", {type: "checkbox", required: true}), skewText = el("span", {});
    const skewBox = el("label", {class: "wrong skew"}, skew, skewText);
    let request = new AbortController(), timer = 0;
    const affected = new Check();
    const chosenSelector = () => (levels.value === "keep" ? ruleSelector : selector);

    function checkReaders() {
        affected.box.textContent = "Checking dashboards and rules…";
        affected.run("dashboards and rules", (signal) => readers(tenant, chosenSelector(), signal));
    }

    function definition() {
        const action = rate.value === "0" ? {action: "drop"} : {action: "sample", rate: rate.value, by: field.value.trim()};
        return {name: ruleName(service, pattern), selector: chosenSelector(), ...action};
    }

    async function preview() {
        request.abort();
        request = new AbortController();
        const {signal} = request;
        const form = {...definition(), since: "24h"};
        result.replaceChildren(el("p", {}, "Loading…"));
        try {
            /** @type {Preview} */
            const response = await (await send("sigyn/api/v1/ingest_rules/preview", {form, signal, more: {...incidental, "X-Scope-OrgID": tenant}})).json();
            const outcomes = await countOutcomes(tenant, form.selector, signal);
            skewText.textContent = ` ${number(outcomes)} of these lines are requests or jobs. Without them, the failure rate of ${service} will be wrong, and its alerts may page or stay silent. I accept that.`;
            result.replaceChildren(...effect(response), outcomes && mayApply ? skewBox : "");
            yaml.textContent = overrides(tenant, response.rule);
            copyButton.disabled = apply.disabled = false;
        } catch (error) {
            if (!signal.aborted) result.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
        }
    }

    /** @param {number} delay */
    function schedule(delay) {
        request.abort();
        clearTimeout(timer);
        field.disabled = rate.value === "0";
        copyButton.disabled = apply.disabled = true;
        timer = setTimeout(preview, delay);
    }

    /** @param {Event} event */
    async function onsubmit(event) {
        event.preventDefault();
        // Enter in the field must not start to drop lines.
        if (!mayApply || document.activeElement === field) return;
        try {
            await change(tenant, "ingest_rules", {form: definition()});
            box.close();
            toast("The rule applies to new lines within seconds");
        } catch (error) {
            problem.textContent = /** @type {Error} */ (error).message;
        }
    }

    function onclose() {
        affected.stop();
        request.abort();
        clearTimeout(timer);
    }

    const form = el("form", {class: "alert-form", onsubmit, oninput: (/** @type {Event} */ {target}) => target === skew || schedule(typingMilliseconds)},
        el("div", {class: "inputs"}, el("label", {}, "Action", rate), el("label", {}, "Keep together by field", field), el("label", {}, "Warnings and errors", levels)),
        affected.box, result,
        el("details", {open: !mayApply}, el("summary", {}, "As a rule for the overrides file"), yaml, copyButton),
        el("p", {}, mayApply ? "The rule applies to new lines, until you switch it off on this page. Lines that it drops cannot be recovered."
            : "Only an administrator of the whole server can apply the rule."), problem, mayApply && apply);
    const box = dialog("Reduce these lines", [form], onclose);
    schedule(0);
    checkReaders();
}
