// The Alerts page: what fires now, the rules, their history, silences and receivers.
import {alertLink, button, get, periodOf, prefix, row, ruleOf, selector, styles} from "./api.js";
import {send} from "../common/api.js";
import {byId, el, notice, toast} from "../common/dom.js";
import {pageLink} from "../common/links.js";
import {episodeTable, loadHistory, withCurrent} from "./history.js";
import {incidentRow} from "./incident-row.js";
import {ruleRow} from "./rules.js";
import {openSilence, silenceRow} from "./silences.js";
import {linkTo, range, scope} from "../common/state.js";
import {number, plural} from "../common/text.js";
import {instant, lasting, nowNanoseconds, rangeLabel, spoken} from "../common/time.js";
import {labelText, reading} from "./words.js";

/**
 * @typedef {import("./api.js").Alert} Alert
 * @typedef {import("./api.js").Rule} Rule
 * @typedef {{name: string, kind: string, health: string, lastError: string, waiting?: number, matchers?: string, default?: boolean}} Receiver
 * @typedef {(query: string, changes?: object) => void} Show
 * @typedef {{from: bigint, to: bigint, zone: string, signal: AbortSignal, alerts: Alert[], rules: Rule[], episodes: import("./history.js").Episode[],
 *     openEnd: string, author: string, mayChange: boolean, show: Show, refresh: () => Promise<void>,
 *     change: (request: () => Promise<unknown>, done: string) => Promise<void>}} Page `openEnd` describes an episode without an end
 */

const rowsShown = 30, rulesExpanded = 3;
const urgency = ["failing", "firing", "silenced", "pending"];

/**
 * A list whose further rows are drawn on request.
 * @template T
 * @param {T[]} items
 * @param {(item: T, index: number) => HTMLElement} draw
 */
function list(items, draw) {
    const rows = el("ul", {}, items.slice(0, rowsShown).map(draw));
    const more = button(`Show all ${number(items.length)}`, () => {
        rows.append(...items.slice(rowsShown).map((item, index) => draw(item, index + rowsShown)));
        more.remove();
    });
    return items.length ? [rows, items.length > rowsShown && more] : [];
}

/** @type {(title: string, note: unknown, ...content: unknown[]) => HTMLElement} */
const section = (title, note, ...content) => el("section", {"aria-label": title}, el("h3", {}, title), note && el("p", {}, note), content);

/** @type {(alert: Alert, isUnrouted: boolean, page: Page) => HTMLElement} */
function alertRow(alert, isUnrouted, page) {
    const {state, labels, annotations, activeAt, silencedUntil} = alert, period = periodOf(alert);
    const link = el("a", {class: "subject", href: alertLink(labels.alertname, labels)}, labels.alertname);
    const summary = annotations.summary ?? annotations.description;
    const facts = [
        period ? `lines of ${rangeLabel(period.from, period.to, page.zone)}` : `for ${lasting(nowNanoseconds() - instant(activeAt))}`,
        reading(alert, ruleOf(alert, page.rules)), labelText(labels),
        silencedUntil && `silenced until ${spoken(instant(silencedUntil), page.zone)}`,
    ];
    const warning = [
        isUnrouted && ["No receiver takes this alert, so nobody is notified. ", pageLink("Add a receiver", "admin", "receivers")],
        annotations.sigyn_held && `Undecided: ${annotations.sigyn_held}.`,
    ].filter(Boolean).map((text) => el("p", {class: "wrong"}, text));
    return row(state, [link, el("p", {}, summary), el("small", {}, facts.filter(Boolean).join(" · ")), ...warning], [
        state !== "silenced" && button("Silence", () => openSilence({selector: selector(labels)}, page), !page.mayChange),
    ]);
}

/** @type {(unroutedSelectors: Set<unknown>, page: Page) => unknown[]} */
function alertList(unroutedSelectors, page) {
    const isUnrouted = (/** @type {Alert} */ {labels}) => unroutedSelectors.has(selector(labels));
    // An alert with a warning or a silence of its own keeps its row.
    const gathered = page.alerts.filter((alert) => alert.incident && alert.state === "firing" && !alert.annotations.sigyn_held);
    const members = (/** @type {Alert} */ alert) => (gathered.includes(alert) ? gathered.filter(({incident}) => incident === alert.incident) : [alert]);
    const shown = page.alerts.filter((alert) => alert === members(alert)[0]);
    const rank = (/** @type {Alert} */ {incident, state}) => (incident && state === "firing" ? 0 : 1);
    return list(shown.sort((a, b) => rank(a) - rank(b)), (alert) => {
        const all = members(alert);
        return all.length > 1 ? incidentRow(all, all.some(isUnrouted)) : alertRow(alert, isUnrouted(alert), page);
    });
}

/** @type {(receiver: Receiver, page: Page) => HTMLElement} */
function receiverRow({name, kind, health, lastError, waiting, matchers, default: isDefault}, page) {
    const facts = [kind, matchers, isDefault && "default", waiting && `${plural(waiting, "notification")} waiting`];
    const test = () => page.change(() => send(`${prefix}receivers/${encodeURIComponent(name)}/test`, {method: "POST"}), `${name} has accepted the test`);
    return row(health === "err" ? "failing" : "ok",
        [el("b", {}, name), el("small", {}, facts.filter(Boolean).join(" · ")), lastError && el("p", {class: "wrong"}, lastError)],
        [button("Send a test", test, !page.mayChange)]);
}

