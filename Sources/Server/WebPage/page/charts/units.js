// Units of numbers, under the names that Grafana has for them.
import { bytes, number, percent, short } from "../common/text.js";

/** @type {[number, string][]} */
const timeUnits = [
    [3600, "h"],
    [60, "min"],
    [1, "s"],
    [1e-3, "ms"],
    [1e-6, "µs"],
    [1e-9, "ns"],
];
/** @type {Record<string, string>} */
export const sizeSymbols = {
    bytes: "B",
    deckbytes: "kB",
    decmbytes: "MB",
    decgbytes: "GB",
    kbytes: "KiB",
    mbytes: "MiB",
    gbytes: "GiB",
};

/** @param {number} value */
function seconds(value) {
    const [size, name] = timeUnits.find(([least]) => Math.abs(value) >= least) ?? [1, "s"];
    return `${number(Number((value / size).toPrecision(3)))} ${name}`;
}

/** @type {Record<string, (value: number) => string>} */
export const formats = {
    bytes,
    deckbytes: (value) => `${number(value)} kB`,
    decmbytes: (value) => `${number(value)} MB`,
    decgbytes: (value) => `${number(value)} GB`,
    kbytes: (value) => bytes(value * 2 ** 10),
    mbytes: (value) => bytes(value * 2 ** 20),
    gbytes: (value) => bytes(value * 2 ** 30),
    s: seconds,
    ms: (value) => seconds(value / 1e3),
    µs: (value) => seconds(value / 1e6),
    ns: (value) => seconds(value / 1e9),
    percent: (value) => percent(value / 100),
    percentunit: (value) => `${number(value * 100)}%`,
    Bps: (value) => `${bytes(value)}/s`,
    cps: (value) => `${short(value)}/s`,
};

/** @type {(value: number | null | undefined, unit?: string) => string} */
export function withUnit(value, unit = "") {
    if (!Number.isFinite(value)) return "–";
    const format = Object.hasOwn(formats, unit) ? formats[unit] : number;
    return format(Number(value));
}
