// What the server knows of alerts, and the changes that the Alerts page makes.
import {send} from "../common/api.js";
import {el} from "../common/dom.js";
import {loadStyles} from "../common/styles.js";
import {termName} from "../logql/plain.js";
import {quote} from "../logql/query.js";

/**
 * @typedef {Record<string, string>} Labels
 * @typedef {{state: string, labels: Labels, annotations: Labels, value: string, activeAt: string,
 *     event?: boolean, silencedUntil?: string, namespace?: string,
 *     group?: string, lines?: string, linesFrom?: string}} Alert a self-alert has no namespace
 * @typedef {{namespace: string, group: string, groupSize: number, interval: string, revision: string, type: "alert" | "record", name: string,
 *     expr: string, source?: any, for: string, keepFiringFor: string, groupLabels: Labels, labels: Labels, annotations: Labels, state: string,
 *     lastError: string, readOnly?: string, maxLateness: string}} Rule `readOnly` is the reason
 */

export const styles = loadStyles("alerts/alerts.css");
export const prefix = "sigyn/api/v1/";

/** @type {(path: string, signal?: AbortSignal) => Promise<any>} */
export const get = async (path, signal) => (await send(prefix + path, {signal})).json();

/**
 * Fails if somebody else has changed the rule since it was read.
 * @param {string} action
 * @param {{namespace: string, group: string, revision?: string}} rule
 * @param {{definition?: string, source?: string}} [more]
 */
export const changeRule = (action, {namespace, group, revision}, more) => send(`${prefix}alerts/rule`, {form: {action, namespace, group, revision, ...more}});

/** @param {Labels} labels */
export const selector = (labels) => `{${Object.entries(labels).map(([name, value]) => `${name}=${quote(value)}`).join(", ")}}`;

/** @param {Labels} labels are named as in a search, but with `@` only where two would share a name */
export function labelText(labels) {
    const names = Object.keys(labels).filter((name) => name !== "alertname" && !name.startsWith("__"));
    const terms = names.map(termName);
    return names.map((name, index) => {
        const shown = terms.includes(name) ? terms[index] : terms[index].replace(/^@/, "");
        return `${shown}=${labels[name]}`;
    }).join(" ");
}

/** @param {string} time RFC 3339 */
export const instant = (time) => BigInt(Date.parse(time)) * 1_000_000n;

/** @type {(text: string, onclick: () => unknown, isDisabled?: boolean) => HTMLElement} */
export const button = (text, onclick, isDisabled = false) => el("button", {type: "button", class: "small", onclick, disabled: isDisabled}, text);

/**
 * A row of one of the page's lists.
 * @type {(state: string, content: unknown[], actions: unknown[]) => HTMLElement}
 */
export const row = (state, content, actions) =>
    el("li", {}, el("span", {class: `pill ${state}`}, state === "unknown" ? "waiting" : state), el("div", {class: "what"}, content), el("div", {class: "actions"}, actions));
