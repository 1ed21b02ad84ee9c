// The past of an alert that is being edited: its curve, and when it would have fired.
import { send } from "../common/api.js";
import { dropDown, el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { plural } from "../common/text.js";
import { nowNanoseconds, second } from "../common/time.js";
import { prefix } from "./api.js";
import { drawCurves } from "./curve.js";
import { episodeTable } from "./history.js";

/**
 * @typedef {import("./api.js").Meaning} Meaning
 * @typedef {import("./api.js").Labels} Labels
 * @typedef {{meaning: Meaning, expr: string, suggested: string | null, warnings: string[],
 *     episodes: (import("./history.js").Episode & {error: string | null})[],
 *     curve: {step: number, total: number, series: {labels: Labels, points: [number, number][]}[]}
 * }} Preview
 */

const episodesListed = 5;
const hourSeconds = 3600;
const periods = { 1: "Last hour", 6: "Last 6 hours", 24: "Last 24 hours", 168: "Last 7 days" };

/** @type {(rule: object, form: object, signal?: AbortSignal) => Promise<any>} */
async function request(rule, form, signal) {
    const group = JSON.stringify({ name: "Alert", rules: [{ alert: "Alert", ...rule }] });
    return (await send(`${prefix}backtest`, { form: { group, ...form }, signal })).json();
}

/**
 * What the server makes of a condition. It reads no lines.
 * @type {(condition: import("./api.js").Condition) => Promise<{meaning: Meaning, expr: string}>}
 */
export const interpret = (condition) => request(condition, { preview: "parse" });

/**
 * The time before the first value is left out, so that the logs of a new service fill the chart.
 * @type {(curve: Preview["curve"], now: bigint) => import("./curve.js").Curves}
 */
function curvesOf({ step, series, total }, now) {
    const seconds = Number(now / second);
    const firsts = series.flatMap(
        ({ points }) => (points.find(([, value]) => value) ?? points[0])?.[0] ?? [],
    );
    const first = Math.min(seconds, ...firsts);
    const end = first + Math.floor((seconds - first) / step) * step;
    const start = Math.min(first - step, end - Math.ceil(hourSeconds / step) * step);
    const visible = series.map(({ labels, points }) => ({
        labels,
        points: new Map(points.filter(([time]) => time > start)),
    }));
    return { series: visible, total, grid: { start, end, step } };
}

export class Backtest {
    #period = dropDown(Object.entries(periods), "24", {
        class: "period",
        "aria-label": "Backtest",
    });
    #result = el("div", {}, el("p", {}, "Testing it on the stored logs…"));
    box = el("div", { class: "backtest" }, this.#period, this.#result);
    /** @type {Labels[]} the labels of the curves */
    groups = [];

    /**
     * @param {string} namespace
     * @param {(threshold: number, meaning: Meaning) => void} choose
     */
    constructor(namespace, choose) {
        this.namespace = namespace;
        this.choose = choose;
    }

    /** @param {Error} error */
    fail(error) {
        this.#result.ariaBusy = "false";
        this.#result.replaceChildren(el("p", { class: "wrong", role: "alert" }, error.message));
    }

    /** @type {(rule: object, signal: AbortSignal) => Promise<Preview>} */
    async run(rule, signal) {
        const end = nowNanoseconds();
        const start = end - BigInt(Number(this.#period.value) * hourSeconds) * second;
        const form = { preview: true, namespace: this.namespace, start, end };
        this.#result.ariaBusy = "true";
        /** @type {Preview} */
        const preview = await request(rule, form, signal);
        const { meaning, curve, episodes } = preview;
        const failure = episodes.find(({ error }) => error)?.error;
        if (failure) throw new Error(failure);
        const chart = drawCurves(meaning, curvesOf(curve, end), {
            episodes,
            hint: meaning.threshold === null ? "" : "Click to set the threshold",
            pick: (_series, _from, _to, value) => this.choose(value, meaning),
        });
        this.groups = curve.series.map(({ labels }) => labels);
        this.#result.replaceChildren(this.#verdict(preview), ...chart);
        this.#result.ariaBusy = "false";
        return preview;
    }

    /** @param {Preview} preview */
    #verdict({ episodes, meaning: { unit } }) {
        if (!episodes.length) return el("p", { class: "summary" }, "Would not have fired.");
        const latest = episodes.slice(-episodesListed).map((episode) => ({ ...episode, unit }));
        return el(
            "details",
            { open: Boolean(this.#result.querySelector("details[open]")) },
            el(
                "summary",
                { class: "summary" },
                `Would have fired ${plural(episodes.length, "time")}.`,
            ),
            episodeTable(latest, scope.zone),
        );
    }
}
