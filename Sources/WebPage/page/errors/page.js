// The Errors page: each service's distinct errors.
import {send} from "../common/api.js";
import {byId, el, notice, toast} from "../common/dom.js";
import {address, range, view} from "../common/state.js";
import {loadStyles} from "../common/styles.js";
import {appendLine, appendPattern, number, plural} from "../common/text.js";
import {rangeLabel, spoken} from "../common/time.js";
import {sparkline} from "../fields/patterns.js";
import {absentGroups, byService, key, linesQuery, loadEntries, loadGroups, loadTrends} from "./groups.js";

/**
 * @typedef {import("./groups.js").Group} Group
 * @typedef {{id: string, comment: string, hasEarlierGrouping?: boolean, status: {state: string}, matchers: {name: string, value: string, isRegex: boolean, isEqual: boolean}[]}} Silence
 * @typedef {{name?: string, permissions?: string[]}} Session
 */

const styles = loadStyles("errors/errors.css");
const silencesPath = "sigyn/api/v1/silences";
const muteDuration = "365d", exampleMax = 8000;

/** @param {Group} group */
const matchers = ({service, fingerprint}) => [{name: "service_name", value: service}, {name: "error_fingerprint", value: fingerprint}];

/** @type {(silence: Silence, group: Group) => boolean} */
const mutes = (silence, group) => silence.status.state === "active" && matchers(group).every(({name, value}) =>
    silence.matchers.some((matcher) => matcher.name === name && matcher.value === value && matcher.isEqual && !matcher.isRegex));

/**
 * Warns of each mute from before a correction of the error groups that matches no error any more.
 * @type {(silences: Silence[], scope: import("./groups.js").Scope) => Promise<void>}
 */
async function checkEarlierMutes(silences, scope) {
    const earlier = silences.filter(({hasEarlierGrouping, status}) => hasEarlierGrouping && status.state === "active").map(({comment, matchers}) => {
        const value = (/** @type {string} */ label) => matchers.find(({name, isEqual, isRegex}) => name === label && isEqual && !isRegex)?.value ?? "";
        return {comment, service: value("service_name"), fingerprint: value("error_fingerprint")};
    });
    for (const {service, comment} of await absentGroups(earlier.filter(({service, fingerprint}) => service && /^\w+$/.test(fingerprint)), scope)) {
        scope.warnings.add(`A mute for ${service} matches no error of the past week, and an upgrade may have regrouped its error. Mute that again, and expire “${comment}” under Alerts.`);
    }
}

/** @type {(group: Group, silences: Silence[], session: Session) => HTMLElement} */
function muteButton(group, silences, session) {
    let ids = silences.filter((silence) => mutes(silence, group)).map(({id}) => id);
    const mayChange = !session.name || session.permissions?.some((word) => word === "rules" || word === "admin");
    const button = el("button", {type: "button", class: "small mute", disabled: !mayChange, title: "A muted error sends no notifications for a year", onclick: toggle});
    const show = () => {
        button.textContent = ids.length ? "Unmute" : "Mute";
        button.classList.toggle("muted", ids.length > 0);
    };
    let isBusy = false;
    async function toggle() {
        if (isBusy) return;
        isBusy = true;
        try {
            if (ids.length) {
                await Promise.all(ids.map((id) => send(`${silencesPath}/${id}`, {method: "DELETE"})));
                ids = [];
            } else {
                const silence = {matchers: matchers(group), duration: muteDuration, comment: `Muted error: ${group.title}`, createdBy: session.name ?? ""};
                const response = await send(silencesPath, {method: "POST", body: JSON.stringify(silence), type: "application/json"});
                ids = [(await response.json()).silenceID];
            }
            toast(ids.length ? "Muted for a year" : "Unmuted");
        } catch (error) {
            notice(/** @type {Error} */ (error).message);
        }
        isBusy = false;
        show();
    }
    show();
    return button;
}

/** @type {(group: Group, mute: HTMLElement) => {row: HTMLElement, example: HTMLElement, trend: HTMLElement, first: HTMLElement, last: HTMLElement}} */
function groupRow(group, mute) {
    const title = el("code", {}), example = el("code", {});
    appendPattern(title, group.title);
    const [trend, first, last] = ["trend", "first", "last"].map((name) => el("td", {class: name}));
    const link = el("a", {href: address({page: "", tab: "lines", query: linesQuery(group)}), title: "Show these lines"}, title);
    const details = el("details", {}, el("summary", {"aria-label": "Example"}, example));
    const row = el("tr", {}, el("th", {scope: "row"}, group.isNew && el("span", {class: "new"}, "new"), link, details),
        el("td", {class: "count"}, number(group.count)), trend, first, last, el("td", {}, mute));
    return {row, example, trend, first, last};
}

/** @param {{box: HTMLElement, signal: AbortSignal, session: Session}} options */
export async function showPage({box, signal, session}) {
    const {from, to, label} = range(), scope = {from, to, signal, warnings: /** @type {Set<string>} */ (new Set())};
    const warn = (/** @type {string} */ what) => (/** @type {Error} */ error) => void scope.warnings.add(`Cannot read ${what}: ${error.message}`);
    const [{groups, total}, known] = await Promise.all([
        loadGroups(scope), send(silencesPath, {signal}).then((response) => response.json()).catch(warn("which errors are muted")), styles]);
    if (signal.aborted) return;

    const cells = new Map(groups.map((group) => [key(group), groupRow(group, muteButton(group, known?.silences ?? [], session))]));
    const heads = [["Error", ""], ["Count", "count"], ["Trend", "trend"], ["First seen", "first"], ["Last seen", "last"]];
    const sections = byService(groups).map(([service, own]) => el("section", {"aria-label": service}, el("h3", {}, service),
        el("table", {}, el("thead", {}, el("tr", {}, heads.map(([text, name]) => el("th", {scope: "col", class: name}, text)), el("td", {}))),
            el("tbody", {}, own.map((group) => cells.get(key(group))?.row)))));
    const shown = total > groups.length ? `${number(groups.length)} of ${number(total)} distinct errors, the new and the most frequent` : plural(total, "distinct error");
    const problems = el("div", {role: "status"});
    box.replaceChildren(el("div", {class: "errors"}, el("h2", {}, "Errors"),
        el("p", {}, `${label ?? rangeLabel(from, to, view.zone)}: ${shown}. An error is new if the week before has none like it; “First seen” looks back as far.`), problems, sections));
    byId("result").classList.remove("stale");

    /** @type {<T>(values: Promise<Map<string, T>>, what: string, show: (row: ReturnType<typeof groupRow>, value: T) => void) => Promise<void>} */
    const fill = (values, what, show) => values.then((found) => cells.forEach((row, name) => {
        const value = found.get(name);
        if (value) show(row, value);
    }), warn(what));
    const time = (/** @type {bigint} */ instant) => spoken(instant, view.zone);
    if (groups.length) {
        await Promise.all([
            fill(loadEntries("last", groups, scope), "the examples", ({last, example}, entry) => {
                last.append(time(entry.time));
                appendLine(example, entry.line.slice(0, exampleMax), true);
            }),
            fill(loadTrends(groups, scope), "the trends", ({trend}, bars) => trend.append(sparkline(bars))),
            fill(loadEntries("first", groups, scope), "the first occurrences", ({first}, entry) => first.append(time(entry.time))),
        ]);
    }
    await checkEarlierMutes(known?.silences ?? [], scope).catch(warn("whether earlier mutes still match"));
    if (!signal.aborted) problems.append(...[...scope.warnings].map((text) => el("p", {class: "wrong"}, text)));
}
