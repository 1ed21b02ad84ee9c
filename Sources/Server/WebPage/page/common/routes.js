// Each page's address, `#/PATH?PARAMETERS`. As a fragment, it never reaches an access log.
import { browserZone, isZone, second } from "./time.js";
import { parseRange } from "./timeinput.js";

/**
 * @typedef {Record<string, any>} State
 * @typedef {{read: (parts: URLSearchParams) => any, write: (value: any) => string[][]}} Parameter
 * @typedef {{path?: string, rest?: [string, RegExp], range?: string,
 *     parameters?: Record<string, Parameter>}} Route
 *     `rest` is the state that follows the path, and `range` the default time range
 */

/** @type {(name: string, valid?: RegExp, standard?: string) => Parameter} */
const value = (name, valid = /./s, standard = "") => ({
    read: (parts) => (valid.test(parts.get(name) ?? "") ? parts.get(name) : standard),
    write: (value) => (value && value !== standard ? [[name, value]] : []),
});

/** @type {(prefix: string) => Parameter} the values of each name that follows the prefix */
const named = (prefix) => ({
    read(parts) {
        const names = [...parts.keys()].filter((name) => name.startsWith(prefix));
        return Object.fromEntries(
            names.map((name) => [name.slice(prefix.length), parts.getAll(name)]),
        );
    },
    write: (all = {}) =>
        Object.keys(all).flatMap((name) => [all[name]].flat().map((one) => [prefix + name, one])),
});

const text = value("q");
const at = value("at", /^\d{1,19}\.[0-9a-z]{1,16}$/);
const interval = /^[1-9]\d{0,3}[sm]$/;
const refresh = value("refresh", interval);
const word = /^[\w-]+$/;
/** @type {Route} */
const sections = { rest: ["section", /^(\w[\w/:-]*)?$/] };

/** @type {Record<string, Route>} */
export const routes = {
    services: { range: "24h", parameters: { refresh: value("refresh", interval, "1m") } },
    service: {
        path: "services",
        rest: ["term", /./s],
        range: "24h",
        parameters: { labels: named("l."), operation: value("operation"), refresh },
    },
    search: {
        range: "1h",
        parameters: {
            text,
            columns: {
                read: (parts) => parts.get("c")?.split(",").filter(Boolean) ?? null,
                write: (value) => (value ? [["c", value.join()]] : []),
            },
            order: value("order", /^(oldest|(by|up):[A-Za-z_]\w*)$/, "newest"),
            split: value("split", /^[A-Za-z_]\w*$/),
            tab: value("view", /^patterns$/, "lines"),
            step: value("step", /^[1-9]\d*[smhd]$/),
            refresh,
            trace: value("trace"),
            at,
            live: {
                read: (parts) => parts.get("live") === "1",
                write: (value) => (value ? [["live", "1"]] : []),
            },
            changes: value("changes", /^[0-2](-\d{1,19})?$/),
        },
    },
    errors: {
        range: "24h",
        parameters: { text, state: value("state", word), sort: value("sort", word), refresh },
    },
    error: {
        path: "errors",
        rest: ["term", /./s],
        range: "24h",
        parameters: { at: value("at", /^\d{1,19}(-\d{1,9})?$/) },
    },
    dashboards: {
        rest: ["dashboard", /^\w*$/],
        range: "1h",
        parameters: {
            refresh,
            variables: named("var-"),
        },
    },
    alerts: { range: "24h", parameters: { silence: value("silence") } },
    alert: {
        path: "alerts",
        rest: ["term", /./s],
        parameters: { labels: named("l."), at: value("at", /^\d{1,10}$/) },
    },
    incident: { path: "incidents", rest: ["id", /^[0-9a-f]+$/] },
    usage: {
        parameters: {
            by: value("by", /^(-|[A-Za-z_]\w*)$/),
            days: value("days", /^[1-9]\d{0,2}$/, "30"),
        },
    },
    admin: sections,
    send: sections,
    manual: sections,
};

/** @type {(instant: bigint) => string} "2026-12-21T06:17:19.25Z" */
export function iso(instant) {
    const fraction = String(((instant % second) + second) % second).padStart(9, "0");
    const whole = new Date(Number(instant / 1_000_000n)).toISOString().slice(0, 19);
    return `${whole}${`.${fraction}`.replace(/\.?0*$/, "")}Z`;
}

/** @type {(page: string, state: State) => string} ignores the state of other pages */
export function formatAddress(page, state) {
    const { path = page, rest, range, parameters = {} } = routes[page];
    const { typed = range, from, to, zone, tenant } = state;
    const parts = new URLSearchParams(
        Object.entries(parameters).flatMap(([key, { write }]) => write(state[key])),
    );
    if (range && from != null) {
        parts.set("from", iso(from));
        parts.set("to", iso(to));
    } else if (range) parts.set("t", typed);
    // "today" begins at another time in another zone.
    if (range && (zone !== browserZone || /[^\dsmhdw]/.test(parts.get("t") ?? "")))
        parts.set("z", zone);
    if (tenant) parts.set("org", tenant);
    const below = rest && state[rest[0]] ? `/${encodeURIComponent(state[rest[0]])}` : "";
    const address = `#/${path}${below}?${parts}`.replace(/\?$/, "");
    return address.replace(/%(2[189CF]|3[AD]|40|5[BD]|7[B-E])/g, decodeURIComponent);
}

/** @type {(page: string, parts?: URLSearchParams, zone?: string) => State} */
export function readState(page, parts = new URLSearchParams(), zone = browserZone) {
    const { range, parameters = {} } = routes[page];
    const state = Object.fromEntries(
        Object.entries(parameters).map(([key, { read }]) => [key, read(parts)]),
    );
    if (!range) return state;
    const typed = parts.get("t");
    state.typed = typed && parseRange(typed, zone) ? typed : range;
    const [from, to] = ["from", "to"].map(
        (name) => parts.get(name) && parseRange(`${parts.get(name)} to 2200-01-01`, zone)?.from,
    );
    [state.from, state.to] = from && to && from < to ? [from, to] : [null, null];
    return state;
}

/**
 * @type {(hash: string, ownZone?: string) =>
 *     {page: string, state: State, tenant: string, zone: string} | undefined}
 */
export function parseAddress(hash, ownZone) {
    // The notifications of 0.8.0 link to `#page=alerts&silence=…`.
    const address = hash.replace(/^#page=alerts(&|$)/, "#/alerts?");
    // An address without a path is the home page's.
    const [, first = "", encoded = "", query = ""] =
        /^#\/([^/?]*)\/?([^?]*)(.*)/s.exec(address) ?? [];
    const parts = new URLSearchParams(query);
    // Unlike decodeURIComponent, this accepts a link that was cut off.
    const below =
        new URLSearchParams(`=${encoded.replace(/[+&]/g, encodeURIComponent)}`).get("") ?? "";
    const zone =
        [parts.get("z"), ownZone, browserZone].find((zone) => zone && isZone(zone)) ?? "UTC";
    for (const [page, { path = page, rest }] of Object.entries(routes)) {
        if (path !== (first || "services") || !(rest?.[1] ?? /^$/).test(below)) continue;
        const state = { ...readState(page, parts, zone), ...(rest && { [rest[0]]: below }) };
        return { page, state, tenant: parts.get("org") ?? "", zone };
    }
}
