// What the server knows of alerts, and the changes that the Alerts page makes.
import { send } from "../common/api.js";
import { el } from "../common/dom.js";
import { loadStyles } from "../common/styles.js";
import { linkTo } from "../common/state.js";
import { instant, second } from "../common/time.js";
import { phrase } from "../logql/plain.js";
import { quote } from "../logql/query.js";

/**
 * @typedef {Record<string, string>} Labels
 * @typedef {{state: string, labels: Labels, annotations: Labels, value: string, activeAt: string,
 *     event?: boolean, silencedUntil?: string, namespace?: string, group?: string,
 *     revision?: string, incident?: string, statement?: string}} Alert a self-alert has no namespace
 * @typedef {{search: string, measure?: string, by?: string[], above?: string, below?: string,
 *     window?: string, min_count?: number, filter?: string, unusual?: boolean}} Condition
 *     the keys of a search rule
 * @typedef {{condition: Condition, isSearch: boolean, isMetric: boolean, sentence: string | null,
 *     unit: string, threshold: number | null, above: boolean | null, window: string | null,
 *     query: string | null}} Meaning `query` is that of the curve
 * @typedef {{namespace: string, group: string, revision: string, type: "alert" | "record",
 *     name: string, expr: string, meaning: Meaning, for: string, keepFiringFor: string,
 *     maxLateness: string, groupLabels: Labels, labels: Labels, annotations: Labels, state: string,
 *     lastError: string, undecided?: {since: string, reason: string}, readOnly?: string,
 *     partial?: boolean, definition: string, createdBy?: string, changedBy?: string,
 *     recommended?: string}} Rule
 *     `readOnly` is the reason; a partial rule may have hidden alerts;
 *     `definition` is its hash in the history of alerts; `recommended` is today's text
 *     of an edited recommended rule
 */

export const styles = loadStyles("alerts/alerts.css");
export const prefix = "sigyn/api/v1/";

/** @type {(path: string, signal?: AbortSignal) => Promise<any>} */
export const get = async (path, signal) => (await send(prefix + path, { signal })).json();

/**
 * Fails if somebody else has changed the rule since it was read.
 * @param {string} action
 * @param {{namespace: string, group: string, revision?: string}} rule
 * @param {{definition?: string}} [more]
 */
export const changeRule = (action, { namespace, group, revision }, more) =>
    send(`${prefix}alerts/rule`, { form: { action, namespace, group, revision, ...more } });

/** @param {Labels} labels */
export const selector = (labels) =>
    `{${Object.entries(labels)
        .map(([name, value]) => `${name}=${quote(value)}`)
        .join(", ")}}`;

/** @type {(labels: Labels) => Labels} those that tell the alerts of a rule apart */
export const ownLabels = (labels) =>
    Object.fromEntries(
        Object.entries(labels).filter(([name]) => !/^(alertname$|error_title$|__)/.test(name)),
    );

/**
 * The page of an alert, or of the error that it reports.
 * @type {(name: string, labels?: Labels, start?: bigint | string) => string}
 */
export function alertLink(name, labels = {}, start = 0n) {
    const {
        error_fingerprint: fingerprint,
        error_variant: variant,
        service_name: service,
    } = labels;
    if ((fingerprint || variant) && service) {
        const group = `${[fingerprint, variant].filter(Boolean).join(".")}@${service}`;
        const term = `error:${/^[\w./-]+$/.test(service) ? group : phrase(group)}`;
        return linkTo("error", { term });
    }
    return linkTo("alert", {
        term: name,
        labels: ownLabels(labels),
        at: Number(BigInt(start) / second),
    });
}

/**
 * A name may repeat, such as for two severities.
 * @param {Pick<Alert, "labels" | "namespace" | "group" | "revision"> &
 *     {definition?: string}} alert
 * @param {Rule[]} rules
 * @returns {Rule | undefined}
 */
export function ruleOf({ labels, namespace, group, revision, definition }, rules) {
    const named = rules.filter((rule) => rule.type === "alert" && rule.name === labels.alertname);
    const placed = named.filter((rule) => rule.namespace === namespace && rule.group === group);
    const found = placed.length ? placed : named;
    return (
        found.find((rule) => rule.revision === revision) ??
        found.find((rule) => rule.definition === definition) ??
        found.find((rule) => rule.labels.severity === labels.severity) ??
        found[0]
    );
}

/** @param {import("./incident.js").Incident} incident returns the member that stands for it now */
export const leadOf = ({ members }) =>
    members.find(({ state }) => state === "firing") ?? members[0];

/** @param {Alert} alert returns the period of its lines, if they arrived late */
export function periodOf({ annotations }) {
    const [from, end] = [annotations.sigyn_period_start, annotations.sigyn_period_end].map(
        (time) => Date.parse(time) && instant(time),
    );
    return from && end ? { from, to: end + second } : null;
}

/** @type {(text: string, onclick: () => unknown, isDisabled?: boolean) => HTMLElement} */
export const button = (text, onclick, isDisabled = false) =>
    el("button", { type: "button", class: "small", onclick, disabled: isDisabled }, text);

/**
 * A row of one of the page's lists.
 * @type {(state: string, content: unknown[], actions: unknown[]) => HTMLElement}
 */
export const row = (state, content, actions) =>
    el(
        "li",
        {},
        el("span", { class: `pill ${state}` }, state === "unknown" ? "waiting" : state),
        el("div", { class: "what" }, content),
        el("div", { class: "actions" }, actions),
    );
