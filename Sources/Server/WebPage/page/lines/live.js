// Live tail, the newest line at the bottom. Scrolling up, selecting text or pressing p pauses it.
import {credentials, headers, send, silentSeconds} from "../common/api.js";
import {byId, el, say} from "../common/dom.js";
import {cursorOf} from "../logql/search.js";
import {scope} from "../common/state.js";
import {number, plural} from "../common/text.js";
import {nowNanoseconds, second, spoken} from "../common/time.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {import("../logql/search.js").Labels} Labels
 * @typedef {{streams?: {stream: Labels, values: [string, string, {id: string, structuredMetadata?: Labels, parsed?: Labels, reading?: Entry["reading"]}][]}[],
 *     dropped_entries?: unknown[], dropped_unnamed?: number, history_end?: boolean}} Message
 * @typedef {{query: string, list: import("./list.js").List, first: (entries: Entry[]) => void, tick: () => void,
 *     failed: (error: Error) => void}} Options `first` shows the first lines, `list` takes those that follow, and `tick` is called every second
 */

const linesMax = 20_000, rememberedMax = 100_000, refusedCloseCode = 1008;
const proxyHint = "Live tail cannot connect, although the server responds. A proxy must forward WebSockets, with the Upgrade, Connection and Host headers.";

/**
 * Browsers cannot set headers on a WebSocket, so they are sent as a subprotocol.
 * @param {Labels} fields
 */
