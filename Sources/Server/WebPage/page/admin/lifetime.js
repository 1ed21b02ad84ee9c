// When a user or token was created, was last used and expires: as text, and as a field of a form.
import { el } from "../common/dom.js";
import { plural } from "../common/text.js";
import { instant, spoken } from "../common/time.js";
import { field, input } from "./forms.js";
import { ago, badge } from "./parts.js";

/** @typedef {import("./credentials.js").Entry} Entry */

const dayMilliseconds = 86_400_000;
/** An expiry within this many days is highlighted. */
const warningDays = 7;

/** @type {(time: string, zone: string) => string} */
export const timeText = (time, zone) => spoken(instant(time), zone);

/** @type {(time: string, zone: string) => HTMLElement} */
export const since = (time, zone) => ago(instant(time), zone);

/** @type {(time: string, zone: string) => string} "8 Jan 2027" */
const dateText = (time, timeZone) =>
    new Date(time).toLocaleDateString("en-GB", { timeZone, dateStyle: "medium" });

/** @type {(time: string, zone: string, text?: string) => HTMLElement} its tooltip has the hour */
export const day = (time, zone, text = dateText(time, zone)) =>
    el("time", { datetime: time, title: timeText(time, zone) }, text);

/** @param {string} expires returns the last day on which the credential works, in UTC */
const lastDay = (expires) => new Date(expires).toISOString().slice(0, 10);

/** @type {(entry: Entry, zone: string) => unknown} */
export const lastUse = ({ last_used: time }, zone) =>
    time ? since(time, zone) : el("span", { class: "absent" }, "Not recorded");

/** @type {(entry: Entry, zone: string) => unknown} */
export function expiry({ expires, expired }, zone) {
    if (!expires) return el("span", { class: "absent" }, "Never");
    const time = Date.parse(expires);
    // A chosen date is shown as it was chosen, although it ends on the next day east of Greenwich.
    const isDate = (time + 1000) % dayMilliseconds === 0;
    const text = isDate ? dateText(expires, "UTC") : timeText(expires, zone);
    const days = (isDate ? Math.floor : Math.round)((time - Date.now()) / dayMilliseconds);
    const left = days > 0 ? `in ${plural(days, "day")}` : "within a day";
    const note = days < warningDays ? badge(left, "warn") : left;
    return [day(expires, zone, text), !expired && el("small", {}, note)];
}

/** @type {(label: string, expires?: string) => HTMLElement} */
export function expiryField(label, expires) {
    const date = input("expires", { type: "date", value: expires && lastDay(expires) });
    return field(label, date, "Access lasts through this day, in UTC. Empty: access never ends.");
}

/**
 * Returns nothing for an unchanged date, because the server would move the expiry to its end.
 * @type {(values: import("./forms.js").Values, before?: string) => {expires?: string | null}}
 */
export const expiryChange = ({ expires }, before) =>
    expires === (before ? lastDay(before) : "") ? {} : { expires: expires || null };
