// Compares the installed recommended rules with the new ones, and switches to those.
import { advanced, field, formDialog, select } from "../admin/forms.js";
import { api, messageOf, styles, table, warnings } from "../admin/parts.js";
import { el, toast } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { scope } from "../common/state.js";
import { number, plural } from "../common/text.js";
import { nowNanoseconds, second, spoken } from "../common/time.js";
import { get } from "./api.js";
import { episodeTable } from "./history.js";

/**
 * @typedef {{name: string, action: string, note: string}} Change
 * @typedef {{offered: boolean, revision: string, changes: Change[], obstacle: string | null}} Offer
 * @typedef {{pages: number, alerts: Record<string, number>, failures: string[],
 *     episodes: (import("./history.js").Episode & {rule: string})[]}} Side
 * @typedef {{start: string, installed: Side, recommended: Side}} Backtest
 */

const lookback = 7n * 86_400n * second;

/** @type {(changes: Change[], backtest?: Backtest) => HTMLElement} */
function changeTable(changes, backtest) {
    const rows = changes.map(({ name, action, note }) => {
        const counts = [backtest?.installed, backtest?.recommended].map((side) =>
            side && action !== "keep" ? number(side.alerts[name] ?? 0) : "–",
        );
        return [[name, el("small", {}, note)], ...counts];
    });
    return table(["Rule", "Installed", "New"], rows);
}

/** @type {(title: string, side: Side) => unknown[]} */
function episodeList(title, { episodes, failures }) {
    // These alerts have never fired, so they have no page to link to.
    const unlinked = episodes.map(({ rule, labels, start, end }) => ({
        labels: { rule, ...labels },
        start,
        end,
    }));
    return [
        warnings(failures.map((text) => `The backtest is incomplete: ${text}`)),
        episodes.length > 0 && advanced(title, episodeTable(unlinked, scope.zone)),
    ];
}

/** @type {(changes: Change[], place: HTMLElement, signal: AbortSignal) => Promise<void>} */
async function showBacktest(changes, place, signal) {
    /** @type {(text: string, backtest?: Backtest, ...more: unknown[]) => void} */
    const show = (text, backtest, ...more) =>
        place.replaceChildren(
            el("div", {}, el("p", { role: "status" }, text), changeTable(changes, backtest), more),
        );
    show("Running both versions over your recent logs…");
    const now = nowNanoseconds();
    try {
        /** @type {Backtest} */
        const backtest = await get(
            `backtest?recommended=true&start=${now - lookback}&end=${now}`,
            signal,
        );
        const start = BigInt(backtest.start);
        const { installed, recommended } = backtest;
        const sentences = [
            `Since ${spoken(start, scope.zone)}, the installed rules would have sent ${plural(installed.pages, "page")}, and the new ones about ${number(recommended.pages)}.`,
            start > now - lookback / 2n && "A backtest of the whole week would take too long.",
            "Alerts that each version would have raised:",
        ];
        show(
            sentences.filter(Boolean).join(" "),
            backtest,
            episodeList("Latest alerts of the installed rules", installed),
            episodeList("Latest alerts of the new rules", recommended),
        );
    } catch (error) {
        if (!signal.aborted) show(`The backtest has failed: ${messageOf(error)}`);
    }
}

/** @param {() => Promise<void>} done */
export async function openUpgrade(done) {
    /** @type {[{upgrade: Offer}, unknown]} */
    const [{ upgrade }] = await Promise.all([get("recommended_rules"), styles]);
    if (!upgrade.offered) return toast("The recommended rules are current");
    const edited = upgrade.changes.filter(({ action }) => action === "edited");
    const choices = [
        ["keep", "Keep my version"],
        ["replace", "Replace it with the new one"],
    ];
    const comparison = el("div", {});
    const content = [
        el(
            "p",
            {},
            "The new rules page when requests or jobs fail, and send alerts that begin together as one incident. ",
            manualLink("How they work", "start/production:recommended-rules"),
        ),
        comparison,
        edited.length > 0 &&
            field(
                `Edited here: ${edited.map(({ name }) => name).join(", ")}`,
                select("edited", choices),
            ),
        upgrade.obstacle && warnings([`The rules cannot be upgraded now: ${upgrade.obstacle}.`]),
    ];
    const box = formDialog("New recommended rules", content, {
        submit: "Switch to the new rules",
        async run(values) {
            const form = { ...values, revision: upgrade.revision };
            await api("recommended_rules/upgrade", {
                method: "POST",
                form,
                isForAllTenants: false,
            });
            toast("Rules upgraded");
            await done();
        },
    });
    const stop = new AbortController();
    box.addEventListener("close", () => stop.abort());
    await showBacktest(upgrade.changes, comparison, stop.signal);
}
