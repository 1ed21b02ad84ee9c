// What is needed rarely.
import {credentials} from "../common/api.js";
import {el, later} from "../common/dom.js";
import {dialog, menuKeys, popUp} from "../common/popups.js";
import {manualLink} from "../common/links.js";
import {summarise} from "../fields/fields.js";
import {termName} from "../logql/plain.js";
import {applyTheme, current, kept, linkTo, scope, shownRange, states, themes} from "../common/state.js";

const examples = [
    ["timeout -healthcheck", "lines with one word and without another, in any case"], ['"connection refused" OR reset', "a phrase, or a word"],
    ["status>=500 path=/api/*", "conditions on labels, metadata, and JSON or logfmt fields"], ["is:error duration>1.5s", "errors, with or without a level; durations and sizes have units"],
    ["4bf92f3577b34da6a3ce929d0e0e4736", "a trace or request ID, in lines and metadata"],
    ["status>=500 | sort duration desc", "stages may follow: here, the slowest of the whole range first"],
    ["| stats count(), p95(duration) by path", "a table; add time() to the groups for a chart"],
    ["| stats count(is:error) / count() as error_rate by service | filter error_rate > 2%", "a percentage, and only the rows above it"],
    ["is:outcome | stats count(is:failed) / count(), p95(operation_seconds) by operation", "requests and jobs by route or name; also is:failed, is:rejected, is:job"],
    ["is:error | stats count() by error_title, error_variant", "errors by group; in LogQL, | fingerprint variant sets these labels"],
    ["| stats count() by bucket(duration) | compare 1w", "a histogram, beside that of a week earlier"],
    ['extract:"took <took_ms> ms" took_ms>100', "a field from plain text; or select a value in a line"],
    ['{service_name=~".+"} |= "timeout" | json', "LogQL: a selector, a line filter, a parser"], ['sum by (service_name) (rate({service_name=~".+"}[$__auto]))', "LogQL: lines per second, as a chart"],
];

const shortcuts = [
    ["Anywhere", [["/", "query"], ["Enter", "run it"], ["Shift Enter", "new line in it"], ["Esc", "stop, close, or back to the lines"], ["?", "these shortcuts"]]],
    ["Lines", [["j k", "next and previous"], ["g G", "first and last"], ["→ ←", "open and close"], ["e E", "next and previous error"], ["w W", "next and previous warning"],
        ["x", "show context"], ["c", "copy the line"], ["l", "copy a link to it"], ["z", "wrap"], ["f", "find in the loaded lines"], ["n N", "next and previous match"]]],
    ["Time", [["[ ]", "earlier and later"], ["-", "zoom out"], ["t", "type a time"], ["v", "live"], ["p", "pause, resume"]]],
    ["Errors", [["j k", "next and previous"], ["Enter", "open"], ["x X", "select one, or a range"], ["a", "select all"],
        ["r", "resolve, reopen"], ["m", "mute, unmute"], ["s", "mark as seen"], ["u", "undo"]]],
    ["An error's page", [["j k", "older and newer occurrence"], ["g G", "newest and oldest"], ["c l", "copy it, or a link to it"],
        ["r m", "resolve, mute"], ["u", "undo"], ["i", "back to the inbox"]]],
];

export function openKeys() {
    dialog("Keyboard shortcuts", [
        el("div", {class: "inside-keys"}, shortcuts.map(([title, keys]) => el("section", {}, el("h3", {}, title),
            el("dl", {}, keys.map(([key, meaning]) => el("div", {}, el("dt", {}, key.split(" ").map((one) => el("kbd", {}, one))), el("dd", {}, meaning))))))),
        el("p", {}, "The keys for lines and time work while the list of lines has focus."),
    ]);
}

/**
 * The lines that may be deleted or masked. Charts and tails omit lines of their query.
 * @param {import("../search/page.js").SearchPage} page
 * @returns {import("../logql/search.js").Question | null}
 */
function erasable({search: {query}, isCurrent, readAt, results}) {
    if (!isCurrent || states.search.live || document.body.dataset.view !== states.search.tab) return null;
    const {from, to} = shownRange();
    // A range that ends in the future has gained lines since it was read.
    const ends = results.list.entries.map(({time}) => BigInt(time) + 1n);
    const end = ends.reduce((a, b) => (a > b ? a : b), readAt);
    return end > from ? {query, from, to: end < to ? end : to} : null;
}

