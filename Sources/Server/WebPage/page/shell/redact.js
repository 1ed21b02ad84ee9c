// Masks a text in the stored lines of a search.
import { send } from "../common/api.js";
import { dropDown, el, toast, verbatim } from "../common/dom.js";
import { dialog } from "../common/popups.js";
import { iso } from "../common/state.js";
import { plural } from "../common/text.js";
import { rangeLabel } from "../common/time.js";
import { requestList } from "./manage.js";

/** @typedef {{maskedLines: number, complete: boolean, examples: {line: string}[]}} Effect */

const address = "sigyn/api/v1/redact";
const kinds = [
    ["text", "Exact text"],
    ["expression", "Regular expression"],
    ["presets", "Presets"],
];
const explanation =
    "The lines are masked for good after deletes.cancel_period (24 hours by default). " +
    "Until then queries mask them, and the request can be cancelled.";
const rangeNote = "lines outside this time range are not masked: widen it to include them";

/**
 * With `presets`, the dialog opens with their preview.
 * @param {{query: string, from: bigint, to: bigint, zone: string, done: () => void,
 *     presets?: string[]}} search
 */
export function openRedact({ query, from, to, zone, done, presets }) {
    const kind = dropDown(kinds);
    const secret = el("input", { ...verbatim, required: true });
    const labels = dropDown(Object.entries({ "": "Stop", true: "Leave it there" }));
    const result = el("div", { "aria-live": "polite" });
    let request = new AbortController();

    /** @param {unknown} error */
    function fail(error) {
        result.replaceChildren(
            el("p", { class: "wrong", role: "alert" }, /** @type {Error} */ (error).message),
        );
    }

    function discardPreview() {
        request.abort();
        result.replaceChildren();
    }

    /** @param {Record<string, string>} form */
    async function create(form) {
        discardPreview();
        try {
            await send(address, { form });
            box.close();
            toast("Redaction requested");
            done();
        } catch (error) {
            fail(error);
        }
    }

    /** @type {(effect: Effect, form: Record<string, string>) => Node[]} */
    function confirmation({ maskedLines, complete, examples }, form) {
        if (complete && !maskedLines)
            return [el("p", {}, "This search finds nothing to mask in this range.")];
        const rows = examples.map(({ line }) =>
            el("tr", {}, el("th", { scope: "row" }, el("code", {}, line))),
        );
        const title = `Mask ${complete ? "" : "at least "}${plural(maskedLines, "line")}`;
        return [
            el("h3", {}, "Examples"),
            el("table", { "aria-label": "Examples of masked lines" }, el("tbody", {}, rows)),
            el("p", {}, explanation),
            el("button", { type: "button", class: "danger", onclick: () => create(form) }, title),
        ];
    }

    /** @param {Event} event */
    async function preview(event) {
        event.preventDefault();
        discardPreview();
        request = new AbortController();
        const { signal } = request;
        const form = {
            selector: query,
            start: iso(from),
            end: iso(to),
            [kind.value]: secret.value,
            keep_labels: labels.value,
        };
        result.append(el("p", {}, "Counting…"));
        try {
            const response = await send(`${address}/preview`, { form, signal });
            const effect = await response.json();
            const notes = [rangeNote, ...effect.notes].map((note) => el("li", {}, note));
            result.replaceChildren(
                ...confirmation(effect, form),
                el("h3", {}, "What remains"),
                el("ul", {}, notes),
            );
        } catch (error) {
            if (!signal.aborted) fail(error);
        }
    }

    const inputs = el(
        "form",
        { class: "confirm", onsubmit: preview, oninput: discardPreview },
        el("label", {}, "Match", kind),
        el("label", {}, "What to mask", secret),
        el("label", {}, "If it is in a label", labels),
        el("button", {}, "Preview"),
    );
    const scope = [el("p", {}, el("code", {}, query)), el("p", {}, rangeLabel(from, to, zone))];
    const box = dialog(
        "Mask text in matching logs",
        [...scope, inputs, result, requestList(zone, done)],
        discardPreview,
    );
    secret.focus();
    if (!presets) return;
    kind.value = "presets";
    secret.value = presets.join(",");
    inputs.requestSubmit();
}
