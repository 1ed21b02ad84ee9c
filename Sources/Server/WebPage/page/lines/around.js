// The context of a line: its neighbors in its stream, whatever the filter, shown in place.
import {el, toast} from "../common/dom.js";
import {makeRow} from "./line.js";
import {quote} from "../logql/query.js";
import {cursorOf, read} from "../logql/search.js";

const levelNames = ["level", "detected_level", "severity", "lvl"];
const hour = 3_600_000_000_000n;

/**
 * Shows ten lines on each side of one, or closes them if they are shown.
 * @param {import("../logql/search.js").Entry} entry
 * @param {HTMLElement} row
 * @param {{isForward: boolean}} view as `makeRow` takes it
 * @param {(change: () => void) => void} stay applies a change and keeps the line where it is
 */
export function around(entry, row, view, stay) {
    const close = () => stay(() => {
        for (const part of Array.from(row.querySelectorAll(".around"))) part.remove();
        row.classList.remove("has-around");
    });
    if (row.classList.contains("has-around")) return close();
    // With a level label, the context would have only lines of the same level.
    const used = new Map(Object.keys(entry.labels).filter((name) => name !== "service_name" || !entry.labels.service).map((name) => [name, !levelNames.includes(name)]));
    if (![...used.values()].includes(true)) for (const name of used.keys()) used.set(name, true);
    const above = el("div", {role: "gridcell", class: "around above"}), below = el("div", {role: "gridcell", class: "around below"});
    stay(() => {
        row.classList.add("has-around");
        row.prepend(above);
        row.append(below);
    });
    let count = 10;
    const load = async () => {
        const matchers = [...used].filter(([, isOn]) => isOn).map(([name]) => `${name}=${quote(entry.labels[name])}`);
        const isOneStream = [...used].every(([name, isOn]) => isOn || levelNames.includes(name));
        const labels = el("div", {class: "by", role: "group", "aria-label": "Context labels"}, "Context labels",
            [...used].map(([name, isOn]) => el("button", {type: "button", class: "small", "aria-pressed": isOn, onclick: () => {
                used.set(name, !isOn);
                if ([...used.values()].includes(true)) load(); else { used.set(name, true); toast("Select at least one label"); }
            }}, `${name === "service_name" ? "service" : name} = ${entry.labels[name]}`)),
            el("button", {type: "button", class: "small", onclick: close}, "Close context"));
        /** @param {boolean} forward */
        const side = async (forward) => {
            const time = BigInt(entry.time), direction = forward ? "newer" : "older";
            /** @type {(reach: bigint, absent?: string[]) => Promise<import("../logql/search.js").Entry[]>} a selector also matches streams with more labels */
            const within = async (reach, absent = []) => {
                const query = `{${[...matchers, ...absent.map((name) => `${name}=""`)].join(", ")}}`;
                const found = await read({query, from: forward ? time : time - reach, to: time + (forward ? reach : 1n), forward, cursor: cursorOf(entry), limit: count + 1});
                const extra = new Set(found.flatMap(({labels}) => Object.keys(labels)).filter((name) => !Object.hasOwn(entry.labels, name) && !levelNames.includes(name)));
                return isOneStream && extra.size ? within(reach, [...absent, ...extra]) : found;
            };
            let span = "30 days";
            // The tenant's limits may not allow so long a range.
            const found = await within(720n * hour).catch(() => { span = "an hour"; return within(hour); });
            const rows = found.slice(0, count).map((other) => makeRow(other, view));
            for (const made of rows) { made.setAttribute("role", "presentation"); for (const cell of made.children) cell.removeAttribute("role"); }
            const more = () => { count += 50; load(); };
            return [...rows, found.length > count ? el("button", {type: "button", class: "small", onclick: more}, `More ${direction} lines`) : el("span", {}, `No ${direction} lines within ${span}`)];
        };
        try {
            const [before, after] = await Promise.all([side(!view.isForward), side(view.isForward)]);
            stay(() => { above.replaceChildren(labels, ...before.reverse()); below.replaceChildren(...after); });
        } catch (error) {
            const {status, message} = /** @type {import("../common/api.js").Refusal} */ (error);
            stay(() => above.replaceChildren(labels, el("span", {class: "wrong"}, status === 409 ? "This line is no longer in a stream with these labels." : message)));
        }
    };
    load();
}