/** @type {(rules: Rule[], page: Page) => unknown[]} */
function ruleList(rules, page) {
    const rank = (/** @type {Rule} */ {state}) => (urgency.includes(state) ? urgency.indexOf(state) : urgency.length);
    const sorted = rules.map((rule) => (/^\s*new_errors\(/.test(rule.expr) && /firing|silenced/.test(rule.state) ? {...rule, state: "ok"} : rule)).sort((a, b) => rank(a) - rank(b));
    // A curve whose windows span days is loaded only on request.
    const isCheap = (/** @type {Rule} */ {expr, state}) => state !== "failing" && !/\[\d+[dwy]|new_errors/.test(expr);
    return list(sorted, (rule, index) => ruleRow(rule, index < rulesExpanded && isCheap(rule), page));
}

/** @param {() => Promise<void>} done */
async function offerRecommended(done) {
    try {
        await (await import("../admin/recommended.js")).openRecommended(done);
    } catch (error) { notice(/** @type {Error} */ (error).message); }
}

/** @param {import("../app.js").Context} context */
export async function showPage({box, signal, session, state, update, show, refresh}) {
    const {from, to, label, isRelative} = range(), {zone} = scope;
    const [{alerts: all, rules, restricted}, {silences}, {receivers, unrouted = []}, past] = await Promise.all([
        get("alerts", signal), get("silences", signal), get("receivers", signal),
        // What fires now matters most when queries fail.
        loadHistory(from, to, signal).catch((/** @type {Error} */ error) => ({episodes: [], isTruncated: false, error})), styles,
    ]);
    /** @type {{groups: {installed: boolean}[]}} only an offer depends on them */
    const {groups} = await get("recommended_rules", signal).catch(() => ({groups: []}));
    const lacksRecommended = groups.some(({installed}) => !installed);
    if (signal.aborted) return;
    // New errors are on the Errors page.
    const alerts = all.filter((/** @type {Alert} */ {event}) => !event);
    const episodes = withCurrent(past.episodes.filter(({labels}) => !labels.error_variant), alerts, from, to);
    const unroutedSelectors = new Set(unrouted.map((/** @type {Alert} */ {labels}) => selector(labels)));
    const restriction = restricted ? " Your credential sees only the alerts of its own streams; others may be firing." : "";
    /** @type {Page} */
    const page = {
        from, to, zone, signal, alerts, rules, show, refresh, episodes, openEnd: isRelative ? "still firing" : "past this range",
        author: session.name ?? "", mayChange: !session.name || ["rules", "admin"].some((word) => session.permissions?.includes(word)),
        async change(request, done) {
            const failure = await request().then(() => toast(done), (/** @type {Error} */ error) => error);
            await refresh();
            if (failure) notice(failure.message);
        },
    };
    const current = silences.filter((/** @type {import("./silences.js").Silence} */ {status}) => status.state !== "expired");
    const isPartial = past.isTruncated || episodes.length > rowsShown;
    const period = `${label ?? rangeLabel(from, to, zone)}${isPartial ? "; only the latest are listed" : ""}.${restriction || (episodes.length ? "" : " No alert has fired.")}`;
    const focused = [...box.querySelectorAll("button")].indexOf(/** @type {HTMLButtonElement} */ (document.activeElement));
    box.replaceChildren(el("div", {class: "alerts"},
        el("div", {class: "heading"}, el("h2", {}, "Alerts"), button("New silence", () => openSilence({}, page), !page.mayChange)),
        section("Now", restriction || (alerts.length ? "" : `No alert is firing.${rules.length ? "" : " No rule watches your logs yet: add one below."}`),
            alertList(unroutedSelectors, page)),
        section("Rules", ["To add one, ", el("a", {href: linkTo("search", {text: "is:error"})}, "run a search"), " and choose Create alert."],
            ruleList(rules, page),
            lacksRecommended && button("Add recommended rules", () => offerRecommended(refresh), !page.mayChange)),
        section("History", "error" in past ? `Cannot read the history: ${past.error.message}` : period, episodeTable(episodes.slice(-rowsShown), zone, page.openEnd)),
        section("Silences", restricted ? "Silences that also apply to other streams are not listed." : current.length ? "" : "None. Choose New silence to pause notifications, such as during maintenance.", list(current, (/** @type {any} */ silence) => silenceRow(silence, page))),
        section("Receivers", receivers.length ? pageLink("Manage receivers", "admin", "receivers")
            : ["No receiver is configured, so alerts are not sent. ", pageLink("Add a receiver", "admin", "receivers")],
            list(receivers, (/** @type {Receiver} */ receiver) => receiverRow(receiver, page)))));
    box.querySelectorAll("button")[focused]?.focus({preventScroll: true});
    byId("result").classList.remove("stale");
    if (!state.silence) return;
    // A notification's link opens the dialog once.
    openSilence({selector: state.silence}, page);
    update({silence: ""});
}
