// Times as people type them. logq has the same grammar; both are tested with Tests/Shared/LokiAPITests/Fixtures/time-expressions.json.
import {lasting, nowNanoseconds, offset, rangeLabel, second} from "./time.js";

/**
 * `date` is in days since 1970 and `time` in nanoseconds since midnight, by the zone's clocks or by `offset` (seconds).
 * @typedef {{exact?: bigint, moves?: boolean, date?: number, time?: bigint, offset?: number}} Point
 * @typedef {{from: bigint, to: bigint, label: string, isRelative: boolean, moves: boolean}} TypedRange
 *     `isRelative`: it ends now; `moves`: its start follows the clock
 */

const day = 86_400n * second, dayMs = 86_400_000;
const months = ["january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december"];
const weekdays = ["thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday"];
/** @type {[string, number][]} */
const units = [["week", 604_800], ["day", 86_400], ["hour", 3600], ["minute", 60], ["second", 1]];

/**
 * @param {string} text such as `1h30m` or `90 minutes`
 * @returns {bigint | null} nanoseconds
 */
export function parseDuration(text) {
    const parts = [...text.matchAll(/ ?(\d{1,9}(?:\.\d+)?) ?(weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|ms|[wdhms])/gy)];
    const seconds = parts.reduce((sum, [, count, unit]) => sum + Number(count) * (unit === "ms" ? 0.001 : units.find(([name]) => name[0] === unit[0])?.[1] ?? 1), 0);
    return parts.map(([part]) => part).join("") === text && seconds >= 0.001 && seconds < 4e9 ? BigInt(Math.round(seconds * 1000)) * 1_000_000n : null;
}

/** @param {string} digits */
const fraction = (digits = "") => BigInt(digits.padEnd(9, "0").slice(0, 9));
/** @type {(names: string[], word: string) => number} */
const indexOf = (names, word) => names.findIndex((name) => word.length >= 3 && name.startsWith(word));

/**
 * @param {string} text
 * @param {number} today
 * @param {bigint} now
 * @returns {Point | null}
 */
function parsePoint(text, today, now) {
    if (text === "now") return {exact: now, moves: true};
    const ago = /^now ?- ?(.+)$/.exec(text) ?? /^(.+) ago$/.exec(text), length = ago && parseDuration(ago[1]);
    if (ago) return length ? {exact: now - length, moves: true} : null;
    const unix = /^(?:(\d{10})(?:\.(\d+))?|\d{13}|\d{16}|\d{19})$/.exec(text);
    if (unix) return {exact: BigInt((unix[1] ?? text).padEnd(19, "0")) + fraction(unix[2])};
    let rest = text.replace(/[[\]]/g, "");
    /** @type {Point} */
    const point = {};
    /** @param {RegExp} pattern */
    const take = (pattern) => {
        const match = pattern.exec(rest);
        rest = rest.replace(pattern, " ");
        return match;
    };
    const iso = take(/\b(\d{4})[-/](\d\d?)[-/](\d\d?)t?/), access = iso ? null : take(/\b(\d\d?)\/([a-z]{3})\/(\d{4}):?/);
    /** @type {(number | undefined)[]} */
    let [year, month, date] = iso ? iso.slice(1).map(Number) : access ? [Number(access[3]), indexOf(months, access[2]) + 1, Number(access[1])] : [];
    const time = take(/\b(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?: ?([ap]m))?/) ?? take(/\b(\d\d?)()()() ?([ap]m)\b/);
    if (time) {
        const hours = time[5] ? (Number(time[1]) % 12) + (time[5] === "pm" ? 12 : 0) : Number(time[1]), minutes = Number(time[2]), seconds = Number(time[3] ?? 0);
        if (hours * 60 + minutes > 1440 || minutes > 59 || seconds > 59) return null;
        point.time = BigInt((hours * 60 + minutes) * 60 + seconds) * second + fraction(time[4]);
    }
    const zone = take(/([+-])([01]\d):?([0-5]\d)\b/);
    if (zone) point.offset = (zone[1] === "-" ? -60 : 60) * (Number(zone[2]) * 60 + Number(zone[3]));
    if (take(/\b(?:z|utc|gmt)\b/)) point.offset ??= 0;
    for (const word of rest.split(/[ ,@]/).filter((word) => word && word !== "at")) {
        if (word === "today" || word === "yesterday") point.date = today - Number(word === "yesterday");
        else if (indexOf(weekdays, word) >= 0) point.date = today - ((today - indexOf(weekdays, word)) % 7);
        else if (month === undefined && indexOf(months, word) >= 0) month = indexOf(months, word) + 1;
        else if (date === undefined && /^\d\d?$/.test(word)) date = Number(word);
        else if (year === undefined && /^\d{4}$/.test(word)) year = Number(word);
        else return null;
    }
    if ((year ?? month ?? date) !== undefined) {
        if (!month || month > 12 || !date) return null;
        // Without a year it is the last such day.
        const current = new Date(today * dayMs).getUTCFullYear();
        point.date = Date.UTC(year ?? (Date.UTC(current, month - 1, date) > today * dayMs ? current - 1 : current), month - 1, date) / dayMs;
        if (new Date(point.date * dayMs).getUTCDate() !== date) return null;
    }
    return point.date === undefined && point.time === undefined ? null : point;
}

