// What the list of services and a service's page have in common.
import { withUnit } from "../charts/units.js";
import { el, svg } from "../common/dom.js";
import { loadStyles } from "../common/styles.js";
import { plural, quoted, short } from "../common/text.js";
import { lasting, second } from "../common/time.js";
import { ago, stylesWith } from "../errors/parts.js";

/**
 * @typedef {import("./api.js").Service} Service
 * @typedef {import("./api.js").Outcomes} Outcomes
 */

export const styles = Promise.all([
    stylesWith("services/services.css"),
    loadStyles("services/table.css"),
]);

const sparkHeight = 20;
const noticeableRate = 0.01;
/** Lines that are this late are worth a remark. */
const lateSeconds = 300;
/** @type {Record<string, string>} */
const stateNames = {
    failing: "Failing",
    stopped: "Stopped",
    degraded: "Degraded",
    ok: "OK",
    quiet: "Quiet",
};
/** @type {Record<string, string>} */
export const kindNames = { load_balancer: "load balancer", distribution: "CloudFront" };

/** @param {string} environment any name is taken for production, unless it says otherwise */
export const isProduction = (environment) =>
    !/stag|dev|test|qa|uat|preview|review|sandbox|local|(pre|non)[-_]?prod/i.test(environment);

/** @param {Service} service */
export const isTroubled = ({ state }) => state !== "ok" && state !== "quiet";

/** @param {string} state */
export const stateBadge = (state) => el("span", { class: `health ${state}` }, stateNames[state]);

/** @param {import("./api.js").Identity} service */
export const nameOf = ({ name }) => name || "(no service)";

/** @param {Outcomes} outcomes "request" or "job", whichever it mostly has */
export const workOf = ({ outcomes, jobs }) => (jobs > outcomes / 2 ? "job" : "request");

/** @param {number | null | undefined} rate is never rounded to none or to all */
export function rateText(rate) {
    if (rate == null) return "–";
    if (rate > 0 && rate < 0.0001) return "<0.01%";
    if (rate > 0.999 && rate < 1) return ">99.9%";
    return `${Number((rate * 100).toFixed(rate < 0.01 ? 2 : 1))}%`;
}

/** @param {number | null} rate returns its class */
function rateTone(rate) {
    if (!rate) return "none";
    return rate >= noticeableRate ? "bad" : "";
}

/** @param {number | null | undefined} seconds */
export const timeTaken = (seconds) => withUnit(seconds, "s");

/** @type {(count: number, word: string) => string} */
export const counted = (count, word) => `${short(count)} ${word}${count === 1 ? "" : "s"}`;

/** @param {Outcomes} outcomes returns the failure rate of each step */
export const rateSteps = ({ outcomeSteps = [], failureSteps = [] }) =>
    outcomeSteps.map((count, index) => (count ? failureSteps[index] / count : null));

/**
 * A small chart with a bar for each step.
 * @param {import("./api.js").Steps} steps
 * @param {string} kind its class
 * @param {number} [least] the lowest top of the scale, so that small values look small
 */
export function spark(steps, kind, least = 0) {
    const top = Math.max(least, ...steps.map((value) => value ?? 0));
    const bars = steps.map((value, index) => {
        if (!value) return "";
        const height = Math.max(1, (value / top) * sparkHeight).toFixed(1);
        return `M${index * 3} ${sparkHeight}h2.4v-${height}h-2.4z`;
    });
    const attributes = {
        class: `spark ${kind}`,
        viewBox: `0 0 ${steps.length * 3} ${sparkHeight}`,
        preserveAspectRatio: "none",
        "aria-hidden": "true",
    };
    return svg("svg", attributes, svg("path", { d: bars.join("") }));
}

/**
 * The cells for traffic, failure rate and p95, each with its chart.
 * @param {Outcomes} outcomes
 * @param {(lines: import("./api.js").Lines) => string} link
 */
export function outcomeCells(outcomes, link) {
    const { failures, failureRate, p95, outcomeSteps = [], p95Steps = [] } = outcomes;
    const work = workOf(outcomes);
    const failed = `${plural(failures, `failed ${work}`)}`;
    const rate = { href: link("failures"), title: failed, class: rateTone(failureRate) };
    const slowest = { href: link("slowest"), title: `Show the slowest ${work}s` };
    return [
        cell("Traffic", spark(outcomeSteps, "traffic"), [
            el("a", { href: link("outcomes") }, counted(outcomes.outcomes, work)),
        ]),
        cell("Failure rate", spark(rateSteps(outcomes), "failures", 0.1), [
            el("a", rate, rateText(failureRate)),
        ]),
        p95 === null
            ? blank("p95", "No duration is logged")
            : cell("p95", spark(p95Steps, "latency"), [el("a", slowest, timeTaken(p95))]),
    ];
}

/** @type {(label: string, chart: Element | string, content: unknown[]) => HTMLElement} */
export const cell = (label, chart, content) =>
    el("td", { class: "metric", "data-label": label }, el("div", {}, content, chart));

/** @type {(label: string, title: string) => HTMLElement} */
export const blank = (label, title) =>
    el("td", { class: "metric blank", "data-label": label, title }, "–");

/** @param {Service} service returns what is wrong with the delivery of its lines */
export function deliveryNotes({ latenessSeconds, rejections }) {
    const notes = (rejections ?? []).map(({ reason, explanation, entries, last }) =>
        el(
            "small",
            { class: "wrong" },
            `${plural(entries, "line")} rejected, last `,
            ago(last),
            quoted("span", {}, `: ${explanation || reason}`),
        ),
    );
    if (latenessSeconds !== null && latenessSeconds >= lateSeconds) {
        const delay = lasting(BigInt(Math.round(latenessSeconds / 60)) * 60n * second);
        notes.push(el("small", {}, `Its lines arrive ${delay} late`));
    }
    return notes;
}

/** @type {(title: unknown, aside: unknown, ...content: unknown[]) => HTMLElement} */
export const section = (title, aside, ...content) =>
    el("section", {}, el("div", { class: "heading" }, el("h3", {}, title), aside), content);

/**
 * Lets the rest of a page appear if one of its sources fails.
 * @template T
 * @param {string} subject
 * @param {Promise<T>} loading
 * @param {string[]} problems receives the failure
 * @returns {Promise<T | undefined>}
 */
export const optional = (subject, loading, problems) =>
    loading.catch((error) => {
        if (error.name !== "AbortError") problems.push(`Cannot load ${subject}: ${error.message}`);
        return undefined;
    });

/**
 * Shows the first rows, and a button for the others.
 * @template T
 * @param {HTMLElement} list receives the rows
 * @param {T[]} items
 * @param {(item: T) => HTMLElement} row
 * @param {number} count
 */
export function firstRows(list, items, row, count) {
    list.replaceChildren(...items.slice(0, count).map(row));
    const onclick = () => {
        list.append(...items.slice(count).map(row));
        list.children[count].querySelector("a")?.focus();
        // A refresh would fold the list again.
        list.dataset.busy = "true";
        button.remove();
    };
    const text = `Show all ${items.length}`;
    const button = el("button", { type: "button", class: "quiet more", onclick }, text);
    return items.length > count ? button : "";
}

/** @param {string[]} texts requests that were sent together state the same with other times */
export const distinct = (texts) => [
    ...new Map(texts.map((text) => [text.replace(/\d/g, ""), text])).values(),
];
