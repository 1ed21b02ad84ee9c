// The building blocks of Admin's sections.
import { send } from "../common/api.js";
import { byId, copy, el, notice, tableHead, withCode } from "../common/dom.js";
import { loadStyles } from "../common/styles.js";
import { lasting, nowNanoseconds, second, spoken } from "../common/time.js";

/**
 * @typedef {{name?: string, permissions?: string[], audit?: boolean, multiTenant?: boolean,
 *     tenants?: string[] | null, manages?: boolean, changesPassword?: boolean,
 *     pushURL?: string}} Session
 * @typedef {import("../app.js").Context} Page
 * @typedef {Page & {zone: string, isAdmin: boolean}} Context
 */

export const styles = loadStyles("admin/admin.css");
/** Has the event "change" after each successful request that changes something. */
export const changes = new EventTarget();

/** @param {unknown} error */
export const messageOf = (error) => /** @type {Error} */ (error).message;

/**
 * @param {string} path below Sigyn's own API
 * @param {import("../common/api.js").Options & {json?: unknown}} [options]
 * @returns {Promise<any>} null for an empty response
 */
export async function api(path, { json, ...options } = {}) {
    const content = json
        ? { method: "POST", body: JSON.stringify(json), type: "application/json" }
        : {};
    const all = { isForAllTenants: true, ...content, ...options };
    const text = await (await send(`sigyn/api/v1/${path}`, all)).text();
    if (all.method) changes.dispatchEvent(new Event("change"));
    return text ? JSON.parse(text) : null;
}

/**
 * @param {string} title
 * @param {{note?: unknown, actions?: unknown}} options
 * @param {unknown[]} content
 */
export function section(title, { note, actions }, ...content) {
    const text = el("div", {}, el("h3", {}, title), note && el("p", {}, note));
    const buttons = actions && el("div", { class: "buttons" }, actions);
    const heading = el("div", { class: "section-heading" }, text, buttons);
    return el("section", { "aria-label": title }, heading, content);
}

/**
 * @param {string[]} heads an empty one marks the column of buttons
 * @param {unknown[][]} rows
 * @param {string} [kind] "wide" stacks the cells also in a window of medium width
 */
export function table(heads, rows, kind = "") {
    /** @type {(content: unknown, column: number) => HTMLElement} */
    const cell = (content, column) => {
        if (column === 0) return el("th", { scope: "row" }, content);
        if (!heads[column]) return el("td", {}, el("div", { class: "buttons" }, content));
        return el("td", { "data-label": heads[column] }, el("div", {}, content));
    };
    const body = rows.map((cells) => el("tr", {}, cells.map(cell)));
    return el("table", { class: `records ${kind}` }, tableHead(heads), el("tbody", {}, body));
}

/** @type {(text: unknown, ...nextSteps: unknown[]) => HTMLElement} */
export const empty = (text, ...nextSteps) =>
    el("div", { class: "vacant" }, el("p", {}, text), el("div", { class: "buttons" }, nextSteps));

/** @type {(text: string, tone?: string) => HTMLElement} `tone` is "good", "warn" or "bad" */
export const badge = (text, tone = "") => el("span", { class: `tag ${tone}` }, text);

/** @type {(texts?: string[]) => HTMLElement[]} */
export const warnings = (texts = []) => texts.map((text) => el("p", { class: "wrong" }, text));

/** @param {{warnings?: string[]} | null} response to a change; its warnings appear above the page */
export const noticeWarnings = (response) => notice((response?.warnings ?? []).join("\n"));

/** @param {string} text a warning of the server; a name at its start must keep its case */
export const sentence = (text) => withCode(text.replace(/^the/, "The").replace(/[^.]$/, "$&."));

/**
 * A button that is disabled while it works, and reports a failure above the page.
 * @param {string} text
 * @param {() => unknown} run
 * @param {{kind?: string, label?: string}} [options] `kind` is "strong" or "danger"
 * @returns {HTMLButtonElement}
 */
export function action(text, run, { kind, label } = {}) {
    const button = el("button", { type: "button", class: kind, "aria-label": label }, text);
    button.addEventListener("click", async () => {
        // Unlike `disabled`, this keeps the focus, to which a dialog returns.
        if (button.ariaDisabled) return;
        button.ariaDisabled = "true";
        try {
            await run();
        } catch (error) {
            notice(messageOf(error));
        }
        button.ariaDisabled = null;
    });
    return button;
}

/** @type {(time: bigint, zone: string) => HTMLElement} `time` is in nanoseconds */
export function ago(time, zone) {
    const age = nowNanoseconds() - time;
    const text = age < 5n * second ? "just now" : `${lasting(age - (age % second))} ago`;
    return el("span", { title: spoken(time, zone, { seconds: true }) }, text);
}

/** @type {(text: string, label: string) => HTMLElement} */
export function copyable(text, label) {
    const button = action("Copy", () => copy(text), { label: `Copy: ${label}` });
    const caption = el("figcaption", {}, el("span", {}, label), button);
    return el("figure", { class: "copyable" }, caption, el("pre", { tabindex: "0" }, text));
}

/**
 * Fills the page. The current link of its navigation stays in sight, and inherits the focus.
 * @type {(box: HTMLElement, ...content: unknown[]) => void}
 */
export function showSheet(box, ...content) {
    const hadFocus = box.contains(document.activeElement);
    const sheet = el("div", { class: "sheet" }, content);
    box.replaceChildren(sheet);
    const current = sheet.querySelector("[aria-current=page]");
    const navigation = current.parentElement;
    navigation.scrollLeft = current.offsetLeft - navigation.clientWidth / 2;
    if (hadFocus) current.focus({ preventScroll: true });
    byId("result").classList.remove("stale");
}
