// The folded part of the alert dialog.
import { dropDown, el, verbatim } from "../common/dom.js";
import { quote, unquote } from "../logql/query.js";
import { durationText } from "./words.js";

/** @typedef {import("./api.js").Labels} Labels */

/** A value that hovers around its threshold is one incident. */
const standardKeepFiring = "10m";

/**
 * @type {(values: string[], selected: string, title: (value: string) => string, more?: object) =>
 *     HTMLSelectElement}
 */
export function select(values, selected, title, more) {
    const choices = [...new Set([...values, selected])].map((value) => [value, title(value)]);
    return dropDown(choices, selected, more);
}

/** @type {(value: unknown, placeholder: string, more?: object) => HTMLInputElement} */
export const input = (value, placeholder, more) =>
    el("input", { value, placeholder, ...verbatim, ...more });

/** @param {Record<string, HTMLElement>} controls by their labels */
export const inputRow = (controls) =>
    el(
        "div",
        { class: "inputs" },
        Object.entries(controls).map((pair) => el("label", {}, pair)),
    );

/** @param {Labels} labels */
const formatLabels = (labels) =>
    Object.entries(labels)
        .map(([name, value]) => `${name}=${/^[\w.-]+$/.test(value) ? value : quote(value)}`)
        .join(", ");

/** @type {(text: string) => Labels} */
function parseLabels(text) {
    const pair = /([A-Za-z_]\w*)=("(?:[^"\\]|\\.)*"|[^\s,"]+)/g;
    if (/[^\s,]/.test(text.replace(pair, ""))) {
        throw new Error('invalid labels: expected pairs such as team=payments, note="two words"');
    }
    return Object.fromEntries(
        [...text.matchAll(pair)].map(([, name, value]) => [
            name,
            value[0] === '"' ? unquote(value) : value,
        ]),
    );
}

/** @param {string} duration */
const delayText = (duration) => (duration === "0s" ? "at once" : `after ${durationText(duration)}`);

export class Options {
    /** @param {import("./api.js").Rule} [rule] */
    constructor(rule) {
        const {
            severity = rule ? "" : "warning",
            sigyn_paused: paused,
            ...others
        } = rule?.labels ?? {};
        this.paused = paused;
        /** Only an edit changes one, since an input drops line feeds. */
        this.annotations = { ...rule?.annotations };
        this.severity = select(
            ["page", "critical", "warning", "info"],
            severity,
            (value) => value || "none",
        );
        this.otherLabels = input(formatLabels(others), "team=payments");
        this.pending = select(["0s", "1m", "2m", "5m", "15m"], rule?.for ?? "0s", delayText);
        this.keepFiring = select(
            ["0s", "5m", "10m", "30m", "1h"],
            rule?.keepFiringFor ?? standardKeepFiring,
            delayText,
        );
        this.timingRow = inputRow({ Fires: this.pending, Resolves: this.keepFiring });
        this.labelRow = inputRow({ Severity: this.severity, Labels: this.otherLabels });
        this.textRow = inputRow({
            Summary: this.#annotation("summary", "Optional, added to the message"),
            Runbook: this.#annotation(
                this.annotations.runbook ? "runbook" : "runbook_url",
                "A link to what to do",
            ),
        });
    }

    /** @type {(name: string, placeholder: string) => HTMLElement} */
    #annotation(name, placeholder) {
        const control = input(this.annotations[name], placeholder);
        control.oninput = () => {
            this.annotations[name] = control.value.trim();
            if (!this.annotations[name]) delete this.annotations[name];
        };
        return control;
    }

    /** @returns {Labels} */
    get labels() {
        return {
            ...(this.severity.value && { severity: this.severity.value }),
            ...parseLabels(this.otherLabels.value),
            ...(this.paused && { sigyn_paused: this.paused }),
        };
    }

    get timing() {
        return { for: this.pending.value, keep_firing_for: this.keepFiring.value };
    }
}
