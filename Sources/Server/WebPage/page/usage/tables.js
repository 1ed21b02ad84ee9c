// The tables of the usage page.
import {el, svg} from "../common/dom.js";
import {dialog} from "../common/popups.js";
import {auditTenant, linkTo, scope} from "../common/state.js";
import {appendPattern} from "../fields/placeholders.js";
import {bytes, number, percent, plural} from "../common/text.js";
import {lasting, nowNanoseconds, second, spoken} from "../common/time.js";
import {termName} from "../logql/plain.js";
import {openRulePreview} from "./rule.js";

/**
 * @typedef {{lines: number, bytes: number, storedBytes: number}} Amounts
 * @typedef {Amounts & {tenant: string, value: string | null, linesPerDay: number[], bytesPerDay: number[], lastQueried: string | null}} Row
 * @typedef {{name: string, action: string, selector: string | null, rate?: number, after?: string}} Rule
 * @typedef {{tenant: string, dailyQuotaBytes: number, ingestedTodayBytes: number, sizeMaxBytes: number, storedBytes: number, ingestRules?: Rule[]}} Quota
 * @typedef {{days: string[], by: string | null, total: Amounts, rows: Row[], other: (Amounts & {rows: number}) | null, tenants: Quota[],
 *     trackedSince: string}} Usage
 * @typedef {Amounts & {tenant: string, value: string, selector: string, lastQueried?: string | null,
 *     patterns?: (Amounts & {pattern: string, share: number, selector: string | null, ruleSelector: string | null})[]}} Service
 */

/// The share of a limit at which the server raises a self-alert.
const warningShare = 0.8;
const chart = {width: 120, height: 20}, minute = 60n * second;

/** @type {(names: string[], rows: HTMLElement[]) => HTMLElement} */
const table = (names, rows) => el("table", {}, el("thead", {}, el("tr", {}, names.map((name) => el("th", {scope: "col"}, name)))), el("tbody", {}, rows));

/** @type {(head: unknown, ...cells: unknown[]) => HTMLElement} */
const row = (head, ...cells) => el("tr", {}, el("th", {scope: "row"}, head), cells.map((cell) => el("td", {}, cell)));

/** @type {(share: number, tone?: string) => HTMLElement} */
function bar(share, tone = "") {
    const fill = el("i", {});
    fill.style.width = `${Math.min(share, 1) * 100}%`;
    return el("span", {class: `share ${tone}`}, percent(share), el("span", {}, fill));
}

/** @param {string | null | undefined} time */
function lastQueried(time) {
    if (!time) return "no record";
    const age = nowNanoseconds() - BigInt(time);
    return age < minute ? "just now" : `${lasting(age - (age % minute))} ago`;
}

/** @param {string} time */
export const trackedSince = (time) => `Queries have been recorded since ${spoken(BigInt(time), scope.zone)}.`;

/** @type {(name: string, days: string[], row: Row) => HTMLElement} */
function perDay(name, days, {linesPerDay, bytesPerDay}) {
    const most = Math.max(1, ...bytesPerDay), step = chart.width / days.length;
    const bars = bytesPerDay.map((count, index) => {
        const height = count ? Math.max(1, (count / most) * chart.height) : 0;
        return svg("rect", {x: index * step, y: chart.height - height, width: step * 0.8, height});
    });
    const figures = () => days.map((day, index) => row(day, number(linesPerDay[index]), bytes(bytesPerDay[index]))).reverse();
    const onclick = () => dialog(`${name} per day`, [el("div", {class: "days"}, table(["Day (UTC)", "Lines", "Raw"], figures()))]);
    return el("button", {type: "button", class: "quiet trend", title: "Show the daily figures", "aria-label": `Daily figures of ${name}`, onclick},
        svg("svg", {viewBox: `0 0 ${chart.width} ${chart.height}`, "aria-hidden": "true"}, ...bars));
}

export class Tables {
    mayApply = false;

    /** @param {boolean} hasTenants whether rows name their tenant */
    constructor(hasTenants) { this.hasTenants = hasTenants; }

