// The toolbar for text that is selected in a line.
import { byId, copy, el } from "../common/dom.js";
import { openExtract } from "../fields/extract.js";
import { bare } from "../common/text.js";

const lengthMax = 500;

/** @param {Node | null} node */
const lineOf = (node) =>
    (node instanceof Element ? node : node?.parentElement)?.closest("#lines .line");

/** @param {import("../logql/plain.js").Narrow} narrow */
export function offerSelection(narrow) {
    document.getElementById("offer")?.remove();
    const selection = /** @type {Selection} */ (getSelection());
    const line = lineOf(selection.anchorNode);
    const text = selection.toString();
    if (!line || line !== lineOf(selection.focusNode)) return;
    if (!text.trim() || text.length > lengthMax) return;
    const { entry } = /** @type {{entry?: {text: string}}} */ (line.closest(".row"));
    if (!entry) return;
    // A row may show text that the stored line does not have.
    const isStored = entry.text.includes(text);
    if (!isStored && !bare(entry.text).includes(text)) return;
    const range = selection.getRangeAt(0);
    const before = new Range();
    before.setStart(line, 0);
    before.setEnd(range.startContainer, range.startOffset);
    const selected = { line: entry.text, value: text.trim(), before: before.toString() };
    /** @type {(label: string, action: () => void) => HTMLElement} */
    const button = (label, action) => {
        const onclick = () => {
            selection.removeAllRanges();
            bar.remove();
            action();
        };
        return el("button", { type: "button", onclick }, label);
    };
    /** @param {Event} event */
    const onpointerdown = (event) => event.preventDefault();
    const bar = el(
        "div",
        { id: "offer", role: "toolbar", "aria-label": "Selected text", onpointerdown },
        button("Include", () => narrow([{ text }])),
        button("Exclude", () => narrow([{ text, exclude: true }])),
        isStored && button("Extract field", () => openExtract(selected, narrow)),
        button("Copy", () => copy(text)),
    );
    byId("result").append(bar);
    const box = byId("result").getBoundingClientRect();
    const place = range.getBoundingClientRect();
    const left = Math.min(place.left - box.left, box.width - bar.offsetWidth - 8);
    const fitsAbove = place.top - box.top > 44;
    const top = fitsAbove ? place.top - 38 : place.bottom + 6;
    bar.style.left = `${Math.max(8, left)}px`;
    bar.style.top = `${top - box.top}px`;
}
