// Times as people write them, in a zone of their choice. Instants are BigInt nanoseconds since 1970, as the server has them.

export const second = 1_000_000_000n;
const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

export const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone || "UTC";
export const nowNanoseconds = () => BigInt(Date.now()) * 1_000_000n;
/** @param {string} time RFC 3339 */
export const instant = (time) => BigInt(Date.parse(time)) * 1_000_000n;
const toMs = (instant) => Number(instant / 1_000_000n);

const formats = new Map();
const offsets = new Map();
/// Milliseconds that the zone's clocks are ahead of UTC at this time. Zones change at quarters of an hour at the soonest.
export function offset(ms, zone) {
    if (zone === "UTC") return 0;
    const quarter = Math.floor(ms / 900_000);
    const key = `${zone} ${quarter}`;
    let known = offsets.get(key);
    if (known === undefined) {
        let format = formats.get(zone);
        if (!format) {
            format = new Intl.DateTimeFormat("en-US", {
                timeZone: zone, hourCycle: "h23", year: "numeric", month: "numeric", day: "numeric", hour: "numeric", minute: "numeric", second: "numeric",
            });
            formats.set(zone, format);
        }
        const part = {};
        for (const {type, value} of format.formatToParts(quarter * 900_000)) part[type] = Number(value);
        known = Date.UTC(part.year, part.month - 1, part.day, part.hour, part.minute, part.second) - quarter * 900_000;
        if (offsets.size > 5000) offsets.clear();
        offsets.set(key, known);
    }
    return known;
}

export function isZone(name) {
    try { return Boolean(new Intl.DateTimeFormat("en-US", {timeZone: name})); } catch { return false; }
}

/// What the clocks of the zone show, as a date whose UTC parts are to be read.
const wall = (ms, zone) => new Date(ms + offset(ms, zone));

const two = (value) => String(value).padStart(2, "0");

/// "14:05:09.123", with more digits where asked for, and the date in front where the range needs it.
export function clock(instant, zone, {date = false, digits = 3} = {}) {
    const at = wall(toMs(instant), zone);
    const fraction = digits ? `.${String(((instant % second) + second) % second).padStart(9, "0").slice(0, digits)}` : "";
    const time = `${two(at.getUTCHours())}:${two(at.getUTCMinutes())}:${two(at.getUTCSeconds())}${fraction}`;
    return date ? `${two(at.getUTCMonth() + 1)}-${two(at.getUTCDate())} ${time}` : time;
}

/// "2026-12-21 14:05", as it can be typed again; seconds only where there are any.
export function written(instant, zone) {
    const at = wall(toMs(instant), zone);
    const seconds = instant % (60n * second) === 0n ? "" : `:${two(at.getUTCSeconds())}`;
    const rest = (instant % second) / 1_000_000n;
    const fraction = seconds && rest ? `.${String(rest).padStart(3, "0")}` : "";
    return `${at.getUTCFullYear()}-${two(at.getUTCMonth() + 1)}-${two(at.getUTCDate())} ${two(at.getUTCHours())}:${two(at.getUTCMinutes())}${seconds}${fraction}`;
}

const capital = (word) => word[0].toUpperCase() + word.slice(1);
/// "Mon 21 Dec 14:05", for people.
export function spoken(instant, zone, {seconds = false, day = true} = {}) {
    const at = wall(toMs(instant), zone);
    const time = `${two(at.getUTCHours())}:${two(at.getUTCMinutes())}${seconds ? `:${two(at.getUTCSeconds())}` : ""}`;
    if (!day) return time;
    const year = at.getUTCFullYear() === wall(Date.now(), zone).getUTCFullYear() ? "" : ` ${at.getUTCFullYear()}`;
    return `${capital(days[at.getUTCDay()])} ${at.getUTCDate()} ${capital(months[at.getUTCMonth()])}${year} ${time}`;
}

/// "1 h 30 min": the two largest units.
export function lasting(nanoseconds) {
    let left = Number(nanoseconds) / 1e9;
    if (left < 1) return `${Math.round(left * 1000)} ms`;
    left = Math.round(left);
    const parts = [];
    for (const [name, size] of [["d", 86400], ["h", 3600], ["min", 60], ["s", 1]]) {
        const count = Math.floor(left / size);
        if (count && parts.length < 2) parts.push(`${count} ${name}`);
        left -= count * size;
    }
    return parts.join(" ") || "0 s";
}

/// Seconds as LogQL wants them in brackets.
export const duration = (seconds) => (Number.isInteger(seconds) ? `${seconds}s` : `${Math.round(seconds * 1000)}ms`);

export function rangeLabel(from, to, zone) {
    const seconds = to - from < 600n * second;
    const sameDay = written(from, zone).slice(0, 10) === written(to, zone).slice(0, 10);
    return `${spoken(from, zone, {seconds})} – ${spoken(to, zone, {seconds, day: !sameDay})}`;
}

/// "Berlin", "UTC", "New York".
export const zoneName = (zone) => zone.split("/").pop().replaceAll("_", " ");