    /** @type {(item: {tenant: string, value: string | null}) => string} */
    #name({tenant, value}) {
        if (value === null) return this.hasTenants || tenant === auditTenant ? tenant : "All logs";
        return value || "(without this label)";
    }

    /** @type {(item: {tenant: string, value: string | null}, query?: string) => unknown[]} */
    #title(item, query) {
        const name = query ? this.#link(item.tenant, query, this.#name(item)) : this.#name(item);
        return [name, this.hasTenants && item.value !== null && el("small", {}, item.tenant)];
    }

    /** @type {(tenant: string, query: string, content: unknown) => HTMLElement} */
    #link(tenant, query, content) {
        const search = {text: query, typed: "24h", tenant: this.hasTenants || tenant === auditTenant ? tenant : ""};
        return el("a", {href: linkTo("search", search)}, content);
    }

    /** @param {Usage} usage */
    amounts({days, by, total, rows, other}) {
        // Before the first flush nothing is stored.
        const measure = total.storedBytes ? "storedBytes" : "bytes";
        const figures = (/** @type {Amounts} */ item) =>
            [number(item.lines), bytes(item.bytes), bytes(item.storedBytes), bar(item[measure] / (total[measure] || 1))];
        const query = (/** @type {Row} */ {value}) => (value ? `{${by}=${JSON.stringify(value)}}` : undefined);
        return table([termName(by ?? "Tenant"), "Raw per day", "Lines", "Raw", "Stored", total.storedBytes ? "Share of stored" : "Share of raw", "Last queried"], [
            ...rows.map((item) => row(this.#title(item, query(item)), perDay(this.#name(item), days, item), ...figures(item), lastQueried(item.lastQueried))),
            ...(other ? [row(plural(other.rows, "smaller row"), "", ...figures(other), "")] : []),
        ]);
    }

    /** @param {Quota[]} quotas */
    quotas(quotas) {
        const use = (/** @type {number} */ used, /** @type {number} */ limit) => {
            if (!limit) return [bytes(used), "no limit"];
            const tone = used >= limit ? "full" : used >= limit * warningShare ? "near" : "";
            return [`${bytes(used)} of ${bytes(limit)}`, bar(used / limit, tone)];
        };
        return table(["Tenant", "Ingested today (UTC)", "Daily quota", "Stored", "Size limit"], quotas.map((quota) =>
            row(this.#name({tenant: quota.tenant, value: null}), ...use(quota.ingestedTodayBytes, quota.dailyQuotaBytes), ...use(quota.storedBytes, quota.sizeMaxBytes))));
    }

    /** @param {Quota[]} tenants */
    rules(tenants) {
        return table(["Rule", "Action", "Selector"], tenants.flatMap(({tenant, ingestRules = []}) => ingestRules.map(({name, action, selector, rate, after}) =>
            row(this.#title({tenant, value: name}), (rate ? `keep ${percent(rate)}` : action) + (after ? ` after ${after}` : ""),
                selector ? el("code", {}, selector) : ""))));
    }

    /** @param {Service} service */
    patterns(service) {
        const rows = (service.patterns ?? []).map(({pattern, lines, storedBytes, share, selector, ruleSelector}) => {
            const text = el("code", {});
            appendPattern(text, pattern);
            if (!selector || !ruleSelector) return row(text, number(lines), bytes(storedBytes), bar(share), "too general");
            const onclick = () => openRulePreview({tenant: service.tenant, service: service.value, selector, ruleSelector, pattern, mayApply: this.mayApply});
            const reduce = el("button", {type: "button", class: "small", title: "Preview a rule that drops or samples these lines", onclick}, "Reduce…");
            return row(this.#link(service.tenant, selector, text), number(lines), bytes(storedBytes), bar(share), reduce);
        });
        return [el("h4", {}, this.#title(service), el("small", {}, `${bytes(service.storedBytes)} stored`)), table(["Pattern", "Lines", "Stored", "Share of service", "Rule"], rows)];
    }

    /** @type {(by: string, services: Service[]) => HTMLElement} */
    unqueried(by, services) {
        return table([termName(by), "Lines", "Raw", "Stored", "Last queried"], services.map((service) =>
            row(this.#title(service), number(service.lines), bytes(service.bytes), bytes(service.storedBytes), lastQueried(service.lastQueried))));
    }
}
