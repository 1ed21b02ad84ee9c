// The histogram and the fields of a live tail. They count the lines that it has received.
import { chooseSplit } from "../charts/split.js";
import { Tally } from "../charts/tally.js";
import { byId } from "../common/dom.js";
import { scope } from "../common/state.js";
import { second } from "../common/time.js";
import { summarise } from "../fields/fields.js";

const span = 300n * second;
/** The last line that the fields were counted with. */
let counted = {};

/** @type {(page: import("./page.js").SearchPage, live: import("../lines/live.js").Live) => void} */
export function showTail(page, live) {
    const { query, log } = page.search;
    const { to } = live.range;
    const from = to - span;
    const tally = new Tally({ query, log, from, to, zone: scope.zone });
    const recent = live.entries.filter(({ time }) => BigInt(time) >= from);
    const known = live.completeSince;
    tally.split = chooseSplit("", [], false);
    tally.countLines(recent, known > from && tally.isDivisible ? { from, to: known } : null);
    page.set({ hasHistogram: true });
    page.histogram.show(tally, false);
    page.histogram.loaded(null, null);
    byId("firings").replaceChildren();
    const { entries } = page.results.list;
    const last = entries.at(-1) ?? {};
    if (last === counted || byId("fields").matches(":hover, :focus-within")) return;
    counted = last;
    page.fields.show(summarise(entries), "partial");
}
