// Creates an alerting rule from the current query, and shows when it would have fired.
import {send} from "../common/api.js";
import {dialog, el, toast} from "../common/dom.js";
import {counting, parse, tokens, withIntervals} from "../logql/query.js";
import {number, plural} from "../common/text.js";
import {lasting, nowNanoseconds, second, spoken} from "../common/time.js";

/** @typedef {{labels: Record<string, string>, start: string, end: string | null, max: number | null, error: string | null}} Episode */

const namespace = "web-ui", episodesShown = 10;

/**
 * @param {string} query
 * @param {string} window
 * @param {string} comparison such as `> 10`
 */
export function expression(query, window, comparison) {
    const gap = query.includes("#") ? "\n" : " ";
    if (!parse(query).isMetric) return `sum(${counting(query, window).replace(/\n/g, gap)}) ${comparison}`;
    let depth = 0;
    const signs = tokens(query).filter(({text}) => {
        depth += Number(text === "(") - Number(text === ")");
        return !depth;
    }).map(({text}) => text);
    const filled = withIntervals(query, window, window);
    return signs.some((text) => /^([<>]=?|[=!]=)$/.test(text)) ? filled : `(${filled}${gap.trim() || gap === " " ? "" : gap}) ${comparison}`;
}

/** @param {{query: string, zone: string}} page */
export function openNewAlert({query, zone}) {
    /** @type {(options: string[], selected: string) => HTMLSelectElement} */
    const select = (options, selected) => el("select", {}, options.map((value) => el("option", {selected: value === selected}, value)));
    const name = el("input", {required: true, autocomplete: "off", placeholder: "PaymentErrors"}), threshold = el("input", {type: "number", step: "any", value: "0", required: true});
    const op = select([">", "<"], ">"), window = select(["1m", "5m", "15m", "1h"], "5m"), pending = select(["0s", "1m", "5m", "15m"], "0s"), period = select(["1h", "6h", "24h", "168h"], "24h");
    const expr = el("pre", {}), backtest = el("div", {class: "backtest", "aria-live": "polite"}), problem = el("p", {class: "wrong", role: "alert"}), receivers = el("p", {});
    const group = () => {
        const alert = name.value.trim() || "Alert";
        // Without any line, a count has no series, and "<" would never fire.
        const text = expression(query, window.value, `${op.value} ${Number(threshold.value)}`);
        expr.textContent = op.value === "<" && !parse(query).isMetric ? text.replace(/^(.*) (< \S+)$/s, "($1 or vector(0)) $2") : text;
        return JSON.stringify({name: alert, rules: [{alert, expr: expr.textContent, for: pending.value}]});
    };
    let request = new AbortController(), timer = 0;

    async function test() {
        request.abort();
        request = new AbortController();
        const {signal} = request, end = nowNanoseconds(), start = end - BigInt(Number.parseInt(period.value, 10)) * 3600n * second;
        backtest.replaceChildren(el("p", {}, "Loading…"));
        try {
            /** @type {{episodes: Episode[]}} */
            const {episodes} = await (await send("sigyn/api/v1/backtest", {form: {group: group(), namespace, start, end}, signal})).json();
            const failure = episodes.find(({error}) => error)?.error;
            if (failure) throw new Error(failure);
            const timeline = el("div", {class: "timeline"}, episodes.slice(-500).map((episode) => {
                const mark = el("i", {}), share = (/** @type {string | null} */ time) => (Number(BigInt(time ?? end) - start) / Number(end - start)) * 100;
                Object.assign(mark.style, {left: `${share(episode.start)}%`, right: `${100 - share(episode.end)}%`});
                return mark;
            }));
            const rows = episodes.slice(-episodesShown).reverse().map(({labels, start, end, max}) => el("tr", {},
                el("th", {scope: "row"}, spoken(BigInt(start), zone), el("small", {}, Object.entries(labels).filter(([name]) => name !== "alertname").map((pair) => pair.join("=")).join(" "))),
                el("td", {}, end ? `for ${lasting(BigInt(end) - BigInt(start))}` : "still firing"), el("td", {}, max === null ? "" : `max ${number(max)}`)));
            const summary = episodes.length ? `Would have fired ${plural(episodes.length, "time")}${episodes.length > episodesShown ? `; the last ${episodesShown} are listed` : ""}.` : "Would not have fired.";
            backtest.replaceChildren(el("p", {class: "summary"}, summary), timeline, el("table", {}, el("tbody", {}, rows)));
        } catch (error) {
            if (!signal.aborted) backtest.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
        }
    }

    /** @param {Event} event */
    async function create(event) {
        event.preventDefault();
        try {
            const path = `loki/api/v1/rules/${namespace}`, {data} = await (await send("prometheus/api/v1/rules")).json();
            if (data.groups.some((/** @type {{name: string, file: string}} */ group) => group.file === namespace && group.name === name.value.trim())) {
                throw new Error("An alert with this name already exists.");
            }
            await send(path, {method: "POST", body: group(), type: "application/yaml"});
            box.close();
            toast("Alert created. It is listed under ⋯, Rules.");
        } catch (error) { problem.textContent = /** @type {Error} */ (error).message; }
    }

    const changed = (/** @type {Event} */ {target}) => { if (target !== name) { group(); clearTimeout(timer); timer = setTimeout(test, 300); } };
    /** @type {(text: string, ...controls: HTMLElement[]) => HTMLElement} */
    const label = (text, ...controls) => el("label", {}, text, controls);
    const box = dialog("Create alert", [el("form", {class: "new-alert", onsubmit: create, oninput: changed},
        el("div", {class: "inputs"}, label("Name", name), label(parse(query).isMetric ? "Value" : "Lines", op), label("Threshold", threshold),
            (!parse(query).isMetric || query.includes("$__")) && label("Within", window), label("Pending for", pending), label("Backtest", period)),
        expr, backtest, receivers, problem, el("button", {class: "strong"}, "Create alert"))], () => { request.abort(); clearTimeout(timer); });
    name.focus();
    test();
    send("sigyn/api/v1/receivers").then(async (response) => {
        if (!(await response.json()).receivers.length) receivers.textContent = "No receiver is configured, so nobody will be notified.";
    }, () => {});
}
