// The dialogs that name a dashboard and edit a panel.
import { dropDown, el } from "../common/dom.js";
import { dialog, submitting } from "../common/popups.js";
import { linkTo, rangeState } from "../common/state.js";
import { fillPanel, widthOf, widths } from "./panels.js";
import { saveBoard } from "./stored.js";

/** @typedef {import("./stored.js").Panel} Panel */

const typingMilliseconds = 400;
const titleMax = 100;
/** Searches to start from. */
const examples = {
    "Failure rate":
        "is:outcome -is:probe | stats count(is:failed OR is:abandoned) / count() as failure_rate",
    "Errors over time": "is:error | stats count() by service, time()",
    "Slowest routes":
        "is:outcome | stats p95(operation_seconds) as p95 by service, operation | head 10",
    "Latest errors": "is:error",
};

/**
 * A dialog that stays open until its values are saved.
 * @param {string} title
 * @param {unknown[]} content
 * @param {() => Promise<void>} save
 * @param {() => void} [onclose]
 */
function formDialog(title, content, save, onclose) {
    const problem = el("p", { class: "wrong", role: "alert" });
    const button = el("button", { class: "strong" }, "Save");
    const onsubmit = submitting(button, problem, async () => {
        await save();
        box.close();
    });
    const form = el("form", { class: "board-form", onsubmit }, content, problem, button);
    const box = dialog(title, form, onclose);
    form.querySelector("input, textarea").focus();
}

/** @type {(title: string, suggested: string, save: (name: string) => Promise<void>) => void} */
export function askName(title, suggested, save) {
    const name = el("input", { value: suggested, required: true, autocomplete: "off" });
    formDialog(title, [el("label", {}, "Name", name)], () => save(name.value.trim()));
    name.select();
}

/** @type {(title: string, suggested: string, panels: Panel[]) => void} opens it once it is saved */
export function createBoard(title, suggested, panels) {
    askName(title, suggested, async (name) => {
        const { id } = await saveBoard({ name, panels });
        location.hash = linkTo("dashboards", { dashboard: id, ...rangeState() });
    });
}

/**
 * Edits a panel beside its result.
 * @param {Panel | null} panel null for a new one
 * @param {import("./panels.js").Context} context
 * @param {(panel: Panel) => Promise<void>} save
 */
export function editPanel(panel, context, save) {
    const query = el("textarea", { rows: 2, spellcheck: "false", autocapitalize: "off" });
    query.value = panel?.query ?? "";
    query.placeholder = "service=api is:failed | stats count() by operation";
    const title = el("input", { value: panel?.title, maxlength: titleMax, autocomplete: "off" });
    const sizes = Object.entries({ "": "Automatic", ...widths });
    const width = dropDown(sizes, panel ? widthOf(panel) : "");
    const body = el("div", {});
    let request = new AbortController();
    let timer = 0;

    function edited() {
        const text = query.value.trim();
        const name = title.value.trim() || text.replace(/\s+/g, " ").slice(0, titleMax);
        return {
            ...panel,
            title: name || "All lines",
            query: text,
            width: width.value || undefined,
        };
    }

    function cancel() {
        clearTimeout(timer);
        request.abort();
    }

    /** @param {number} delay */
    function preview(delay) {
        cancel();
        request = new AbortController();
        const still = { ...context, filter: "", signal: request.signal, go() {}, show() {} };
        timer = setTimeout(() => fillPanel(edited(), body, still), delay);
    }

    const starts = Object.entries(examples).map(([name, text]) => {
        const onclick = () => {
            [title.value, query.value] = [name, text];
            preview(0);
        };
        return el("button", { type: "button", class: "small", onclick }, name);
    });
    query.oninput = () => preview(typingMilliseconds);
    const content = [
        el("label", {}, "Search", query),
        !panel && el("div", { class: "ways" }, "Start from", starts),
        el(
            "div",
            { class: "inline" },
            el("label", {}, "Title", title),
            el("label", {}, "Size", width),
        ),
        el("section", { class: "panel preview", "aria-label": "Preview", tabindex: "0" }, body),
    ];
    formDialog(panel ? "Edit panel" : "Add panel", content, () => save(edited()), cancel);
    preview(0);
}