/// Which columns there are to choose from: what the first lines have.
export function openColumns(opener, results) {
    const names = summarise(results.list.entries).map(({name}) => name);
    const menu = menuKeys(el("div", {class: "menu", role: "group", "aria-label": "Columns"}));
    const refill = () => { const at = document.activeElement.textContent; fill(); [...menu.children].find((item) => item.textContent === at)?.focus(); };
    const option = (title, name, standard) => el("button", {type: "button", "aria-pressed": kept.get(name, standard) !== standard, disabled: name === "line" && !states.search.columns?.length,
        onclick: () => { kept.set(name, !kept.get(name, standard)); results.redraw(); refill(); }}, title);
    const fill = () => menu.replaceChildren(option("Raw lines", "raw", false), option("Columns only", "line", true), el("hr", {}), ...[...new Set([...results.columns, ...names])].slice(0, 200).map((name) =>
        el("button", {type: "button", "aria-pressed": results.columns.includes(name), onclick: () => { results.toggleColumn(name); refill(); }}, termName(name))));
    const panel = popUp(menu, opener, {align: "right"});
    fill();
    panel.place();
    menu.firstChild?.focus();
}

function openHelp(show) {
    const box = dialog("Query help", [el("p", {}, "Type words and conditions to search all services. The LogQL button below the box shows the query that they stand for. ",
        manualLink("All syntax", "reference/plain-search")),
        el("table", {class: "help"}, el("tbody", {}, examples.map(([text, meaning]) =>
            el("tr", {}, el("th", {scope: "row"}, el("button", {type: "button", class: "quiet", onclick: () => { box.close(); show(text); }}, el("code", {}, text))), el("td", {}, meaning)))))]);
}

export async function openMore(opener, {go, show, session}, searchPage) {
    const run = () => go();
    const menu = menuKeys(el("div", {class: "menu", role: "group", "aria-label": "More"}));
    const panel = popUp(menu, opener, {align: "right"});
    const item = (text, action, note) => el("button", {type: "button", onclick: () => { panel.close(); action(); }}, text, note && el("small", {}, note));
    const more = el("div", {});
    menu.append(
        item("Query help", () => openHelp(show)), el("a", {class: "button", href: linkTo("manual"), onclick: () => panel.close()}, "Manual"),
        el("a", {class: "button", href: linkTo("send"), onclick: () => panel.close()}, "Send logs"),
        item("Keyboard shortcuts", openKeys, "?"), item(kept.get("bars", true) ? "Hide histogram" : "Show histogram", () => { kept.set("bars", !kept.get("bars", true)); run(); }), more,
        el("hr", {}),
        ...Object.keys(themes).map((name) => el("button", {type: "button", "aria-pressed": kept.get("theme", "system") === name, onclick: () => { kept.set("theme", name); applyTheme(); panel.close(); }},
            {system: "System theme", light: "Light theme", dark: "Dark theme"}[name])));
    if (session.name || credentials.authorization) menu.append(el("hr", {}));
    if (session.name) menu.append(el("p", {class: "who"}, `Signed in as ${session.name}`, session.selectors && ", limited to", session.selectors?.map((text) => el("code", {}, text))));
    if (session.changesPassword) menu.append(item("Change password", async () => (await later(() => import("../admin/account.js")))?.openPassword(session.name)));
    if (credentials.authorization) menu.append(item("Sign out", async () => (await later(() => import("./session.js")))?.signOut()));
    panel.place();
    menu.firstChild.focus();
    if (current.page !== "search") return;
    const manage = await later(() => import("./manage.js")), deletes = await manage?.offersDeletes();
    const lines = erasable(searchPage);
    if (!deletes || !lines) return;
    const search = {...lines, zone: scope.zone, done: run};
    more.append(item("Mask text in matching logs…", async () => (await later(() => import("./redact.js")))?.openRedact(search)),
        item("Delete matching logs…", () => manage.openDelete(search)));
    panel.place();
}
