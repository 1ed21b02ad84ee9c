// The toolbar for text that is selected in a line.
import { byId, copy, el } from "../common/dom.js";
import { openExtract } from "../fields/extract.js";
import { quote, withStage } from "../logql/query.js";
import { view } from "../common/state.js";
import { bare } from "../common/text.js";

const lengthMax = 500;

/** @param {Node | null} node */
const lineOf = (node) =>
    (node instanceof Element ? node : node?.parentElement)?.closest("#lines .line");

/** @param {(text: string, changes?: object) => void} query */
export function offerSelection(query) {
    document.getElementById("offer")?.remove();
    const selection = /** @type {Selection} */ (getSelection());
    const line = lineOf(selection.anchorNode),
        text = selection.toString();
    if (!line || line !== lineOf(selection.focusNode) || !text.trim() || text.length > lengthMax)
        return;
    const { entry } = /** @type {{entry?: {text: string}}} */ (line.closest(".row"));
    // A row may show text that the stored line does not have.
    if (!entry || (!entry.text.includes(text) && !bare(entry.text).includes(text))) return;
    const range = selection.getRangeAt(0),
        before = new Range();
    before.setStart(line, 0);
    before.setEnd(range.startContainer, range.startOffset);
    const selected = { line: entry.text, value: text.trim(), before: before.toString() };
    /** @type {(label: string, action: () => void) => HTMLElement} */
    const button = (label, action) =>
        el(
            "button",
            {
                type: "button",
                onclick: () => {
                    selection.removeAllRanges();
                    action();
                },
            },
            label,
        );
    /** @param {Event} event */
    const onpointerdown = (event) => event.preventDefault();
    const bar = el(
        "div",
        { id: "offer", role: "toolbar", "aria-label": "Selected text", onpointerdown },
        button("Include", () => query(withStage(view.query, `|= ${quote(text)}`))),
        button("Exclude", () => query(withStage(view.query, `!= ${quote(text)}`))),
        entry.text.includes(text) && button("Extract field", () => openExtract(selected, query)),
        button("Copy", () => copy(text)),
    );
    byId("result").append(bar);
    const box = byId("result").getBoundingClientRect(),
        place = range.getBoundingClientRect();
    bar.style.left = `${Math.max(8, Math.min(place.left - box.left, box.width - bar.offsetWidth - 8))}px`;
    bar.style.top = `${place.top - box.top > 44 ? place.top - box.top - 38 : place.bottom - box.top + 6}px`;
}
