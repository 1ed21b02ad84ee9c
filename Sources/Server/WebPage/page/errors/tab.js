// The Errors tab: the groups of errors among the lines of the search.
import { send } from "../common/api.js";
import { byId, el, notice, toast } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { address, scope, shownRange } from "../common/state.js";
import { loadStyles } from "../common/styles.js";
import { appendLine, appendPattern, number, plural } from "../common/text.js";
import { spoken } from "../common/time.js";
import { sparkline } from "../fields/patterns.js";
import { sortedBy } from "../lines/export.js";
import { singlePage } from "../lines/pager.js";
import { parse, wholeRangeStages, withMatcher } from "../logql/query.js";
import { cursorOf, stream } from "../logql/search.js";
import { loadMutes, mute, staleMutes, unmute } from "./mutes.js";

/**
 * @typedef {{service: string, fingerprint: string, title: string, state: string, count: number,
 *     trend: number[], firstSeen: string, lastSeen: string, firstVersion: string, term: string,
 *     example: string}} Group
 * @typedef {{name?: string, permissions?: string[]}} Session
 * @typedef {import("../logql/plain.js").Translation} Search
 * @typedef {import("../logql/search.js").Entry & {isError?: boolean}} Entry
 */

const styles = loadStyles("errors/errors.css");
const path = "sigyn/api/v1/errors";
const heads = [
    ["Error", ""],
    ["Count", "count"],
    ["Trend", "trend"],
    ["First seen", "first"],
    ["Last seen", "last"],
    ["Actions", "actions"],
];

/**
 * The errors among the lines of a search, or one group of them. As on the server, they are chosen
 * before any stage that could change a line or its level.
 * @param {Search} search
 * @param {Group} [group]
 * @returns {{text: string, query: string}}
 */
export function errorsOf({ text, plain, query, terms }, group) {
    const term = group?.term ?? "is:error";
    const hasTerm = terms.some((other) => other.text === term);
    if (hasTerm || !parse(query).isLog) return { text, query };
    const lines = group ? withMatcher(query, "service_name", "=", group.service) : query;
    /** @type {{selector: any, stages: {op: string, end: number}[]}} */
    const { selector, stages } = parse(lines);
    const first = stages.findIndex(({ op }) => !/^[|!][=~>]$/.test(op));
    const { end } = (first < 0 ? stages.at(-1) : stages[first - 1]) ?? selector;
    const readsGroup = /error_(fingerprint|title)/.test(query);
    let added = group || readsGroup ? " | errors | fingerprint" : " | errors";
    if (group) added += ` | error_fingerprint="${group.fingerprint}"`;
    const rest = lines.slice(end);
    if (lines === query && `${rest} |`.startsWith(`${added} |`)) return { text, query };
    const narrowed = lines.slice(0, end) + added + rest;
    // After a term, an ID would be a word, and the "not" of "not found" an operator.
    const mustLead = terms[0]?.kind === "id" || /^((and|or|not)\b|&&|\|\||!)/i.test(text);
    const takesTerm = plain && !mustLead && !readsGroup;
    return { text: takesTerm ? `${term} ${text}`.trim() : narrowed, query: narrowed };
}

/**
 * Sets `isError` of loaded lines.
 * @param {Entry[]} entries
 * @param {{query: string, order: string}} source
 */
async function markErrors(entries, { query, order }) {
    const errors = sortedBy(errorsOf({ text: query, plain: false, query, terms: [] }).query, order);
    const { sort, subquery } = wholeRangeStages(errors);
    const times = BigInt64Array.from(entries, ({ time }) => BigInt(time)).sort();
    const range = subquery ? shownRange() : { from: times[0], to: times[times.length - 1] + 1n };
    const limit = sort ? singlePage : undefined;
    const request = { query: errors, ...range, forward: order === "oldest", limit };
    const found = new Set();
    await stream(request, undefined, (batch) => {
        for (const entry of batch) found.add(cursorOf(entry));
    });
    for (const entry of entries) entry.isError = found.has(cursorOf(entry));
}

/**
 * Selects the next error of the list. The server says which lines are errors, once for each line.
 * @type {(results: import("../lines/results.js").Results, step: number) => Promise<void>}
 */
export async function nextError(results, step) {
    /** @type {Entry[]} */
    const entries = results.list.entries;
    const untested = entries.filter(({ isError }) => isError === undefined);
    try {
        if (untested.length) await markErrors(untested, results.source);
    } catch (error) {
        return notice(/** @type {Error} */ (error).message);
    }
    if (entries !== results.list.entries) return;
    results.next("error", (/** @type {Entry} */ entry) => entry.isError, step);
}

/**
 * A button that switches a state of a group.
 * @type {(options: {labels: [string, string], title: string, isOn: boolean, session: Session},
 *     change: (isOn: boolean) => Promise<string>) => HTMLElement}
 */
function switchButton({ labels, title, isOn, session }, change) {
    const hasPermission = session.permissions?.some((word) => ["rules", "admin"].includes(word));
    const mayChange = !session.name || hasPermission;
    let isBusy = false;
    const button = el("button", {
        type: "button",
        class: "small",
        disabled: !mayChange,
        title,
        onclick: async () => {
            if (isBusy) return;
            isBusy = true;
            try {
                toast(await change(!isOn));
                isOn = !isOn;
            } catch (error) {
                notice(/** @type {Error} */ (error).message);
            }
            isBusy = false;
            show();
        },
    });
    const show = () => {
        button.textContent = labels[Number(isOn)];
        button.classList.toggle("on", isOn);
    };
    show();
    return button;
}