const packed = (fields) => btoa(String.fromCharCode(...new TextEncoder().encode(Object.entries(fields).map(([name, value]) => `${name}: ${value}`).join("\n"))))
    .replace(/\+/g, "-").replace(/\//g, "_").replace(/=+$/, "");

export class Live {
    isPaused = false;
    /** @type {Entry[]} */
    #waiting = [];
    /** @type {[number, number][]} when how many lines arrived */
    #arrivals = [];
    /** @type {Map<string, bigint>} the lines received from `#floor` on */
    #seen = new Map();
    #floor = nowNanoseconds() - 3600n * second;
    #oldest = nowNanoseconds();
    #newest = 0n;
    #clearedAt = 0n;
    #hasHistory = false;
    /** @type {WebSocket | null} */
    #socket = null;
    #listeners = new AbortController();
    #frame = 0;
    #retry = 0;
    #rejections = 0;
    #removed = 0;
    #dropped = 0;
    #problem = "";
    #gap = "";
    #closeReason = "";
    #historyLines = 200;
    #isPausedByUser = false;
    #isScrolling = false;

    /** @param {Options} options */
    constructor(options) {
        this.options = options;
        const {list} = options, {signal} = this.#listeners;
        list.scroller.addEventListener("scroll", () => {
            if (!list.isAtEnd && !this.#isScrolling) this.pause();
            if (list.isAtEnd && this.isPaused && !this.#isPausedByUser) this.resume();
        }, {passive: true, signal});
        document.addEventListener("selectionchange", () => {
            const selection = getSelection();
            if (selection && !selection.isCollapsed && list.grid.contains(selection.anchorNode)) this.pause(true);
        }, {signal});
        this.ticking = setInterval(() => {
            this.#showStatus();
            options.tick();
        }, 1000);
        this.#connect();
    }

    /** Covers every line that has been received. */
    get range() {
        const now = nowNanoseconds();
        return {from: this.#oldest, to: (this.#newest > now ? this.#newest : now) + 1n};
    }

    /** @returns {Entry[]} the lines that it holds, shown or not */
    get entries() { return [...this.options.list.entries, ...this.#waiting]; }

    /** Earlier lines may be missing from `entries`. */
    get completeSince() {
        const [first] = this.#removed ? this.entries : [];
        return [this.#floor, this.#clearedAt, BigInt(first?.time ?? 0)].reduce((a, b) => (a > b ? a : b));
    }

    #connect() {
        // After a lost connection all that is remembered is requested again, for the lines that arrived late.
        const now = nowNanoseconds(), start = this.#floor < now ? this.#floor : now;
        const cause = this.#closeReason && ` (${this.#closeReason})`;
        if (this.#hasHistory) this.#gap = ` · reconnected${cause}: late lines from before ${spoken(start, scope.zone, {day: false, seconds: true})} may be missing`;
        const parameters = new URLSearchParams({
            query: this.options.query, limit: `${this.#historyLines}`, delay_for: "1", history: this.#hasHistory ? "all" : "recent", start: `${start}`,
        });
        const more = {"X-Sigyn-Parameters": `${parameters}`, "X-Loki-Response-Encoding-Flags": "categorize-labels,reading"};
        const address = new URL("loki/api/v1/tail", location.href);
        address.protocol = address.protocol.replace("http", "ws");
        const socket = new WebSocket(address, ["sigyn.tail", `sigyn.head.${packed({...headers(), ...more})}`]);
        const {authorization} = credentials;
        let wasOpen = false;
        this.#socket = socket;
        socket.onopen = () => { wasOpen = true; this.#rejections = 0; this.#problem = ""; this.#showStatus(); };
        socket.onmessage = ({data}) => this.#receive(JSON.parse(data));
        socket.onclose = async ({code, reason}) => {
            // The server ends a tail when its token expires; with a refreshed one it resumes at once.
            if (code === refusedCloseCode && credentials.renew && socket === this.#socket) {
                await credentials.renew();
                if (socket === this.#socket && credentials.authorization !== authorization) return this.#connect();
            }
            // A rejected WebSocket gives no reason, but the same request without an upgrade does. "Bad Request" means that nothing else is wrong.
            const error = wasOpen || socket !== this.#socket ? null : await send("loki/api/v1/tail", {more}).then(() => null, (error) => error);
            if (socket !== this.#socket) return;
            if (wasOpen) this.#closeReason = reason;
            const limit = /max_entries_limit_per_query \(\d+ > (\d+)\)/.exec(error?.message ?? "");
            if (limit) {
                this.#historyLines = Number(limit[1]);
                return this.#connect();
            }
            const isHealthy = error?.message === "Bad Request";
            this.#rejections = isHealthy ? this.#rejections + 1 : 0;
            if (this.#rejections === 3 || (!isHealthy && error?.status && error.status < 500 && error.status !== 429)) {
                this.stop();
                if (isHealthy) error.message = proxyHint;
                return this.options.failed(error);
            }
            this.#problem = `${reason || (error && !isHealthy ? error.message.replace(/\.$/, "") : "The connection was closed")}. Reconnecting…`;
            this.#showStatus();
            this.#retry = setTimeout(() => this.#connect(), 1000);
        };
    }

    /** @param {Message} message */
    #receive({streams = [], dropped_entries: dropped = [], dropped_unnamed: unnamed = 0, history_end: endsHistory}) {
        this.#dropped += dropped.length + unnamed;
        const before = this.#waiting.length;
        for (const {stream: labels, values} of streams) {
            for (const [digits, text, {id, structuredMetadata: metadata = {}, parsed = {}, reading}] of values) {
                const entry = {time: digits, id, text, labels, metadata, parsed, reading}, time = BigInt(digits);
                if (this.#seen.has(cursorOf(entry))) continue;
                this.#seen.set(cursorOf(entry), time);
                if (time > this.#newest) this.#newest = time;
                if (time < this.#oldest) this.#oldest = time;
                this.#waiting.push(entry);
            }
        }
        if (this.#hasHistory) this.#arrivals.push([Date.now(), this.#waiting.length - before]);
        if (endsHistory && !this.#hasHistory && this.#seen.size >= this.#historyLines) this.#floor = this.#oldest;
        this.#hasHistory ||= Boolean(endsHistory);
        if (this.#seen.size > rememberedMax) this.#forget();
        if (this.#waiting.length > linesMax) this.#removed += this.#waiting.splice(0, this.#waiting.length - linesMax).length;
        this.#frame ||= requestAnimationFrame(() => { this.#frame = 0; this.#show(); });
    }

    #forget() {
        const middle = BigInt64Array.from(this.#seen.values()).sort()[this.#seen.size >> 1];
        if (middle >= this.#floor) this.#floor = middle + 1n;
        for (const [key, time] of this.#seen) if (time < this.#floor) this.#seen.delete(key);
    }

    #show() {
        const {list, first} = this.options, fresh = this.#waiting;
        byId("fresh").hidden = !this.isPaused;
        byId("tail-pause").textContent = this.isPaused ? "Resume" : "Pause";
        if (this.isPaused) byId("fresh").textContent = fresh.length ? `${plural(fresh.length, "new line")} ↓` : "Paused · Resume ↓";
        if (this.isPaused || !fresh.length) return;
        this.#waiting = [];
        this.#isScrolling = true;
        if (list.count) list.append(fresh); else first(fresh);
        if (list.count > linesMax * 1.1) {
            this.#removed += list.count - linesMax;
            list.dropFirst(list.count - linesMax);
        }
        list.toEnd();
        requestAnimationFrame(() => requestAnimationFrame(() => { this.#isScrolling = false; }));
        say(plural(fresh.length, "new line"));
    }

    pause(isByUser = false) {
        this.#isPausedByUser ||= isByUser;
        this.isPaused = true;
        this.#show();
    }

    toggle() {
        if (this.isPaused) this.resume(); else this.pause(true);
    }

    clear() {
        [this.#waiting, this.#removed, this.#clearedAt] = [[], 0, nowNanoseconds()];
        this.options.first([]);
        this.resume();
    }

    resume() {
        this.isPaused = false;
        this.#isPausedByUser = false;
        getSelection()?.removeAllRanges();
        this.#show();
        this.options.list.toEnd();
    }

    #showStatus() {
        this.#arrivals = this.#arrivals.filter(([time]) => time > Date.now() - 5000);
        if (silentSeconds()) return byId("found").replaceChildren(el("b", {}, "Waiting for the server"));
        const rate = this.#arrivals.reduce((sum, [, count]) => sum + count, 0) / 5;
        byId("found").replaceChildren(el("b", {}, this.#problem ? "Connection lost" : this.isPaused ? "Paused" : "Live"),
            this.#dropped ? el("span", {class: "wrong"}, ` · ${number(this.#dropped)} dropped (rate too high)`) : "",
            this.#problem ? ` · ${this.#problem}` : ` · ${rate < 10 ? rate.toFixed(1) : number(Math.round(rate))} lines/s`,
            this.#removed ? ` · ${number(this.#removed)} older lines no longer shown` : "", this.#problem ? "" : this.#gap);
    }

    stop() {
        this.#socket?.close();
        if (this.#socket) this.#socket.onmessage = null;
        this.#socket = null;
        this.#listeners.abort();
        clearTimeout(this.#retry);
        clearInterval(this.ticking);
        cancelAnimationFrame(this.#frame);
        byId("fresh").hidden = true;
        byId("tail-pause").textContent = "Pause";
    }
}
