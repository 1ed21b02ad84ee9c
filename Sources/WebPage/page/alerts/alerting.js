// Rules with their alerts, the receivers' health, and silences.
import {send} from "../common/api.js";
import {dialog, el, toast} from "../common/dom.js";
import {plural} from "../common/text.js";
import {lasting, nowNanoseconds} from "../common/time.js";

/**
 * @typedef {{labels: Record<string, string>, state: string, activeAt: string}} Alert
 * @typedef {{name: string, query: string, state?: string, health: string, lastError: string, alerts?: Alert[]}} Rule
 * @typedef {{name: string, kind: string, health: string, lastError: string, waiting?: number}} Receiver
 * @typedef {{id: string, selector: string, comment: string, createdBy: string, startsAt: string, endsAt: string,
 *     status: {state: string}, matchingAlerts: number}} Silence
 * @typedef {{groups: {name: string, rules: Rule[]}[], receivers: Receiver[], silences: Silence[]}} Status
 */

const own = "sigyn/api/v1/";
const alertsShown = 20;

/** @returns {Promise<Status>} */
export async function status() {
    const [rules, {receivers}, {silences}] = await Promise.all(
        ["prometheus/api/v1/rules", `${own}receivers`, `${own}silences`].map(async (path) => (await send(path)).json()));
    return {groups: rules.data.groups, receivers, silences};
}

/**
 * @param {Status} known
 * @returns {number} the rules and receivers that fail
 */
export const failing = ({groups, receivers}) => [...groups.flatMap(({rules}) => rules), ...receivers].filter(({health}) => health === "err").length;

/** @param {string} time */
function distance(time) {
    const difference = nowNanoseconds() - BigInt(Date.parse(time)) * 1_000_000n;
    return lasting(difference < 0n ? -difference : difference);
}

/** @param {Record<string, string>} labels */
const selector = (labels) => `{${Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(", ")}}`;

/**
 * @param {string} text
 * @param {() => unknown} onclick
 */
const button = (text, onclick) => el("button", {type: "button", class: "small", onclick}, text);

/**
 * @param {string} title
 * @param {HTMLElement[]} rows
 */
const section = (title, rows) => (rows.length ? [el("h3", {}, title), el("table", {}, el("tbody", {}, rows))] : []);

/**
 * Opens the dialog.
 * @param {Status} first
 * @param {(query: string) => void} show runs a rule's query in the page
 */
export function openRules(first, show) {
    const content = el("div", {}), problem = el("p", {class: "wrong", role: "alert"});
    const [matchers, duration, comment] = ["", "2h", ""].map((value) => /** @type {HTMLInputElement} */ (el("input", {value, required: true, autocomplete: "off"})));

    /**
     * @param {string} path
     * @param {{method: string, body?: string, type?: string}} request
     * @param {string} done
     */
    async function change(path, request, done) {
        problem.textContent = "";
        try {
            await send(own + path, request);
            toast(done);
            render(await status());
        } catch (error) {
            problem.textContent = /** @type {Error} */ (error).message;
            problem.scrollIntoView({block: "nearest"});
        }
    }

    /** @param {Alert} alert */
    const alertRow = ({labels, state, activeAt}) => el("tr", {},
        el("th", {scope: "row"}, el("code", {}, selector(labels)), el("small", {}, `${state} for ${distance(activeAt)}`)),
        el("td", {}, button("Silence", () => { matchers.value = selector(labels); comment.focus(); })));

    /** @param {Rule} rule */
    const ruleRows = ({name, query, state, health, lastError, alerts = []}) => [
        el("tr", {},
            el("th", {scope: "row"}, el("button", {type: "button", class: "small quiet", title: "Show the query", onclick: () => { box.close(); show(query); }}, name),
                el("code", {}, query), lastError && el("small", {class: "wrong"}, lastError)),
            el("td", {}, el("b", {class: state === "firing" || health === "err" ? "wrong" : ""}, health === "err" ? "failing" : state ?? health),
                alerts.length > alertsShown && el("small", {}, `${alertsShown} of ${plural(alerts.length, "alert")} shown`))),
        ...alerts.slice(0, alertsShown).map(alertRow),
    ];

    /** @param {Receiver} receiver */
    const receiverRow = ({name, kind, health, lastError, waiting}) => el("tr", {},
        el("th", {scope: "row"}, name, el("small", {}, kind + (waiting ? `, ${plural(waiting, "notification")} waiting` : "")), lastError && el("small", {class: "wrong"}, lastError)),
        el("td", {}, el("b", {class: health === "err" ? "wrong" : ""}, health === "err" ? "failing " : "ok "),
            button("Send a test", () => change(`receivers/${encodeURIComponent(name)}/test`, {method: "POST"}, `${name} has accepted the test`))));

    /** @param {Silence} silence */
    const silenceRow = (silence) => el("tr", {},
        el("th", {scope: "row"}, el("code", {}, silence.selector), el("small", {}, [silence.comment, silence.createdBy].filter(Boolean).join(" – ")),
            el("small", {}, `${silence.status.state === "pending" ? `starts in ${distance(silence.startsAt)}` : `ends in ${distance(silence.endsAt)}`}, matches ${plural(silence.matchingAlerts, "alert")}`)),
        el("td", {}, button("Expire", () => change(`silences/${encodeURIComponent(silence.id)}`, {method: "DELETE"}, "The silence has ended"))));

    /** @param {Status} known */
    function render({groups, receivers, silences}) {
        content.replaceChildren(
            ...section("Receivers", receivers.map(receiverRow)), ...(receivers.length ? [] : [el("p", {}, "No receiver is configured, so alerts are not sent.")]),
            ...groups.flatMap(({name, rules}) => section(name, rules.flatMap(ruleRows))),
            ...section("Silences", silences.filter((silence) => silence.status.state !== "expired").map(silenceRow)));
    }

    const form = el("form", {class: "confirm silence", onsubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        const body = JSON.stringify({matchers: matchers.value, duration: duration.value, comment: comment.value});
        change("silences", {method: "POST", body, type: "application/json"}, "Silence added");
    }}, el("label", {}, "Matchers", matchers), el("label", {}, "Duration", duration), el("label", {}, "Comment", comment), el("button", {}, "Add silence"));
    matchers.placeholder = '{alertname="OrderErrors"}';
    render(first);
    const box = dialog("Rules", [content, el("h3", {}, "New silence"), form, problem]);
}