/**
 * @type {(group: Group, search: Search, mutes: import("./mutes.js").Mute[], session: Session) =>
 *     HTMLElement}
 */
function row(group, search, mutes, session) {
    const title = el("code", {});
    const example = el("code", {});
    const badge = el("span", {});
    appendPattern(title, group.title);
    appendLine(example, group.example, true);
    const showState = (/** @type {string} */ state) =>
        Object.assign(badge, {
            className: `state ${state}`,
            textContent: state,
            hidden: state === "known",
        });
    showState(group.state);

    const resolveButton = switchButton(
        {
            labels: ["Resolve", "Reopen"],
            title: "A resolved error notifies once if it comes back",
            isOn: group.state === "resolved",
            session,
        },
        async (isOn) => {
            await send(`${path}/resolution?${new URLSearchParams({ group: group.term })}`, {
                method: isOn ? "POST" : "DELETE",
            });
            const openState = group.state === "new" ? "new" : "known";
            showState(isOn ? "resolved" : openState);
            return isOn ? "Resolved" : "Reopened";
        },
    );
    let ids = mutes
        .filter(
            ({ service, fingerprint }) =>
                service === group.service && fingerprint === group.fingerprint,
        )
        .map(({ id }) => id);
    const muteButton = switchButton(
        {
            labels: ["Mute", "Unmute"],
            title: "A muted error sends no notifications for a year",
            isOn: ids.length > 0,
            session,
        },
        async (isOn) => {
            if (isOn) ids = [await mute(group, session.name ?? "")];
            else await unmute(ids);
            return isOn ? "Muted for a year" : "Unmuted";
        },
    );

    const link = el(
        "a",
        {
            href: address({ tab: "lines", trace: "", text: errorsOf(search, group).text }),
            title: "Show these lines",
        },
        title,
    );
    return el(
        "tr",
        {},
        el(
            "th",
            { scope: "row" },
            badge,
            el("span", { class: "service" }, group.service),
            link,
            el("details", {}, el("summary", { "aria-label": "Example" }, example)),
        ),
        el("td", { class: "count" }, number(group.count)),
        el("td", { class: "trend" }, sparkline(group.trend)),
        el(
            "td",
            { class: "first" },
            spoken(BigInt(group.firstSeen), scope.zone),
            group.firstVersion &&
                el("small", { title: group.firstVersion }, `in ${group.firstVersion}`),
        ),
        el("td", { class: "last" }, spoken(BigInt(group.lastSeen), scope.zone)),
        el("td", { class: "actions" }, resolveButton, " ", muteButton),
    );
}

/**
 * @type {(question: import("../logql/search.js").Question, search: Search, session: Session,
 *     signal: AbortSignal) => Promise<void>}
 */
export async function showErrors({ query, from, to }, search, session, signal) {
    const body = el("tbody", {});
    const summary = el("span", {});
    const problems = el("div", { role: "status" });
    /** @type {Set<string>} late lines can move a group to another page */
    const shown = new Set();
    const warnings = new Set();
    const warn = (/** @type {string[]} */ texts) => {
        for (const text of texts) warnings.add(text);
        problems.replaceChildren(...[...warnings].map((text) => el("p", { class: "wrong" }, text)));
        return [];
    };
    const mutes = loadMutes(signal).catch((error) =>
        warn([`Cannot read which errors are muted: ${error.message}`]),
    );
    const more = el(
        "button",
        {
            type: "button",
            class: "small",
            onclick: () => extend().catch((error) => signal.aborted || notice(error.message)),
        },
        "Show more",
    );

    async function extend() {
        const offset = shown.size;
        const form = { query, start: from, end: to, offset };
        const response = await send(path, { form, signal });
        /** @type {{groups: Group[], total: number, warnings: string[]}} */
        const page = await response.json();
        const known = await mutes;
        for (const group of page.groups) {
            if (!shown.has(group.term)) body.append(row(group, search, known, session));
            shown.add(group.term);
        }
        warn(page.warnings);
        more.hidden = offset + page.groups.length >= page.total;
        const total = plural(page.total, "distinct error");
        summary.textContent = more.hidden ? `${total}. ` : `${number(shown.size)} of ${total}. `;
    }

    await Promise.all([extend(), styles]);
    if (signal.aborted) return;
    const headings = heads.map(([text, name]) => {
        const label = el("span", { class: name === "actions" && "away" }, text);
        return el("th", { scope: "col", class: name }, label);
    });
    const head = el("tr", {}, headings);
    byId("errors").replaceChildren(
        problems,
        shown.size ? el("table", {}, el("thead", {}, head), body) : "",
        el(
            "p",
            {},
            summary,
            shown.size > 0 && "An error is new if no stored line before this range has it. ",
            shown.size === 0 && [
                "Try a longer range, or see ",
                manualLink("what counts as an error", "reference/logql:errors"),
                ".",
            ],
            more,
        ),
    );
    warn(
        await staleMutes(await mutes, signal).catch((error) => [
            `Cannot read whether earlier mutes still match: ${error.message}`,
        ]),
    );
}
