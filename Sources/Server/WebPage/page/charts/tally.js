// The counts of a search by bar: from its lines, and beyond them from the server (decision 0089).
import { countRange, countSeries, incidental } from "../common/api.js";
import { duration } from "../common/time.js";
import { valueOf as fieldValue } from "../lines/line.js";
import { parsersFor } from "../logql/plain.js";
import { barStart, nanoseconds, stepFor } from "./histogram.js";

/** @typedef {{labels: Record<string, string>, value: number}} Sample */

const pieceMilliseconds = 4000;

export class Tally {
    /** @type {Sample[][]} those in `low..<high` have only the loaded lines so far */
    bars = [];
    low = 0;
    high = 0;
    /** @type {any} */
    split;

    /** @param {import("../logql/search.js").Described & {zone: string}} question */
    constructor(question) {
        const { log, from, to, zone } = question;
        this.question = question;
        this.isDivisible = !log.hasDistinct && !log.hasSubquery;
        this.step = stepFor(from, to);
        this.size = nanoseconds(this.step);
        this.first = barStart(from, this.step, zone);
        this.count = this.indexOf(to - 1n) + 1;
        // Shorter pieces would read the same blocks.
        this.pieceBars = Math.max(8, 3600 / this.step);
    }

    indexOf = (/** @type {bigint} */ time) => Number((time - this.first) / this.size);
    startOf = (/** @type {number} */ index) => this.first + BigInt(index) * this.size;

    get isComplete() {
        return this.low >= this.high;
    }

    /**
     * @param {import("../logql/search.js").Entry[]} entries
     * @param {{from: bigint, to: bigint} | null} rest the time that may have other lines
     */
    countLines(entries, rest) {
        const { by } = this.split;
        this.bars = Array.from({ length: this.count }, () => []);
        for (const entry of entries) {
            const labels = { detected_level: fieldValue(entry, "detected_level") };
            const sample = { labels: { ...labels, [by]: fieldValue(entry, by) }, value: 1 };
            this.bars[this.indexOf(BigInt(entry.time))].push(sample);
        }
        const { from, to } = (this.isDivisible && rest) || this.question;
        this.low = this.indexOf(from);
        this.high = rest ? this.indexOf(to - 1n) + 1 : 0;
    }

    /** @param {AbortSignal} signal */
    async countPiece(signal) {
        const { high, pieceBars } = this;
        if (!this.isDivisible) {
            this.bars = await (await import("../logql/counts.js")).countBars(this, signal);
            this.high = 0;
            return;
        }
        const low = high - this.low <= 1.5 * pieceBars ? this.low : high - pieceBars;
        const began = performance.now();
        // This size applies after a failure.
        this.pieceBars = Math.ceil((high - low) / 8);
        this.bars.splice(low, high - low, ...(await this.#request(low, high, signal)));
        this.high = low;
        this.pieceBars = Math.ceil(
            ((high - low) * pieceMilliseconds) / (performance.now() - began),
        );
    }

    /** @returns {import("../common/api.js").Count} */
    get counted() {
        const { by: field, sources = [], values: value } = this.split;
        const { query } = this.question;
        return { query, kind: "bars", field, parsers: parsersFor(sources), value };
    }

    /** @type {(low: number, high: number, signal: AbortSignal) => Promise<Sample[][]>} */
    async #request(low, high, signal) {
        const { from, to } = this.question;
        const { size, startOf, counted } = this;
        // A bar that reaches beyond the range is counted on its own.
        const edges = Array.from({ length: high - low }, (_, index) => {
            const [start, end] = [startOf(low + index), startOf(low + index + 1)];
            if (start >= from && end <= to) return null;
            const part = { from: start < from ? from : start, to: end > to ? to : end };
            return countRange(part, counted, signal, incidental);
        });
        // Points lie on multiples of the step, and a window includes its end.
        const shift = ((-this.first % size) + size) % size;
        const form = {
            ...counted,
            window: size,
            offset: shift + 1n,
            start: startOf(low + (edges[0] ? 2 : 1)) + shift,
            end: startOf(high - (edges.at(-1) ? 1 : 0)) + shift,
            step: duration(this.step),
        };
        const [inner, ...outer] = await Promise.all([
            edges.includes(null) ? countSeries(form, signal, incidental) : [],
            ...edges,
        ]);
        const bars = outer.map((samples) => samples ?? []);
        const origin = Number(startOf(low + 1) + shift) / 1e9;
        for (const { labels, points } of inner) {
            for (const [seconds, value] of points) {
                const index = Math.round((seconds - origin) / this.step);
                if (edges[index] === null) bars[index].push({ labels, value });
            }
        }
        return bars;
    }
}