/**
 * A duration or a time, up to now; a day; or two times.
 * @param {string} typed
 * @param {string} zone
 * @returns {TypedRange | null}
 */
export function parseRange(typed, zone, now = nowNanoseconds()) {
    const text = typed.trim().toLowerCase().replace(/\s+/g, " ").replace(/^(the )?(last|past) /, "");
    const length = parseDuration(/^(minute|hour|day|week)$/.test(text) ? `1${text}` : text.replace(/^now ?- ?/, ""));
    if (length) return {from: now - length, to: now, isRelative: true, moves: true, label: lastLabel(length)};
    /** @param {bigint} instant */
    const ahead = (instant) => BigInt(offset(Number(instant / 1_000_000n), zone)) * 1_000_000n;
    const today = Number((now + ahead(now)) / day);
    /** @type {(point: Point, isEnd?: boolean) => bigint} a whole day as the end means its end */
    const instant = (point, isEnd = false) => {
        if (point.exact !== undefined) return point.exact;
        // A time of day alone is the last such time.
        point.date ??= instant({...point, date: today}) > now ? today - 1 : today;
        const wall = BigInt(point.date) * day + (point.time ?? (isEnd ? day : 0n));
        if (point.offset !== undefined) return wall - BigInt(point.offset) * second;
        // Of an hour that comes twice it is the first; one that never comes is the one after it.
        const before = ahead(wall - day), after = ahead(wall + day);
        return wall - (ahead(wall - before) === before || ahead(wall - after) !== after ? before : after);
    };
    let parts = text.split(/ to | until | ?– ?| - |\.\.| ?→ ?/);
    if (parts.length === 1) parts = /^((?:.* )?\d\d?:\d\d(?:[ap]m)?|\d\d?:\d\d:\d\d|\d\d?[ap]m)-(\d\d?(?::\d\d)*(?:[ap]m)?)$/.exec(text)?.slice(1) ?? parts;
    const [first, last] = parts.map((part) => parsePoint(part, today, now));
    if (!first || last === null || parts.length > 2) return null;
    let to = now;
    if (last) [first.offset, last.offset] = [first.offset ?? last.offset, last.offset ?? first.offset];
    const from = instant(first);
    if (last) {
        // Over midnight, if that is the shorter way.
        if (first.date !== undefined && last.time !== undefined) last.date ??= first.date + Number((first.time ?? 0n) - last.time >= day / 2n);
        to = instant(last, true);
    } else if (first.exact === undefined && first.time === undefined && instant(first, true) < now) to = instant(first, true);
    if (from >= to || to >= 1n << 63n) return null;
    return {from, to, isRelative: to === now, moves: Boolean(first.moves) || text === "today", label: text === "today" ? "Today" : rangeLabel(from, to, zone)};
}

/** @param {bigint} length */
function lastLabel(length) {
    const seconds = Number(length) / 1e9, unit = units.find(([, size]) => seconds % size === 0);
    return !unit ? `Last ${lasting(length)}` : seconds === unit[1] ? `Last ${unit[0]}` : `Last ${seconds / unit[1]} ${unit[0]}s`;
}
