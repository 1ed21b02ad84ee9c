// The fields beside the lines: which there are, their most frequent values, and a click to filter, split or chart.
import {topValues} from "../logql/counts.js";
import {byId, el, notice} from "../common/dom.js";
import {readLine} from "../common/json.js";
import {fieldsOf} from "../lines/line.js";
import {isLevelKey, numericLevel} from "../lines/message.js";
import {withField} from "../logql/query.js";
import {kept, view} from "../common/state.js";
import {appendText, short} from "../common/text.js";

const linesMax = 1000, parsedMax = 500, valuesMax = 20, fieldsMax = 200;
/// What most people look for first.
const first = ["detected_level", "level", "service_name", "service", "app", "status"];
const durationUnits = {ns: 1e-9, us: 1e-6, "µs": 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600};
const isNumber = (text) => /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(text);

/// A number, or a duration in seconds; NaN for other text.
export function magnitude(text) {
    if (!/^(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+$/.test(text)) return isNumber(text) ? Number(text) : NaN;
    return [...text.matchAll(/([\d.]+)(\D+)/g)].reduce((sum, [, count, unit]) => sum + count * durationUnits[unit], 0);
}

/// Fields of some lines with their values: `[{name, sources, values: Map of value to count, lines}]`, the most telling first.
export function summarise(entries) {
    const fields = new Map(), parsers = new Set();
    const add = (name, value, source) => {
        if (name.startsWith("__error")) return;
        let field = fields.get(name);
        if (!field) fields.set(name, field = {name, sources: [], values: new Map(), lines: 0});
        if (!field.sources.includes(source)) field.sources.push(source);
        field.lines++;
        field.values.set(value, (field.values.get(value) ?? 0) + 1);
    };
    const some = entries.length > linesMax ? entries.filter((_, index) => index % Math.ceil(entries.length / linesMax) === 0) : entries;
    const every = Math.ceil(some.length / parsedMax);
    let repeatedLevels = 0;
    some.forEach((entry, index) => {
        const own = {...entry.labels, ...entry.metadata};
        for (const [name, value] of Object.entries(entry.labels)) add(name, value, "label");
        for (const [name, value] of Object.entries(entry.metadata)) add(name, value, "metadata");
        const parser = index % every ? null : readLine(entry.text)?.parser;
        if (parser) parsers.add(parser);
        const inLine = new Map(parser ? fieldsOf(entry) : []);
        for (const [name, value] of new Map([...inLine, ...Object.entries(entry.parsed)])) {
            const isRepeated = name.endsWith("_extracted") && own[name.slice(0, -10)] === value;
            if (!isRepeated && value) add(name, value, Object.hasOwn(entry.parsed, name) ? "parsed" : parser);
        }
        const level = own.level ?? entry.parsed.level ?? inLine.get("level");
        if (level && level.toLowerCase() === own.detected_level) repeatedLevels++;
    });
    if (fields.get("level")?.lines === repeatedLevels) fields.delete("level");
    if ([...fields.get("detected_level")?.values.keys() ?? []].join() === "unknown") fields.delete("detected_level");
    // Lines that are not loaded may have the same field in the other format.
    for (const field of fields.values()) {
        if (field.sources.some((source) => parsers.has(source))) field.sources.push("json", "logfmt");
    }
    // What differs on every line, or never, tells little.
    const rank = ({name, values, lines}) => (first.includes(name) ? first.indexOf(name) : values.size === 1 ? 300 : values.size > lines * 0.8 && lines > 10 ? 200 : 100);
    return [...fields.values()].sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
}

/// "number" or "duration" if most values of a field are.
function unitOf({name, values}) {
    const numeric = [...values.keys()].filter((value) => !Number.isNaN(magnitude(value)));
    if (isLevelKey(name) || /(^|_)(status|code|id|pid|port|ts|timestamp)$|[a-z](Id|Code)$/.test(name) || numeric.length < values.size * 0.6) return null;
    return numeric.filter(isNumber).length * 2 > numeric.length ? "number" : "duration";
}

export class Fields {
    #open = new Set(["detected_level", "level"]);
    #find = "";
    #fields = [];
    #counts = new Map();

    /// - Parameter hooks: `{query(text, changes), question(), later(module)}`; the question is what is shown, as `{query, from, to}`.
    constructor(hooks) {
        this.hooks = hooks;
        this.box = byId("fields");
        byId("fields-open").addEventListener("click", () => this.toggle());
        const finder = el("input", {type: "search", "aria-label": "Find a field", placeholder: "Find a field", oninput: () => { this.#find = finder.value.toLowerCase(); this.#draw(); }});
        this.list = el("div", {class: "fields"});
        this.box.append(finder, this.list);
        // Where they would cover the lines, they open only on request.
        this.narrow = matchMedia("(max-width: 640px)");
        this.toggle(!this.narrow.matches && kept.get("fields", innerWidth >= 1100));
    }

    toggle(isOpen = this.box.hidden) {
        this.box.hidden = !isOpen;
        if (!this.narrow.matches) kept.set("fields", isOpen);
        byId("fields-open").setAttribute("aria-expanded", isOpen);
        this.#draw();
    }

    /// After another query; what was open stays open.
    show(fields) {
        this.#fields = fields;
        this.#counts = new Map();
        const names = new Set([view.split, ...fields.slice(0, fieldsMax).map(({name}) => name)].filter((name) => name && name !== "detected_level"));
        byId("split").replaceChildren(el("option", {value: ""}, "level"), ...[...names].sort().map((name) => el("option", {selected: name === view.split}, name)));
        this.#draw();
    }

    #draw() {
        if (this.box.hidden) return;
        const wanted = this.#fields.filter(({name}) => name.toLowerCase().includes(this.#find));
        this.list.replaceChildren(...wanted.slice(0, fieldsMax).map((field) => this.#field(field)),
            wanted.length > fieldsMax ? el("p", {}, `${wanted.length - fieldsMax} more fields: type to find them`) : "");
    }

    #run(text, changes) {
        if (this.narrow.matches) this.toggle(false);
        this.hooks.query(text, changes);
    }

    #field(field) {
        const {name, values} = field;
        const title = el("span", {class: "name"}), body = el("div", {});
        appendText(title, name === "detected_level" && !this.#fields.some(({name}) => name === "level") ? "level" : name);
        const box = el("details", {open: this.#open.has(name)}, el("summary", {}, title, el("b", {}, short(values.size))), body);
        const fill = (counts, note) => {
            const most = Math.max(...counts.map(([, count]) => count), 1);
            body.replaceChildren(this.#actions(field), ...counts.map(([value, count]) => this.#value(field, value, count, count / most)), el("p", {}, note));
        };
        const load = async () => {
            const loaded = [...values].sort((a, b) => b[1] - a[1]).slice(0, 8);
            fill(loaded, "In the loaded lines");
            try {
                if (!this.#counts.has(name)) this.#counts.set(name, topValues(this.hooks.question(), field, valuesMax));
                const counts = await this.#counts.get(name);
                if (counts.length) fill(counts, counts.length < valuesMax ? "In the whole range" : `Top ${valuesMax} in the whole range`);
            } catch (error) { fill(loaded, `In the loaded lines only: ${error.message}`); }
        };
        box.addEventListener("toggle", () => { if (box.open) { this.#open.add(name); load(); } else this.#open.delete(name); });
        return box;
    }

    #actions(field) {
        const {name} = field, unit = unitOf(field), question = this.hooks.question();
        const button = (text, title, onclick) => el("button", {type: "button", class: "small", title, onclick}, text);
        const drill = (action) => async () => {
            try { await action(await this.hooks.later("fields/drill")); } catch (error) { notice(error.message); }
        };
        return el("div", {class: "field-actions"},
            name !== "detected_level" && button("Split", `Split the histogram by ${name}`, () => this.#run(question.query, {split: name})),
            unit && button("p50, p99", `Chart the percentiles of ${name}`, drill(({percentiles}) => this.#run(percentiles(question.query, {...field, unit})))),
            unit && button(unit === "duration" || /dur|time|laten|took|elapsed|_m?s$|Ms$/i.test(name) ? "Slowest" : "Largest", `List the lines with the largest ${name}`,
                drill(async ({largest}) => this.#run(await largest(question, {...field, unit}), {order: `by:${name}`, columns: [name], tab: "lines"}))));
    }

    #value({name, sources}, value, count, share) {
        const text = el("span", {class: "value"}), bar = el("i", {}), level = isLevelKey(name) && numericLevel(value);
        appendText(text, level ? `${level} (${value})` : value.slice(0, 200));
        bar.style.width = `${share * 100}%`;
        const run = (isNot) => this.#run(withField(this.hooks.question().query, name, value, sources, isNot));
        return el("div", {class: "pair"},
            el("button", {type: "button", title: `Include ${name} = ${value.slice(0, 200)}; with Alt, exclude it`, onclick: (event) => run(event.altKey)}, bar, text, el("b", {}, short(count))),
            el("button", {type: "button", class: "not", title: "Exclude", "aria-label": `Exclude ${value.slice(0, 200)}`, onclick: () => run(true)}, "≠"));
    }
}
