// The past of an alert that is being edited: its curve, and when it would have fired.
import {send} from "../common/api.js";
import {drawCurves, loadCurves} from "./curve.js";
import {el} from "../common/dom.js";
import {episodeTable} from "./history.js";
import {expression, guard, isCount, isFixed, ruleGroup, valueExpression} from "./rule.js";
import {plural} from "../common/text.js";
import {nowNanoseconds, second} from "../common/time.js";

/**
 * @typedef {import("./history.js").Episode & {error: string | null}} Episode
 * @typedef {import("./rule.js").Condition} Condition
 * @typedef {import("./curve.js").Curves} Curves
 */

const episodesListed = 5, hourSeconds = 3600;
/** Seconds between points: the default interval of rules, so that the curve has the peaks that a rule sees. */
const step = 60;

export class Backtest {
    box = el("div", {class: "backtest"});
    #request = new AbortController();
    /** @type {{key: string, curves: Curves} | null} another threshold needs no new curves */
    #cached = null;

    /**
     * @param {string} namespace
     * @param {string} zone
     * @param {(threshold: number) => void} choose
     */
    constructor(namespace, zone, choose) {
        this.namespace = namespace;
        this.zone = zone;
        this.choose = choose;
    }

    /** The labels of the curves that are drawn. */
    get groups() { return this.#cached?.curves.series.map(({labels}) => labels) ?? []; }

    stop() { this.#request.abort(); }

    /** @param {Error} error */
    fail(error) {
        this.stop();
        this.box.replaceChildren(el("p", {class: "wrong", role: "alert"}, error.message));
    }

    /** @type {(condition: Condition, pending: string, hours: number) => Promise<void>} */
    async run(condition, pending, hours) {
        this.stop();
        this.#request = new AbortController();
        const {signal} = this.#request, end = nowNanoseconds(), start = end - BigInt(hours * hourSeconds) * second;
        const key = `${hours} ${valueExpression(condition)}${guard(condition)}`;
        if (this.#cached?.key !== key) this.box.replaceChildren(el("p", {}, "Loading…"));
        try {
            const form = {group: ruleGroup(expression(condition), {name: "Alert", for: pending}), namespace: this.namespace, start, end};
            const [curves, {episodes}] = await Promise.all([
                this.#cached?.key === key ? this.#cached.curves : loadCurves(condition, start, end, step, signal),
                send("sigyn/api/v1/backtest", {form, signal}).then((response) => response.json()),
            ]);
            const failure = episodes.find((/** @type {Episode} */ {error}) => error)?.error;
            if (failure) throw new Error(failure);
            this.#cached = {key, curves};
            this.box.replaceChildren(...this.#chart(condition, curves, episodes), ...this.#episodes(episodes, condition));
        } catch (error) {
            if (!signal.aborted) this.fail(/** @type {Error} */ (error));
        }
    }

    /** @type {(condition: Condition, curves: Curves, episodes: Episode[]) => HTMLElement[]} */
    #chart(condition, curves, episodes) {
        return drawCurves(condition, curves, {
            zone: this.zone, width: this.box.clientWidth, episodes, hint: isFixed(condition) ? "" : "Click the chart to set the threshold",
            pick: (_series, _from, _to, value) => this.choose(Number((isCount(condition) ? Math.round(value) : value).toPrecision(3))),
        });
    }

    /** @type {(episodes: Episode[], condition: Condition) => HTMLElement[]} */
    #episodes(episodes, {measure}) {
        const latest = episodes.slice(-episodesListed).map((episode) => ({...episode, unit: measure?.unit}));
        const listed = episodes.length > episodesListed ? `; the last ${episodesListed} are listed` : "";
        const summary = episodes.length ? `Would have fired ${plural(episodes.length, "time")}${listed}.` : "Would not have fired.";
        return [el("p", {class: "summary", role: "status"}, summary), episodeTable(latest, this.zone)];
    }
}
