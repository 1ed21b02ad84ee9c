// What is shown, as the address has it: all behind #, so that no query gets into an access log.
import {browserZone, isZone, second} from "./time.js";
import {parseRange} from "./timeinput.js";

/// Settings of the view with their names in the address, their defaults and their valid values.
const settings = {
    order: ["order", "newest", /^(oldest|(by|up):[A-Za-z_]\w*)$/], split: ["split", "", /^[A-Za-z_]\w*$/], tab: ["view", "lines", /^(patterns|errors)$/], step: ["step", "", /^[1-9]\d*[smhd]$/],
    refresh: ["refresh", "", /^[1-9]\d{0,3}[sm]$/], dashboard: ["dashboard", "", /^\w+$/], tenant: ["org", "", /./s], trace: ["trace", "", /^\S+( [A-Za-z_]\w*)?$/],
    page: ["page", "", /^(usage|alerts|admin|send|manual)$/], section: ["section", "", /^\w[\w/:-]*$/],
    silence: ["silence", "", /./s], by: ["by", "", /^(-|[A-Za-z_]\w*)$/], days: ["days", "30", /^[1-9]\d{0,2}$/],
};

/// The value if it is valid for that setting, or else the default.
export const setting = (key, value) => (settings[key][2].test(value ?? "") ? value : settings[key][1]);

export const auditTenant = "@audit";

/// `text` is what was typed, and `query` the LogQL that ran for it.
export const view = {
    text: "", query: "", typed: "1h", from: null, to: null, zone: browserZone, columns: null, at: null, live: false, shown: null, variables: {},
    order: "newest", split: "", tab: "lines", step: "", refresh: "", dashboard: "", tenant: "", trace: "", page: "", section: "", silence: "", by: "", days: "30",
};

/// The field that the lines are sorted by, as `{name, isDescending}`; null if they are in the order of time.
export const sortKey = () => (view.order.includes(":") && !view.live ? {name: view.order.slice(3), isDescending: view.order.startsWith("by:")} : null);

/// "2026-12-21T06:17:19.25Z", as short as it can be.
export function iso(instant) {
    const fraction = String(((instant % second) + second) % second).padStart(9, "0").replace(/0+$/, "");
    return new Date(Number(instant / 1_000_000n)).toISOString().slice(0, 19) + (fraction ? `.${fraction}` : "") + "Z";
}

/// - Parameter changes: what shall be other than now.
export function address(changes = {}) {
    const wanted = {...view, text: changes.query ?? view.text, ...changes}, {text, typed, from, to, zone, columns, at, live, variables} = wanted;
    const parts = new URLSearchParams();
    if (!wanted.page) wanted.section = "";
    if (text) parts.set("q", text);
    if (from !== null) { parts.set("from", iso(from)); parts.set("to", iso(to)); } else parts.set("t", typed);
    // "today" begins at another time in another zone.
    if (zone !== browserZone || from === null && !/^[\dsmhdw]+$/.test(typed)) parts.set("z", zone);
    if (columns) parts.set("c", columns.join(","));
    for (const [key, [name, standard]] of Object.entries(settings)) if (wanted[key] !== standard) parts.set(name, wanted[key]);
    if (wanted.dashboard) for (const [name, values] of Object.entries(variables)) for (const value of values) parts.append(`var-${name}`, value);
    if (at) parts.set("at", at);
    if (live) parts.set("live", "1");
    // Readable where it may be: braces and quotes stay, spaces are +.
    return `#${parts.toString().replace(/%(7B|7D|3D|2C|3A|2F|7C|28|29|5B|5D|60|7E|21)/g, (code, hex) => (hex === "3D" ? "=" : decodeURIComponent(code)))}`;
}

export function readAddress() {
    const parts = new URLSearchParams(location.hash.slice(1));
    // Errors had a page of their own, which ignored the search.
    if (parts.get("page") === "errors") { parts.set("view", "errors"); parts.delete("q"); }
    view.zone = [parts.get("z"), kept.get("zone", null), browserZone].find((zone) => zone && isZone(zone)) ?? "UTC";
    view.typed = parts.get("t") || "1h";
    const ends = ["from", "to"].map((name) => parts.get(name) && parseRange(`${parts.get(name)} to 2200-01-01`, view.zone)?.from);
    [view.from, view.to] = ends[0] && ends[1] && ends[0] < ends[1] ? ends : [null, null];
    if (view.from === null && !parseRange(view.typed, view.zone)) view.typed = "1h";
    view.columns = parts.has("c") ? parts.get("c").split(",").filter(Boolean) : null;
    for (const [key, [name]] of Object.entries(settings)) view[key] = setting(key, parts.get(name));
    view.text = view.trace.split(" ")[0] || (parts.get("q") ?? "");
    view.variables = Object.fromEntries([...parts.keys()].filter((name) => name.startsWith("var-")).map((name) => [name.slice(4), parts.getAll(name)]));
    view.at = /^\d{1,19}\.[0-9a-z]{1,16}$/.test(parts.get("at")) ? parts.get("at") : null;
    view.live = parts.get("live") === "1";
}

/// The range now: `{from, to, label, isRelative, moves}`.
export const range = () => inMilliseconds(exactRange());

/// LogQL counts over whole milliseconds, and lines and counts must agree.
const inMilliseconds = (exact) => ({...exact, from: exact.from - (exact.from % 1_000_000n), to: ((exact.to + 999_999n) / 1_000_000n) * 1_000_000n});

function exactRange() {
    return view.from === null ? parseRange(view.typed, view.zone) ?? parseRange("1h", view.zone) : {from: view.from, to: view.to, isRelative: false};
}

/// The range of what is on the page, also when time has gone on: links, exports and counts are about that.
export function shownRange() {
    const {from, to} = inMilliseconds(view.shown ?? range());
    return {from, to};
}

/// The range before or behind this one, or one three times as wide.
export function moved(direction) {
    const {from, to} = range();
    const length = to - from;
    if (direction === "wider") return {from: from - length, to: to + length};
    const by = direction === "earlier" ? -length : length;
    return {from: from + by, to: to + by};
}

/// What the browser remembers between visits; a browser that keeps nothing is fine.
export const kept = {
    get(name, otherwise) { try { return JSON.parse(localStorage.getItem(`sigyn-${name}`)) ?? otherwise; } catch { return otherwise; } },
    set(name, value) { try { localStorage.setItem(`sigyn-${name}`, JSON.stringify(value)); } catch { /* full, or forbidden */ } },
};

export const themes = {system: "", light: "light", dark: "dark"};
export const applyTheme = () => { document.documentElement.style.colorScheme = themes[kept.get("theme", "system")] ?? ""; };
