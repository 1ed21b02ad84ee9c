// Lines over time, split by level or by a field: drag to zoom, click a part to filter.
import {byId, el, svg} from "../common/dom.js";
import {number, plural, quoted, short} from "../common/text.js";
import {clock, lasting, offset, second, spoken} from "../common/time.js";

const barsMax = 120;
const steps = [
    0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400,
    172800, 604800, 1209600, 2592000, 7776000, 31536000,
];

/// Seconds of a bar: a round number, so that there are about 120 at most; a range that begins within one has one more.
export const stepFor = (from, to, most = barsMax) => steps.find((step) => Number(to - from) / 1e9 / step <= most + 1) ?? steps[steps.length - 1];
export const nanoseconds = (step) => BigInt(Math.round(step * 1000)) * 1_000_000n;

/// The start of the bar in which an instant lies. Long bars begin when a day of the zone does.
export function barStart(instant, step, zone) {
    const shift = step < 1800 ? 0n : BigInt(offset(Number(instant / 1_000_000n), zone)) * 1_000_000n;
    const size = nanoseconds(step);
    const local = instant + shift;
    return local - (((local % size) + size) % size) - shift;
}

const named = (title) => quoted("span", {}, title.slice(0, 200));

export class Histogram {
    #bars = [];
    #selected = null;
    #cursor = -1;

