// Waits for the first line of a new sender, among those of all others.
import { api, changes, messageOf } from "../admin/parts.js";
import { getJSON } from "../common/api.js";
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { appendLine, shortened } from "../common/text.js";
import { nowNanoseconds, second } from "../common/time.js";
import { phrase, termName } from "../logql/plain.js";
import { quote } from "../logql/query.js";
import { cursorOf, read } from "../logql/search.js";
import { linkTo } from "../common/state.js";

/**
 * @typedef {{label: string, value: string, entry?: import("../logql/search.js").Entry}} Sender
 * @typedef {Map<string, Sender>} Observation a key that is new means that a line has arrived
 */

const intervalMax = 10_000;
const hour = 3600n * second;
const charactersMax = 500;

/** @param {Sender} sender */
async function latestLine({ label, value }) {
    // The sender's clock may be ahead of the browser's.
    const range = { from: nowNanoseconds() - 24n * hour, to: nowNanoseconds() + hour };
    const [entry] = await read({ query: `{${label}=${quote(value)}}`, ...range, limit: 1 });
    return entry;
}

/** @type {(sender: Sender) => Promise<Observation>} */
async function observeOne(sender) {
    const entry = await latestLine(sender);
    return new Map(entry ? [[cursorOf(entry), { ...sender, entry }]] : []);
}

/** @returns {Promise<Observation>} */
async function observeAll() {
    const senders = new Map();
    for (const label of ["host", "service_name"]) {
        const { data } = await getJSON(`label/${label}/values?since=24h`);
        for (const value of data ?? []) senders.set(`${label}=${value}`, { label, value });
    }
    return senders;
}

/** @param {Sender} sender */
async function success(sender) {
    const { label, value } = sender;
    const entry = sender.entry ?? (await latestLine(sender));
    const line = el("pre", {});
    appendLine(line, shortened(entry?.text ?? "", charactersMax), true);
    const isRecent = entry && nowNanoseconds() - BigInt(entry.time) < hour / 2n;
    const href = linkTo("search", {
        text: `${termName(label)}=${phrase(value)}`,
        typed: isRecent ? "1h" : "24h",
    });
    return [
        el("b", {}, `A line has arrived from ${value}`),
        line,
        el("a", { href }, "Search its logs"),
    ];
}

export class Arrival {
    box = el("div", { class: "arrival", role: "status" });
    /** @type {Observation | undefined} */
    #before;
    /** Grows, because each check is an audited query. */
    #interval = 1000;
    /** @type {string | undefined} the time of the latest rejection before the wait */
    #rejectedBefore;

    /** @param {Sender} [expected] by default any new host or service */
    constructor(expected) {
        this.expected = expected;
    }

    /** Resolves after the first check, and continues while the box is shown. */
    async watch() {
        try {
            if (await this.#check()) return void changes.dispatchEvent(new Event("change"));
        } catch (error) {
            this.#show(el("p", { class: "wrong" }, `Cannot check for lines: ${messageOf(error)}`));
        }
        this.#interval = Math.min(this.#interval + 50, intervalMax);
        this.#schedule();
    }

    #schedule() {
        setTimeout(() => {
            if (!this.box.offsetParent) return;
            if (document.hidden) this.#schedule();
            else this.watch();
        }, this.#interval);
    }

    /** @param {unknown[]} content a screen reader would repeat it, so equal text stays */
    #show(...content) {
        const next = el("div", {}, content);
        if (next.textContent !== this.box.textContent) this.box.replaceChildren(next);
    }

    async #check() {
        const name = this.expected?.value;
        const now = await (this.expected ? observeOne(this.expected) : observeAll());
        this.#before ??= now;
        const [, sender] = [...now].find(([key]) => !this.#before?.has(key)) ?? [];
        const isShared = Boolean(name) && this.#before.size > 0;
        const caveat =
            isShared &&
            el("p", {}, `${name} already had logs, so a line of its other senders counts too.`);
        if (sender) {
            this.#show(await success(sender), caveat);
            this.box.classList.add("done");
            if (!isShared) this.box.scrollIntoView({ block: "nearest" });
            return true;
        }
        const title = `Waiting for a line from ${name ?? "a new host or service"}…`;
        this.#show(el("b", {}, title), caveat, await this.#newRejection());
        return false;
    }

    async #newRejection() {
        const [latest] = (await api("rejections")).rejections;
        this.#rejectedBefore ??= latest?.last ?? "";
        if (!latest || latest.last === this.#rejectedBefore) return null;
        const text = `A push from ${latest.address} was rejected: ${latest.message} `;
        return el("p", { class: "wrong" }, text, pageLink("Show details", "admin"));
    }
}
