// Pushes that the server has rejected.
import {Refusal, send} from "../common/api.js";
import {el, tableHead} from "../common/dom.js";
import {plural} from "../common/text.js";
import {spoken} from "../common/time.js";

/**
 * @typedef {{tenant: string, reason: string, explanation: string, message: string, address: string, credential: string, claimedAddress: string,
 *     claimedUserAgent: string, entries: number, requests: number, first: string, last: string}} Rejection
 * @typedef {{rejections: Rejection[], warnings: string[]}} Rejections
 */

/** @returns {Promise<Rejections>} those of the last 24 hours, newest first */
const loadRejections = async () => (await send("sigyn/api/v1/rejections", {isForAllTenants: true})).json();

/** The number of rejected pushes; 0 if it is unknown, for which the Admin page gives the reason. */
export const countRejected = () => loadRejections().then(({rejections}) => rejections.reduce((sum, {requests}) => sum + requests, 0), () => 0);

/** @param {Rejection} rejection */
function client(rejection) {
    return [
        rejection.tenant && rejection.tenant !== "fake" && `tenant ${rejection.tenant}`, rejection.credential && `credential ${rejection.credential}`,
        rejection.address, rejection.claimedAddress && `forwarded for ${rejection.claimedAddress}`, rejection.claimedUserAgent,
    ].filter(Boolean).join(" · ");
}

/** @type {(rejection: Rejection, zone: string) => HTMLTableRowElement} */
function row(rejection, zone) {
    const cause = rejection.explanation || rejection.reason;
    const requests = plural(rejection.requests, "request");
    const entries = `${rejection.entries.toLocaleString("en")} ${rejection.entries === 1 ? "entry" : "entries"}`;
    return el("tr", {},
        el("th", {scope: "row"}, cause[0].toUpperCase() + cause.slice(1), el("small", {}, client(rejection)),
            rejection.message !== cause && el("small", {}, el("code", {}, rejection.message))),
        el("td", {}, rejection.entries ? [entries, el("small", {}, requests)] : requests),
        el("td", {}, spoken(BigInt(rejection.last), zone, {seconds: true})));
}

/** @type {(box: HTMLElement, zone: string) => Promise<void>} */
export async function showRejections(box, zone) {
    const status = el("p", {}, "Loading…");
    box.append(status);
    try {
        const {rejections, warnings} = await loadRejections();
        const summary = rejections.length
            ? "By client and reason, newest first. Clients usually send a push again after a rate limit or an outage; any other entry is lost."
            : "No pushes that you may see were rejected in the last 24 hours, or since the server started.";
        status.replaceChildren(summary, el("span", {class: "wrong"}, ` ${warnings.join("; ")}`));
        if (!rejections.length) return;
        status.after(el("table", {class: "running"}, tableHead(["Reason and client", "Rejected", "Latest"]), el("tbody", {}, rejections.map((rejection) => row(rejection, zone)))));
    } catch (error) {
        if (error instanceof Refusal && error.status === 401) throw error;
        status.replaceChildren(el("span", {class: "wrong"}, /** @type {Error} */ (error).message));
    }
}
