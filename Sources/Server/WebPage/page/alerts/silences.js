// Silences: their rows, and the dialog that adds or edits one.
import { send } from "../common/api.js";
import { el, toast } from "../common/dom.js";
import { dialog, submitting } from "../common/popups.js";
import { plural } from "../common/text.js";
import { instant, lasting, second, spoken } from "../common/time.js";
import { parseDuration } from "../common/timeinput.js";
import { termName } from "../logql/plain.js";
import { button, prefix, row } from "./api.js";
import { silenceAuthor } from "./words.js";

/**
 * @typedef {{name: string, value: string, isRegex: boolean, isEqual: boolean}} Matcher
 * @typedef {{id: string, selector: string, matchers: Matcher[], comment: string, createdBy: string,
 *     startsAt: string, endsAt: string, status: {state: string}, matchingAlerts: number,
 *     restricted?: boolean, author?: string}} Silence
 * @typedef {import("./page.js").Page} Page
 */

export const standardDuration = "2 hours";
const durations = ["30 minutes", standardDuration, "8 hours", "1 day", "1 week"];
/** The API requires a comment, as Alertmanager's does. */
const standardComment = "Silenced in the web UI";

/**
 * @param {{id?: string, matchers: string, duration: string, comment?: string, createdBy: string,
 *     startsAt?: string}} silence with an ID, it is edited
 * @returns {Promise<string>} its ID
 */
export async function saveSilence(silence) {
    const seconds = (parseDuration(silence.duration.trim()) ?? 0n) / second;
    if (seconds <= 0n) {
        throw new Error(`Invalid duration "${silence.duration}": expected one such as 8 hours`);
    }
    const comment = silence.comment?.trim() || standardComment;
    const body = JSON.stringify({ ...silence, comment, duration: `${seconds}s` });
    const request = { method: "POST", body, type: "application/json" };
    return (await (await send(`${prefix}silences`, request)).json()).silenceID;
}

/** @param {string} id */
export const expireSilence = (id) =>
    send(`${prefix}silences/${encodeURIComponent(id)}`, { method: "DELETE" });

/** @type {(endsAt: string, startsAt?: string) => string} */
function remaining(endsAt, startsAt) {
    const start = startsAt ? Date.parse(startsAt) : Date.now();
    return lasting(BigInt(Math.ceil((Date.parse(endsAt) - start) / 60_000)) * 60n * second);
}

/**
 * @param {Partial<Silence>} silence with an ID, it is edited
 * @param {{author: string, refresh: () => unknown}} page
 */
export function openSilence(silence, { author, refresh }) {
    const { id, selector = "", comment, endsAt } = silence;
    const startsAt = silence.status?.state === "pending" ? silence.startsAt : undefined;
    const matchers = el(
        "textarea",
        { required: true, rows: 3, spellcheck: "false", placeholder: '{service="shop"}' },
        selector,
    );
    const value = endsAt ? remaining(endsAt, startsAt) : standardDuration;
    const duration = el("input", { required: true, autocomplete: "off", value });
    const presets = durations.map((text) =>
        button(text, () => {
            duration.value = text;
        }),
    );
    const reason = el("input", {
        autocomplete: "off",
        value: comment !== standardComment && comment,
        placeholder: "Optional: why, for your colleagues",
    });
    const problem = el("p", { class: "wrong", role: "alert" });
    const submit = el("button", { class: "strong" }, id ? "Save silence" : "Add silence");

    const save = submitting(submit, problem, async () => {
        const typed = { matchers: matchers.value, duration: duration.value, comment: reason.value };
        await saveSilence({ ...typed, id, startsAt, createdBy: author });
        box.close();
        toast(id ? "Silence saved" : "Silence added");
        refresh();
    });

    const content = [
        el("p", {}, "Matching alerts stay listed, but are not sent, except to an Alertmanager."),
        el("div", { class: "inputs" }, el("label", {}, "Matchers", matchers)),
        el(
            "div",
            { class: "inputs" },
            el("label", {}, "Duration", duration),
            el("div", { class: "presets" }, presets),
        ),
        el("div", { class: "inputs" }, el("label", {}, "Comment", reason)),
    ];
    const form = el("form", { class: "alert-form", onsubmit: save }, content, problem, submit);
    const box = dialog(id ? "Edit silence" : "New silence", [form]);
    (selector ? submit : matchers).focus();
}

/** @param {Matcher} matcher */
function matcherText({ name, value, isRegex, isEqual }) {
    const op = `${isEqual ? "=" : "!"}${isRegex ? "~" : "="}`.replace("==", "=");
    if (op === "=" && name === "alertname") return value;
    if (op === "=" && name === "error_fingerprint") return "One error";
    if (op === "=" && name === "error_variant") return "";
    return termName(name).replace("@", "") + op + (value || '""');
}

/** @type {(silence: Silence, page: Page) => HTMLElement} */
export function silenceRow(silence, page) {
    const { id, selector, matchers, comment, status, matchingAlerts } = silence;
    const [from, until] = [silence.startsAt, silence.endsAt].map((time) =>
        spoken(instant(time), page.zone),
    );
    const start = status.state === "pending" ? `from ${from} ` : "";
    const content = [
        el("b", { title: selector }, matchers.map(matcherText).filter(Boolean).join(" · ")),
        el("p", {}, [comment, silenceAuthor(silence)].filter(Boolean).join(" – ")),
        el("small", {}, `${start}until ${until}, matches ${plural(matchingAlerts, "alert")}`),
        silence.restricted && el("small", {}, "Only for alerts of its author's streams."),
    ];
    const actions = [
        button("Edit", () => openSilence(silence, page)),
        button("Expire", () => page.change(() => expireSilence(id), "The silence has ended")),
    ];
    return row(start ? "scheduled" : "active", content, page.mayChange ? actions : []);
}
