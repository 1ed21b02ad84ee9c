// Alerts and rules in words.
import { withUnit } from "../charts/units.js";
import { el } from "../common/dom.js";
import { plural } from "../common/text.js";
import { termName } from "../logql/plain.js";
import { looksLikeLogQL } from "../editor/syntax.js";

/**
 * @typedef {import("./api.js").Meaning} Meaning
 * @typedef {import("./api.js").Rule} Rule
 */

const queryLengthMax = 80;
const unreadable = /^(alertname$|error_(fingerprint|variant|title|resolved|surging)$|__)/;
/** @type {Record<string, string>} */
const timeUnits = { s: "second", m: "minute", h: "hour", d: "day", w: "week" };

/**
 * Labels are named as in a search, but with `@` only where two would share a name.
 * @param {import("./api.js").Labels} labels
 */
export function labelTerms(labels) {
    const names = Object.keys(labels).filter((name) => !unreadable.test(name));
    const terms = names.map(termName);
    return names.map((name, index) => {
        const shown = terms.includes(name) ? terms[index] : terms[index].replace(/^@/, "");
        return `${shown}=${labels[name]}`;
    });
}

/** @param {import("./api.js").Labels} labels an error has its title in place of its hashes */
export const labelText = (labels) => [labels.error_title, ...labelTerms(labels)].join(" ").trim();

/** @param {string} duration "5 minutes" for `5m` */
export function durationText(duration) {
    const [, count, unit] = /^(\d+)([smhdw])$/.exec(duration) ?? [];
    return unit ? plural(Number(count), timeUnits[unit]) : duration;
}

/** @type {(value: number, unit: string) => string} */
export const valueText = (value, unit) =>
    withUnit(unit === "percentunit" ? Number(value.toPrecision(3)) : value, unit);

/** @param {Meaning} meaning "error rate" */
export const measureText = ({ sentence }) =>
    /^The (.+?) (of `|is (above|below) )/.exec(sentence ?? "")?.[1] ?? "";

/** @param {string} search whether it is understood at a glance */
export const isReadable = (search) =>
    !looksLikeLogQL(search) || (search.length <= queryLengthMax && !search.includes("~"));

/** @param {Meaning} meaning */
export const limitText = ({ threshold, above, unit }) =>
    threshold === null ? "" : `${above ? "limit" : "minimum"} ${withUnit(threshold, unit)}`;

/** @type {(alert: import("./api.js").Alert, rule?: Rule) => string} "31% (limit 2%)" */
export function reading({ value }, rule) {
    if (!rule) return "";
    const text = valueText(Number(value), rule.meaning.unit);
    const limit = limitText(rule.meaning);
    return limit ? `${text} (${limit})` : `value ${text}`;
}

/** @param {Rule} rule "Created by ann, last changed by bob", or empty if neither is known */
export function authorsText({ createdBy, changedBy }) {
    if (!createdBy) return changedBy ? `Last changed by ${changedBy}` : "";
    const change = changedBy && changedBy !== createdBy ? `, last changed by ${changedBy}` : "";
    return `Created by ${createdBy}${change}`;
}

/**
 * The client chooses `createdBy`, so the authenticated name follows it if the two differ.
 * @param {import("./silences.js").Silence} silence
 */
export const silenceAuthor = ({ createdBy, author }) =>
    createdBy && author && author !== createdBy
        ? `${createdBy} (signed in as ${author})`
        : createdBy || author;

/** @param {string} text */
const code = (text) => el("code", { class: "search-text" }, text);

/** @param {string} text has code in backquotes */
const withCode = (text) =>
    text.split(/`(.*)`/s).map((part, index) => (index % 2 ? code(part) : part));

/** @param {Rule} rule its LogQL only if the server has no words for it */
export function ruleText({ meaning: { sentence, condition }, expr }) {
    if (/^\s*new_errors\(/.test(expr)) return "An error is new, surges or comes back";
    if (!sentence) return el("code", { class: "rule-query", title: expr }, expr);
    const { search } = condition;
    const [before, after] = sentence.split(` of \`${search}\``);
    if (after === undefined) return withCode(sentence);
    const lines = isReadable(search)
        ? code(search)
        : el("span", { title: search }, "the selected lines");
    return [before, " of ", lines, withCode(after)];
}
