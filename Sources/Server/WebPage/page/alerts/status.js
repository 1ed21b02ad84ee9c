// The top of an alert's page: what it is, and its state now.
import { el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { quoted } from "../common/text.js";
import { instant, lasting, nowNanoseconds, rangeLabel, second, spoken } from "../common/time.js";
import { alertLink, periodOf } from "./api.js";
import { durationText, labelTerms } from "./words.js";

/** @typedef {import("./subject.js").Subject} Subject */

const minute = 60n * second;
export const hiddenText =
    "Your credential sees only the alerts of its own streams. " +
    "This alert is not active for them, but it may be firing for others.";

/** @param {bigint} time has its day unless that is today */
export function timeText(time) {
    const [day, today] = [time, nowNanoseconds()].map((each) =>
        spoken(each, scope.zone).slice(0, -5),
    );
    return spoken(time, scope.zone, { day: day !== today });
}

/** @param {bigint} length */
export const roughly = (length) =>
    length < minute ? "under a minute" : lasting(length - (length % minute));

/** @param {Subject} subject */
const undecidedReason = ({ alert, rule }) =>
    alert ? alert.annotations.sigyn_held : rule?.undecided?.reason;

/** @param {Subject} subject a rule that is not evaluated cannot say that all is well */
export function stateOf(subject) {
    const { alert, rule, episodes, isSelfAlert, isRestricted } = subject;
    if (alert) return alert.state;
    if (rule?.state === "paused" || rule?.state === "failing") return rule.state;
    if (subject.mayBeHidden) return "unknown";
    if (!rule) return isSelfAlert || isRestricted ? "resolved" : "ended";
    if (episodes.length) return "resolved";
    return rule.state === "unknown" || undecidedReason(subject) ? "undecided" : "not firing";
}

/**
 * @param {Subject} subject
 * @param {bigint} [lastLine] of an alert about too few lines
 */
function timeline({ alert, episode, span }, lastLine) {
    const period = alert && periodOf(alert);
    if (period) return `for late lines of ${rangeLabel(period.from, period.to, scope.zone)}`;
    if (alert) {
        const start = (!span?.end && lastLine) || instant(alert.activeAt);
        return `since ${timeText(start)} (${roughly(nowNanoseconds() - start)})`;
    }
    if (!span) return "";
    if (!span.end || episode?.isEndUnknown) return `began ${timeText(lastLine ?? span.start)}`;
    const start = lastLine ?? episode?.problem?.start ?? span.start;
    const end = episode?.problem?.end ?? span.end;
    const times = `${timeText(start)} – ${timeText(end)} (${roughly(end - start)})`;
    return `${lastLine ? "silent" : "lasted"} ${times}`;
}

/** @param {Subject} subject */
function missingRuleText({ alert, isRestricted }) {
    if (alert) return "Its rule also reads streams that you may not read.";
    return `Its rule was deleted or renamed${isRestricted ? ", or you may not read it" : ""}.`;
}

/** @param {Subject} subject */
function remarks(subject) {
    const { name, labels, alert, rule, span, isSelfAlert, historyError } = subject;
    const reason = undecidedReason(subject);
    const texts = [
        reason && `Undecided: ${reason}. The latest time is evaluated when its lines arrive.`,
        subject.mayBeHidden && hiddenText,
        !rule && !isSelfAlert && missingRuleText(subject),
        rule?.state === "paused" && "Its rule is paused, so the problem may still be there.",
        rule?.state === "unknown" && "Its rule has not been evaluated yet.",
        rule?.lastError && `Its rule fails: ${rule.lastError}`,
        alert?.state === "pending" &&
            rule &&
            `It fires if this lasts for ${durationText(rule.for)}.`,
        historyError && `Cannot read its history: ${historyError}`,
        alert &&
            span?.end && [
                `This link is about an earlier firing, which ended ${timeText(span.end)}. `,
                el("a", { href: alertLink(name, labels) }, "Show the present one"),
            ],
    ];
    return texts.filter(Boolean).map((text) => el("p", { class: "caution" }, text));
}

/**
 * @param {Subject} subject
 * @param {bigint} [lastLine] of an alert about too few lines
 * @param {string} [times] those of its incident, which the notifications and the home page state
 */
export function status(subject, lastLine, times) {
    const { name, labels, alert, episode } = subject;
    const { service_name: service, ...others } = labels;
    const state = stateOf(subject);
    const texts = alert
        ? [alert.annotations.summary, alert.annotations.description]
        : [episode?.summary && `When it fired: ${episode.summary}`];
    const facts = [
        el("span", { class: `pill ${state}` }, state),
        el("span", {}, times ?? timeline(subject, lastLine)),
        labelTerms(others).map((text) => quoted("span", { class: "label" }, text)),
    ];
    return [
        el("h2", {}, quoted("b", {}, name), service && quoted("span", {}, ` in ${service}`)),
        el("div", { class: "now" }, facts),
        ...texts.flatMap((text) => (text ? quoted("p", { class: "summary" }, text) : [])),
        ...remarks(subject),
    ];
}
