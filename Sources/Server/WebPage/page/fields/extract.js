// The dialog that makes a field of a value in plain text, by adding an `extract:` term.
import { styles } from "../alerts/api.js";
import { Check } from "../alerts/checks.js";
import { el, verbatim } from "../common/dom.js";
import { dialog } from "../common/popups.js";
import { largestTitle, wrapLines } from "./fields.js";
import { phrase, translate } from "../logql/plain.js";
import { read } from "../logql/search.js";
import { shownRange, states } from "../common/state.js";
import { unitInName } from "../charts/named-units.js";

/**
 * @typedef {{line: string, value: string, before: string}} Selected
 *     `before` is what the row shows before the value
 */

const contextMax = 200;
const examplesMax = 5;
const exampleLengthMax = 60;
const piece = /<\w+>|[\p{L}\w]+(?:[.:-]\d\w*)*|./gsu;
/** Pieces that differ from line to line, or that a pattern cannot spell. */
const variable = /\d|<\w|[^\t\P{Cc}]/u;

/** @param {Selected} selected the occurrence that has most of the row's text before it */
function offsetOf({ line, value, before }) {
    for (let length = contextMax; length > 0; length--) {
        const context = before.slice(-length);
        const at = line.indexOf(context + value);
        if (at >= 0) return at + context.length;
    }
    return line.indexOf(value);
}

/** @type {(line: string, prefix: string) => number} where its first match ends */
const endOf = (line, prefix) =>
    prefix.split("<_>").reduce((at, literal) => line.indexOf(literal, at) + literal.length, 0);

/**
 * @type {(line: string, offset: number) => string} the shortest pattern from a word to the offset
 */
function prefixOf(line, offset) {
    const pieces = line.slice(0, offset).slice(-contextMax).match(piece) ?? [];
    let prefix = "";
    for (const text of pieces.reverse()) {
        if (!prefix || !variable.test(text)) prefix = text + prefix;
        else if (!prefix.startsWith("<_>")) prefix = `<_>${prefix}`;
        if (/^\p{L}/u.test(prefix) && endOf(line, prefix) === offset) break;
    }
    return prefix;
}

/** @type {(selected: Selected) => {name: string, pattern: string}} */
export function suggest(selected) {
    const { line, value } = selected;
    const offset = offsetOf(selected);
    const prefix = prefixOf(line, offset);
    const rest = line.slice(offset + value.length).split(/[\r\n]/)[0];
    const [unitText = "", unitWord = ""] = /^ ?([a-z]+)\b/.exec(rest) ?? [];
    const hasUnit = /\d$/.test(value) && unitInName(unitWord);
    const unit = hasUnit ? unitWord : "";
    const pieces = rest.slice(0, contextMax).match(piece) ?? [];
    // The first occurrence of the suffix ends the value.
    let suffix = "";
    for (const text of unit ? [unitText] : pieces) {
        suffix += text;
        if (line.indexOf(suffix, offset) === offset + value.length) break;
    }
    const word = /([A-Za-z]\w{2,})\W*$/.exec(prefix)?.[1].toLowerCase() ?? "value";
    const name = unit ? `${word}_${unit}` : word;
    return { name, pattern: `${prefix}<${name}>${suffix}` };
}

/** @param {string} pattern */
const editsFor = (pattern) => [{ terms: `extract:${phrase(pattern)}` }];

/** @type {(pattern: string) => Promise<import("../logql/plain.js").Translation>} */
const searchWith = (pattern) => translate(states.search.text, {}, { edits: editsFor(pattern) });

/** @type {(selected: Selected, narrow: import("../logql/plain.js").Narrow) => Promise<void>} */
export async function openExtract(selected, narrow) {
    await styles;
    const first = suggest(selected);
    const examples = new Check();
    const typing = { ...verbatim, required: true };
    const pattern = el("input", { ...typing, value: first.pattern });
    let capture = first.name;
    const name = el("input", {
        ...typing,
        value: capture,
        pattern: "[A-Za-z]\\w*",
        oninput: () => {
            if (!name.validity.valid) return;
            pattern.value = pattern.value.replace(`<${capture}>`, `<${name.value}>`);
            capture = name.value;
        },
    });
    const preview = () =>
        examples.run("the pattern", async (signal) => {
            const { query } = await searchWith(pattern.value);
            const entries = await read({ query, ...shownRange(), limit: examplesMax }, signal);
            const values = entries.flatMap(
                ({ parsed }) => parsed[capture]?.slice(0, exampleLengthMax) ?? [],
            );
            if (values.length) {
                return { text: `Newest values: ${values.join(", ")}`, isWarning: false };
            }
            return {
                text: `No line gets the field ${capture}: change the pattern or the name.`,
                isWarning: true,
            };
        });
    const isNumber = /^-?\d/.test(selected.value);
    const sort = isNumber && el("button", {}, `${largestTitle(first.name)} first`);
    /** @param {SubmitEvent} event */
    const onsubmit = (event) => {
        event.preventDefault();
        const order = event.submitter === sort ? `by:${capture}` : states.search.order;
        const { value } = pattern;
        searchWith(value).then(() => {
            box.close();
            if (event.submitter === sort) wrapLines();
            const columns = [...new Set([...(states.search.columns ?? []), capture])];
            narrow(editsFor(value), { order, columns });
        }, preview);
    };
    const form = el(
        "form",
        { class: "alert-form", onsubmit, oninput: preview },
        el("div", { class: "inputs" }, el("label", {}, "Name", name)),
        el("div", { class: "inputs" }, el("label", {}, "Pattern", pattern)),
        el("p", {}, "The search keeps the lines that fit. <_> skips any text."),
        examples.box,
        el("div", { class: "confirm" }, el("button", { class: "strong" }, "Add field"), sort),
    );
    const box = dialog("Extract field", [form], () => examples.stop());
    name.focus();
    name.select();
    preview();
}
