// What stands in place of lines: a start, an empty store, nothing found, who are you.
import {getJSON, send} from "../common/api.js";
import {countLines} from "../logql/counts.js";
import {card, el, withCode} from "../common/dom.js";
import {manualLink, pageLink} from "../common/links.js";
import {translate} from "../logql/plain.js";
import {read} from "../logql/search.js";
import {countRejected} from "./rejections.js";
import {linkTo, range, scope, states} from "../common/state.js";
import {tenantChoices} from "./tenants.js";
import {number} from "../common/text.js";
import {lasting, nowNanoseconds, rangeLabel} from "../common/time.js";

/// A card without anything around it: there is nothing to see, or nobody to see it.
export function alone(...all) {
    card(...all);
    document.body.classList.add("bare");
}

/// A copy looks like its original, so every page says which of the two this is.
export function showPassive() {
    if (document.getElementById("passive")) return;
    const banner = el("p", {id: "passive", role: "note"}, "This is a passive copy of a backup. It evaluates no rules, notifies nobody and deletes nothing. ",
        manualLink("How it takes over", "how-to/backup"));
    document.querySelector("header").prepend(banner);
}

/// Rejected pushes may be why lines are missing. The paragraph appears once there is one.
function rejectedNote() {
    const note = el("p", {hidden: true});
    countRejected().then((count) => {
        note.hidden = !count;
        note.append(`${number(count)} ${count === 1 ? "push was" : "pushes were"} rejected in the last 24 hours. `,
            pageLink("Show why", "admin"));
    });
    return note;
}

export function notFound() {
    document.title = "Page not found · Sigyn";
    alone("Page not found", el("p", {}, "The link may be incomplete, or from a newer release."), pageLink("Open Services", "services"));
}

/// The server is replaying its WAL.
export function starting(reason, begin) {
    setTimeout(() => send("ready").then(() => begin(), (error) => starting(error.message, begin)), 1000);
    alone("Sigyn is starting", el("p", {}, reason.replace(/^Sigyn is starting: /, "").replace(/^./, (letter) => letter.toUpperCase()), ". This page reloads automatically."));
}

export function emptyStore() {
    alone("No logs yet", rejectedNote(),
        el("p", {}, "Connect a host, Docker, your application, or any agent for Loki or OpenTelemetry. The first line that arrives opens this view."),
        el("a", {class: "button strong", href: linkTo("send")}, "Send your first logs"));
}

/// The newest line of the last day, week or month, as `{time, days}`; null if there is none.
async function newest(query) {
    const to = nowNanoseconds();
    for (const days of [1, 7, 30]) {
        const from = to - BigInt(days) * 86_400_000_000_000n;
        const [entry] = await read({query, from, to, limit: 1});
        if (entry) return {time: BigInt(entry.time), days};
    }
    return null;
}

/// How many lines pass the selector and each further stage: `[{text, count}]`.
function countsByPart(question) {
    const {selector, stages} = question.log;
    return Promise.all([selector, ...stages].map(async (text, index) => ({text, count: await countLines(question, index)})));
}

/**
 * @typedef {import("../logql/plain.js").Diagnosis} Diagnosis
 * @typedef {import("../logql/search.js").Described} Question
 * @typedef {{go: (changes: object) => void, show: (text: string) => void, begin: () => void}} Hooks
 */

/**
 * Says why a search has no lines. An empty store is polled until `signal` aborts.
 * @param {import("../logql/plain.js").Translation} search
 * @param {Question} question
 * @param {AbortSignal} signal
 * @param {Hooks} hooks
 */
export async function nothingFound({text}, question, signal, hooks) {
    const {label} = range();
    const when = /^Last /.test(label) ? `in the ${label.toLowerCase()}` : `from ${rangeLabel(question.from, question.to, scope.zone)}`;
    // The result is right without a diagnosis.
    const diagnose = () => translate(text, question, {isID: Boolean(states.search.trace), signal, diagnose: true}).then(({diagnosis}) => diagnosis, () => undefined);
    const diagnosis = diagnose();
    const isEmpty = !(await getJSON("labels?since=720h")).data?.length && (await diagnosis)?.cause === "store";
    if (signal.aborted) return;
    if (!isEmpty) return nothingHere(question, when, explanation(diagnosis, hooks), hooks.go);
    emptyStore();
    const timer = setInterval(async () => { if (((await diagnose())?.cause ?? "store") !== "store") hooks.begin(); }, 2000);
    signal.addEventListener("abort", () => clearInterval(timer));
}

/** @type {(diagnosis: Promise<Diagnosis | undefined>, hooks: Hooks) => HTMLElement} */
function explanation(diagnosis, {go, show}) {
    const box = el("div", {id: "diagnosis", "aria-live": "polite"});
    diagnosis.then((found) => {
        if (!found) return;
        const {message, suggestions, start, end} = found;
        const choices = suggestions.map((text) => el("button", {type: "button", class: "strong", onclick: () => show(text)}, `Search ${text}`));
        if (start && end) choices.push(el("button", {type: "button", class: "strong", onclick: () => go({from: BigInt(start), to: BigInt(end)})}, "Show the day of that line"));
        box.append(el("p", {}, withCode(message)));
        if (choices.length) box.append(el("div", {class: "choices"}, choices), el("p", {}));
    });
    return box;
}

/** @type {(question: Question, when: string, diagnosis: HTMLElement, go: Hooks["go"]) => void} */
function nothingHere(question, when, diagnosis, go) {
    const answer = el("p", {"aria-live": "polite"});
    const table = el("div", {});
    const look = el("button", {type: "button", onclick: async () => {
        look.disabled = true;
        answer.textContent = "Searching the last 30 days…";
        const found = await newest(question.query).catch((error) => ({error}));
        look.disabled = false;
        if (found?.error) answer.textContent = found.error.message;
        else if (!found) answer.replaceChildren("Nothing in the last 30 days either. Remove a term, or ", pageLink("see which services send logs", "services"), ".");
        else {
            answer.textContent = `The newest matching line is ${lasting(BigInt(Date.now()) * 1_000_000n - found.time)} old.`;
            look.replaceWith(el("button", {type: "button", class: "strong", onclick: () => go({typed: found.days === 1 ? "24h" : `${found.days}d`})}, found.days === 1 ? "Show the last day" : `Show the last ${found.days} days`));
        }
    }}, "Look further back");
    const explain = question.log.stages.length > 0 && el("button", {type: "button", onclick: async () => {
        explain.disabled = true;
        const rows = await countsByPart(question).catch((error) => { answer.textContent = error.message; return []; });
        table.replaceChildren(el("table", {}, el("tbody", {}, rows.map(({text, count}) => el("tr", {}, el("td", {}, el("code", {}, text)), el("td", {}, `${number(count)} lines`))))));
    }}, "Show matches per filter");
    card("No logs found", el("p", {}, `No logs match ${when}.`), diagnosis, rejectedNote(), answer, table, el("div", {class: "choices"}, look, explain));
}

export function askTenant(allowed, select) {
    alone("Select tenant", el("p", {}, "This server keeps the logs of several tenants apart."), el("div", {class: "choices tenants"}, tenantChoices(allowed ?? null, select)));
    document.querySelector("#state :is(input, button)")?.focus();
}
