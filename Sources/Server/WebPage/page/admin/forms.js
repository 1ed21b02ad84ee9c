// Forms that show the server's objection beside their button, and keep what was typed.
import { dropDown, el, verbatim } from "../common/dom.js";
import { dialog } from "../common/popups.js";
import { messageOf } from "./parts.js";

/**
 * @typedef {Record<string, string>} Values by the controls' names
 * @typedef {{submit: string, isDanger?: boolean, run: (values: Values) => unknown}} Submission
 */

let controlCount = 0;

/** @type {(label: string, control: HTMLElement, hint?: unknown) => HTMLElement} */
export function field(label, control, hint) {
    controlCount += 1;
    control.id ||= `control-${controlCount}`;
    const note = hint ? el("small", { id: `${control.id}-hint` }, hint) : null;
    if (note) control.setAttribute("aria-describedby", note.id);
    return el("div", { class: "entry" }, el("label", { for: control.id }, label), control, note);
}

/** @type {(name: string, attributes?: object) => HTMLInputElement} */
export const input = (name, attributes) => el("input", { name, ...verbatim, ...attributes });

/** @type {(name: string, choices: string[][], selected?: string) => HTMLSelectElement} */
export const select = (name, choices, selected) => dropDown(choices, selected, { name });

/** @type {(name: string, label: unknown, isChecked?: boolean) => HTMLElement} */
export function checkbox(name, label, isChecked = false) {
    const box = el("input", { type: "checkbox", name, checked: isChecked });
    return el("label", { class: "tick" }, box, el("span", {}, label));
}

/** @type {(summary: string, ...fields: unknown[]) => HTMLDetailsElement} */
export const advanced = (summary, ...fields) =>
    el("details", {}, el("summary", {}, summary), el("div", { class: "form" }, fields));

/** @type {(fields: unknown, submission: Submission, ...buttons: unknown[]) => HTMLFormElement} */
export function form(fields, { submit, isDanger, run }, ...buttons) {
    const problem = el("p", { class: "wrong", role: "alert" });
    const button = el("button", { class: isDanger ? "strong destructive" : "strong" }, submit);
    const footer = el("div", { class: "buttons" }, button, buttons);
    const element = el("form", { class: "form" }, fields, problem, footer);
    element.addEventListener("submit", async (/** @type {Event} */ event) => {
        event.preventDefault();
        if (button.ariaDisabled) return;
        button.ariaDisabled = "true";
        problem.textContent = "";
        try {
            await run(/** @type {Values} */ (Object.fromEntries(new FormData(element))));
        } catch (error) {
            problem.textContent = messageOf(error);
            footer.scrollIntoView({ block: "nearest" });
        }
        button.ariaDisabled = null;
    });
    return element;
}

/**
 * A dialog that a click beside it does not close, since its content would be lost.
 * @type {(title: string, content: unknown) => HTMLDialogElement}
 */
export function steadyDialog(title, content) {
    const box = dialog(title, content);
    box.classList.add("narrow");
    const keep = (/** @type {Event} */ event) => {
        if (event.target === box) event.stopImmediatePropagation();
    };
    box.addEventListener("click", keep, { capture: true });
    return box;
}

/** @type {(title: string, fields: unknown, submission: Submission) => HTMLDialogElement} */
export function formDialog(title, fields, submission) {
    const run = async (/** @type {Values} */ values) => {
        await submission.run(values);
        box.close();
    };
    const cancel = el("button", { type: "button", onclick: () => box.close() }, "Cancel");
    const content = form(fields, { ...submission, run }, cancel);
    const box = steadyDialog(title, content);
    (content.querySelector(":is(input, select, textarea):enabled") ?? cancel).focus();
    return box;
}