    /// - Parameter act: `{zoom(from, to), narrow(edits)}`.
    constructor(act) {
        this.act = act;
        this.plot = byId("plot");
        this.plot.addEventListener("pointerdown", (event) => this.#drag(event));
        this.plot.addEventListener("pointermove", (event) => { if (!event.buttons) this.#tell(this.#barAt(event)); });
        this.plot.addEventListener("pointerleave", () => this.#tell(-1));
        this.plot.addEventListener("blur", () => { this.#cursor = -1; this.#tell(-1); this.#select(null); });
        this.plot.addEventListener("keydown", (event) => this.#key(event));
    }

    /** @type {(tally: import("./tally.js").Tally, isLoading: boolean) => void} */
    show(tally, isLoading) {
        const parts = new Map();
        for (const [index, samples] of tally.bars.entries()) for (const {labels, value} of samples) {
            const group = tally.split.group(labels);
            const part = parts.get(group.rank) ?? {...group, values: new Set(), counts: new Float64Array(tally.count), total: 0};
            parts.set(group.rank, part);
            part.values.add(labels[tally.split.by] ?? "");
            part.counts[index] += value;
            part.total += value;
        }
        this.asked = tally;
        this.zone = tally.question.zone;
        this.#draw([...parts.values()].filter(({total}) => total > 0).sort((a, b) => a.rank - b.rank), isLoading);
    }

    #filter(values, edit) {
        const {by: field, sources = []} = this.asked.split;
        // The bars count a field wherever a line has it, whereas a selector sees only labels.
        this.act.narrow([{...edit ?? {field, values: [...values].sort()}, sources: sources.filter((source) => source !== "label")}]);
    }

    #draw(levels, isLoading) {
        const {count, first, size, step, low, high, isComplete} = this.asked;
        this.levels = levels;
        this.#bars = Array.from({length: count}, (_, index) => levels.reduce((sum, level) => sum + level.counts[index], 0));
        const top = Math.max(1, ...this.#bars);
        const picture = svg("svg", {viewBox: `0 0 ${count} 100`, preserveAspectRatio: "none", "aria-hidden": "true"});
        const reached = new Float64Array(count).fill(100);
        for (const {color, counts} of levels) {
            let path = "";
            counts.forEach((value, index) => {
                if (value <= 0) return;
                // A single error among thousands of lines must still be seen.
                const height = Math.max((value / top) * 100, 1.6), y = reached[index] -= height;
                path += `M${index + 0.08} ${y.toFixed(2)}h.84v${height.toFixed(2)}h-.84z`;
            });
            picture.append(svg("path", {d: path, class: `bar ${color}`}));
        }
        this.plot.replaceChildren(picture, el("div", {id: "uncounted"}), el("div", {id: "chosen"}));
        this.#cover("uncounted", isComplete ? null : [low, high - 1]);
        this.#select(this.#selected);
        this.plot.classList.toggle("loading", isLoading);
        this.#ticks();
        byId("most").textContent = levels.length ? short(top) : "";
        const legend = levels.slice().reverse().map(({title, color, values, edit, total}) => el("button", {
            type: "button", class: `key ${color}`, title: `Include only: ${title.slice(0, 200)}`, onclick: () => this.#filter(values, edit),
        }, el("i"), named(title), " ", el("b", {}, number(total), isComplete ? "" : "+")));
        byId("legend").replaceChildren(...legend);
        const all = this.#bars.reduce((sum, bar) => sum + bar, 0);
        const peak = this.#bars.indexOf(top);
        this.plot.setAttribute("aria-label", isLoading ? "Lines over time, loading" : `Lines over time: ${isComplete ? "" : "at least "}${plural(all, "line")} in ${plural(count, "bar")} of ${lasting(nanoseconds(step))}`
            + (peak >= 0 ? `, most at ${spoken(first + BigInt(peak) * size, this.zone)}` : "") + ". Arrow keys move, Shift and arrows select, Enter zooms.");
    }

    /// Times below the bars, at round places.
    #ticks() {
        const {first, size, count} = this.asked;
        const span = BigInt(count) * size;
        const wanted = Math.max(2, Math.min(8, Math.floor(this.plot.clientWidth / 110)));
        const every = stepFor(first, first + span, wanted);
        const ticks = [];
        let at = barStart(first, every, this.zone);
        while (at < first) at += nanoseconds(every);
        for (; at < first + span; at += nanoseconds(every)) {
            const share = Number(at - first) / Number(span);
            const text = every >= 86400 ? spoken(at, this.zone).slice(0, -6) : every < 1 ? clock(at, this.zone)
                : every < 60 ? clock(at, this.zone, {digits: 0}) : spoken(at, this.zone, {day: span > 86400n * second && spoken(at, this.zone, {day: false}) === "00:00"});
            // A label needs about 7 px for each character.
            if (ticks.length && (1 - share) * this.plot.clientWidth < 7 * text.length) break;
            const tick = el("span", {}, text.replace(/ 00:00$/, ""));
            tick.style.left = `${share * 100}%`;
            ticks.push(tick);
        }
        byId("ticks").replaceChildren(...ticks);
    }

    /// Marks the part of the range whose lines are loaded.
    loaded(from, to) {
        const mark = byId("loaded");
        if (!this.asked || from === null) return void (mark.hidden = true);
        const {first, size, count} = this.asked, span = Number(BigInt(count) * size);
        const left = Math.max(0, Number(from - first) / span), right = Math.min(1, Number(to - first) / span);
        mark.hidden = right <= left;
        mark.style.left = `${left * 100}%`;
        mark.style.width = `max(3px, ${(right - left) * 100}%)`;
    }

    #barAt(event) {
        const box = this.plot.getBoundingClientRect();
        return Math.max(0, Math.min(this.asked.count - 1, Math.floor(((event.clientX - box.left) / box.width) * this.asked.count)));
    }

    #drag(event) {
        if (event.button !== 0 || !this.asked) return;
        const start = this.#barAt(event);
        this.plot.setPointerCapture(event.pointerId);
        const move = (event) => { this.#select([start, this.#barAt(event)]); this.#tell(-1); };
        const stop = () => {
            this.plot.removeEventListener("pointermove", move);
            this.plot.removeEventListener("pointerup", done);
            this.plot.removeEventListener("pointercancel", cancel);
        };
        const done = () => { stop(); this.#zoom(this.#selected ?? [start, start]); };
        const cancel = () => { stop(); this.#select(null); };
        this.plot.addEventListener("pointermove", move);
        this.plot.addEventListener("pointerup", done);
        this.plot.addEventListener("pointercancel", cancel);
    }

    #select(range) {
        this.#selected = range;
        this.#cover("chosen", range);
    }

    #cover(id, range) {
        const box = byId(id);
        if (!box) return;
        box.hidden = !range;
        if (!range) return;
        const [low, high] = range[0] < range[1] ? range : [range[1], range[0]];
        box.style.left = `${(low / this.asked.count) * 100}%`;
        box.style.width = `${((high - low + 1) / this.asked.count) * 100}%`;
    }

    #zoom(range) {
        const {first, size} = this.asked;
        const low = BigInt(Math.min(...range)), high = BigInt(Math.max(...range) + 1);
        this.#select(null);
        // What is one bar already of the finest kind cannot be cut further.
        this.act.zoom(first + low * size, first + high * size);
    }

    #key(event) {
        if (!this.asked) return;
        const last = this.asked.count - 1;
        const to = {ArrowLeft: this.#cursor < 0 ? last : this.#cursor - 1, ArrowRight: this.#cursor + 1, Home: 0, End: last}[event.key];
        if (to !== undefined) {
            event.preventDefault();
            const next = Math.max(0, Math.min(last, to));
            this.#select(event.shiftKey ? [this.#selected?.[0] ?? Math.max(0, this.#cursor), next] : null);
            this.#cursor = next;
            this.#tell(next, true);
        } else if (event.key === "Enter" && this.#cursor >= 0) {
            event.preventDefault();
            this.#zoom(this.#selected ?? [this.#cursor, this.#cursor]);
        } else if (event.key === "Escape" && this.#selected) {
            event.stopPropagation();
            this.#select(null);
        }
    }

    /// What a bar holds, beside it and, for the keyboard, in words.
    #tell(index, aloud = false) {
        const tip = byId("tip");
        tip.hidden = index < 0 || !this.levels?.length;
        if (tip.hidden) return;
        const {first, size, count, low, high} = this.asked;
        const at = first + BigInt(index) * size, seconds = size < 60n * second;
        const rows = this.levels.filter(({counts}) => counts[index]).reverse();
        const when = `${spoken(at, this.zone, {seconds})} – ${spoken(at + size, this.zone, {seconds, day: false})}`;
        const note = index >= low && index < high ? "not fully counted" : rows.length ? "" : "no lines";
        tip.replaceChildren(el("strong", {}, when), ...rows.map(({title, color, counts}) =>
            el("div", {class: `key ${color}`}, el("i"), named(title), el("b", {}, number(counts[index])))), note && el("div", {}, note));
        const share = (index + 0.5) / count;
        tip.style.left = share > 0.7 ? "auto" : `calc(${share * 100}% + 12px)`;
        tip.style.right = share > 0.7 ? `calc(${(1 - share) * 100}% + 12px)` : "auto";
        if (aloud) byId("status").textContent = `${when}: ${rows.map(({title, counts}) => `${number(counts[index])} ${title}`).concat(note || []).join(", ")}`;
    }
}
