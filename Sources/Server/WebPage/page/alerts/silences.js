// Silences: their list, and the dialog that adds or edits one.
import {button, instant, prefix, row} from "./api.js";
import {send} from "../common/api.js";
import {dialog, el, toast} from "../common/dom.js";
import {plural} from "../common/text.js";
import {spoken} from "../common/time.js";

/**
 * @typedef {{id: string, selector: string, comment: string, createdBy: string, startsAt: string, endsAt: string, status: {state: string},
 *     matchingAlerts: number}} Silence
 * @typedef {import("./page.js").Page} Page
 */

/**
 * @param {Partial<Silence>} silence with an ID, it is edited
 * @param {Page} page
 */
export function openSilence({id, selector = "", comment = "", startsAt, endsAt, status}, {author, refresh}) {
    const isScheduled = status?.state === "pending";
    const minutes = endsAt && Math.ceil((Date.parse(endsAt) - (isScheduled ? Date.parse(startsAt ?? "") : Date.now())) / 60_000);
    const matchers = el("textarea", {required: true, rows: 3, spellcheck: "false", placeholder: '{alertname="OrderErrors"}'}, selector);
    const duration = el("input", {required: true, autocomplete: "off", value: minutes ? `${minutes}m` : "2h"});
    const reason = el("input", {required: true, autocomplete: "off", value: comment, placeholder: "Why, for your colleagues"});
    const problem = el("p", {class: "wrong", role: "alert"});

    /** @param {Event} event */
    async function save(event) {
        event.preventDefault();
        const silence = {id, matchers: matchers.value, duration: duration.value, comment: reason.value, createdBy: author};
        try {
            await send(`${prefix}silences`, {method: "POST", body: JSON.stringify(isScheduled ? {...silence, startsAt} : silence), type: "application/json"});
            box.close();
            toast(id ? "Silence saved" : "Silence added");
            refresh();
        } catch (error) {
            problem.textContent = /** @type {Error} */ (error).message;
        }
    }

    const box = dialog(id ? "Edit silence" : "New silence", [el("form", {class: "alert-form", onsubmit: save},
        el("p", {}, "Matching alerts are still evaluated and listed, but not sent. An Alertmanager has silences of its own, and still gets them."),
        el("div", {class: "inputs"}, el("label", {}, "Matchers", matchers)),
        el("div", {class: "inputs"}, el("label", {}, "Duration", duration), el("label", {class: "wide"}, "Comment", reason)),
        problem, el("button", {class: "strong"}, id ? "Save silence" : "Add silence"))]);
    (selector ? reason : matchers).focus();
}

/** @type {(silence: Silence, page: Page) => HTMLElement} */
export function silenceRow(silence, page) {
    const {id, selector, comment, createdBy, startsAt, endsAt, status, matchingAlerts} = silence;
    const start = status.state === "pending" ? `from ${spoken(instant(startsAt), page.zone)} ` : "";
    const expire = () => page.change(() => send(`${prefix}silences/${encodeURIComponent(id)}`, {method: "DELETE"}), "The silence has ended");
    return row(start ? "scheduled" : "active", [
        el("code", {}, selector), el("p", {}, [comment, createdBy].filter(Boolean).join(" – ")),
        el("small", {}, `${start}until ${spoken(instant(endsAt), page.zone)}, matches ${plural(matchingAlerts, "alert")}`),
    ], page.mayChange ? [button("Edit", () => openSilence(silence, page)), button("Expire", expire)] : []);
}
