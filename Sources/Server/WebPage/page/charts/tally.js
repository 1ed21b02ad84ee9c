// The counts of a search by bar: from its lines, and beyond them from the server (decision 0089).
import { aggregate, incidental, series } from "../common/api.js";
import { duration } from "../common/time.js";
import { valueOf as fieldValue } from "../lines/line.js";
import { counting, wholeRangeStages } from "../logql/query.js";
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

    /** @param {import("../logql/search.js").Question & {zone: string}} question */
    constructor(question) {
        const { query, from, to, zone } = question;
        const { distinct, subquery } = wholeRangeStages(query);
        this.question = question;
        this.isDivisible = !distinct && !subquery;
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

    /** @type {(range: string, offset?: string) => string} */
    #expression = (range, offset) => {
        const { query, by, filters = [""] } = this.split;
        /** @type {(filter: string, index: number) => string} */
        const sum = (filter, index) => {
            const names = new Set(["detected_level", ...(index ? [] : [by])]);
            const lines = query + (filter && `\n| ${filter}`);
            return `sum by (${[...names]}) (${counting(lines, range, offset)})`;
        };
        return filters.map(sum).join(" or ");
    };

    /** @type {(low: number, high: number, signal: AbortSignal) => Promise<Sample[][]>} */
    async #request(low, high, signal) {
        const { from, to } = this.question;
        const { size, startOf } = this;
        // A bar that reaches beyond the range is counted on its own.
        const edges = Array.from({ length: high - low }, (_, index) => {
            const [start, end] = [startOf(low + index), startOf(low + index + 1)];
            if (start >= from && end <= to) return null;
            const part = { from: start < from ? from : start, to: end > to ? to : end };
            return aggregate(part, this.#expression, signal, incidental);
        });
        // Points lie on multiples of the step, and a window includes its end.
        const shift = ((-this.first % size) + size) % size;
        const step = duration(this.step);
        const form = {
            query: this.#expression(step, ` offset ${shift + 1n}ns`),
            start: startOf(low + (edges[0] ? 2 : 1)) + shift,
            end: startOf(high - (edges.at(-1) ? 1 : 0)) + shift,
            step,
        };
        const [inner, ...outer] = await Promise.all([
            edges.includes(null) ? series("query_range", form, signal, incidental) : null,
            ...edges,
        ]);
        const bars = outer.map((samples) => samples ?? []);
        const origin = Number(startOf(low + 1) + shift) / 1e9;
        for (const { labels, points } of inner?.series ?? []) {
            for (const [seconds, value] of points) {
                const index = Math.round((seconds - origin) / this.step);
                if (edges[index] === null) bars[index].push({ labels, value });
            }
        }
        return bars;
    }
}
