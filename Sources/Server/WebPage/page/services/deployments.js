// Says what a deployment has changed, from the requests before and after it.
import { plural } from "../common/text.js";
import { rateText, timeTaken, workOf } from "./parts.js";

/**
 * @typedef {import("./api.js").Deployment} Deployment
 * @typedef {import("./api.js").Period} Period
 */

/** Fewer requests than these prove nothing. */
const least = { failures: 5, outcomes: 20 };
/** A change must be at least this factor, and this much. */
const noticeable = { factor: 2, rate: 0.02, seconds: 0.05 };

/** @param {Deployment} deployment */
export function deploymentTitle({ version, previousVersion, rollback }) {
    if (rollback) return `rolled back from ${previousVersion} to ${version}`;
    if (!version || version === previousVersion) return "restarted";
    return previousVersion ? `deployed ${version}` : `started version ${version}`;
}

/** @type {(before: Period, after: Period) => string | false} */
function risenFailures(before, after) {
    const [usual, rate] = [before.failureRate ?? 0, after.failureRate ?? 0];
    const hasRisen = rate >= usual * noticeable.factor + noticeable.rate;
    return (
        after.failures >= least.failures &&
        hasRisen &&
        `the failure rate rose from ${rateText(usual)} to ${rateText(rate)}`
    );
}

/** @type {(before: Period, after: Period) => string | false} */
function risenLatency(before, after) {
    if (before.p95 === null || after.p95 === null) return false;
    return (
        Math.min(before.outcomes, after.outcomes) >= least.outcomes &&
        after.p95 >= before.p95 * noticeable.factor + noticeable.seconds &&
        `p95 rose from ${timeTaken(before.p95)} to ${timeTaken(after.p95)}`
    );
}

/** @type {(before: Period, after: Period) => string | false} */
function lostTraffic(before, after) {
    const length = (/** @type {Period} */ { start, end }) => Number(BigInt(end) - BigInt(start));
    const expected = (before.outcomes * length(after)) / length(before);
    return (
        expected >= least.outcomes && after.outcomes === 0 && `no ${workOf(before)} has followed`
    );
}

/**
 * @param {Deployment} deployment
 * @param {import("../errors/api.js").Group[]} errors
 * @returns {{text: string, tone: "bad" | "good" | ""}}
 */
export function verdictOf({ service, environment, before, after }, errors) {
    if (!before || !after) return { text: "", tone: "" };
    const added = errors.filter(
        (group) =>
            group.service === service &&
            group.environments.includes(environment) &&
            BigInt(group.firstSeen) >= BigInt(after.start) &&
            BigInt(group.firstSeen) < BigInt(after.end),
    );
    const harm = [
        risenFailures(before, after),
        risenLatency(before, after),
        lostTraffic(before, after),
        added.length > 0 && `${plural(added.length, "new error")} appeared`,
    ].filter(Boolean);
    if (harm.length) return { text: `Afterwards, ${harm.join(", and ")}`, tone: "bad" };
    if (after.outcomes < least.outcomes) {
        return { text: "No new error appeared; there is too little traffic to say more", tone: "" };
    }
    const figures = [
        `failure rate ${rateText(before.failureRate)} → ${rateText(after.failureRate)}`,
        after.p95 !== null && `p95 ${timeTaken(before.p95)} → ${timeTaken(after.p95)}`,
    ];
    return { text: `No harm seen: ${figures.filter(Boolean).join(", ")}`, tone: "good" };
}
