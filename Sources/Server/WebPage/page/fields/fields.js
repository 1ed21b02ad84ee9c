// The fields beside the lines: which there are, their most frequent values, and a click to filter, split or chart.
import {byId, el, later} from "../common/dom.js";
import {fieldsOf, traceKey} from "../lines/line.js";
import {isLevelKey, numericLevel} from "../lines/message.js";
import {termName, translate} from "../logql/plain.js";
import {kept, states} from "../common/state.js";
import {appendText, levelClass, number, plural, short, shortened} from "../common/text.js";

const linesMax = 1000, parsedMax = 500, valuesMax = 20, fieldsMax = 200, exactValuesMax = 5;
/// What most people look for first.
const first = ["service_name", "detected_level", "service", "app", "status"];
const isNumber = (text) => /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(text);
const isDuration = (text) => /^(\d+(\.\d+)?( ?[nuµm]?s|m|h))+$/.test(text);

/// Counts of detected levels as `[level, count, spellings]`, named as in the rows and the histogram.
function byLevelClass(counts) {
    const merged = new Map();
    for (const [value, count] of counts) {
        const level = levelClass(value), [, sum, spellings] = merged.get(level) ?? [level, 0, []];
        merged.set(level, [level, sum + count, [...spellings, value]]);
    }
    return [...merged.values()].sort((a, b) => b[1] - a[1]);
}

/// Fields of some lines with their values: `[{name, sources, values: Map of value to count, lines}]`, the most telling first.
export function summarise(entries) {
    const fields = new Map(), parsers = new Set();
    const add = (name, value, ...sources) => {
        if (name.startsWith("__error")) return;
        let field = fields.get(name);
        if (!field) fields.set(name, field = {name, sources: [], values: new Map(), lines: 0});
        for (const source of sources) if (!field.sources.includes(source)) field.sources.push(source);
        field.lines++;
        field.values.set(value, (field.values.get(value) ?? 0) + 1);
    };
    const some = entries.length > linesMax ? entries.filter((_, index) => index % Math.ceil(entries.length / linesMax) === 0) : entries;
    const every = Math.ceil(some.length / parsedMax);
    let repeatedLevels = 0, repeatedServices = 0;
    some.forEach((entry, index) => {
        const own = {...entry.labels, ...entry.metadata};
        for (const [name, value] of Object.entries(entry.labels)) add(name, value, "label");
        for (const [name, value] of Object.entries(entry.metadata)) add(name, value, "metadata");
        const found = index % every ? [] : [...fieldsOf(entry)];
        const inLine = new Map(found), sourcesOf = new Map(found.map(([name, , sources]) => [name, sources]));
        for (const source of found.at(-1)?.[2] ?? []) parsers.add(source);
        for (const [name, value] of new Map([...inLine, ...Object.entries(entry.parsed)])) {
            const isRepeated = name.endsWith("_extracted") && own[name.slice(0, -10)] === value;
            if (!isRepeated && value) add(name, value, ...(Object.hasOwn(entry.parsed, name) ? ["parsed"] : sourcesOf.get(name)));
        }
        const level = own.level ?? entry.parsed.level ?? inLine.get("level");
        if (level && level.toLowerCase() === own.detected_level) repeatedLevels++;
        if (own.service_name && own.service_name === (own.service ?? entry.parsed.service ?? inLine.get("service"))) repeatedServices++;
    });
    if (fields.get("level")?.lines === repeatedLevels) fields.delete("level");
    if (fields.get("service")?.lines === repeatedServices) fields.delete("service");
    // Lines that are not loaded may have the same field in the other format.
    for (const field of fields.values()) {
        if (field.sources.some((source) => parsers.has(source))) field.sources.push("json", "logfmt");
    }
    // What differs on every line, or never, tells little.
    const rank = ({name, values, lines}) => (first.includes(name) ? first.indexOf(name) : values.size === 1 ? 300 : values.size > lines * 0.8 && lines > 10 ? 200 : 100);
    return [...fields.values()].sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
}

/// "number" or "duration" if most values of a field are.
export function unitOf({name, values}) {
    const numeric = [...values.keys()].filter((value) => isNumber(value) || isDuration(value));
    if (isLevelKey(name) || /(^|_)(status|code|id|pid|port|ts|timestamp)$|[a-z](Id|Code)$/.test(name) || numeric.length < values.size * 0.6) return null;
    return numeric.filter(isNumber).length * 2 > numeric.length ? "number" : "duration";
}

const isContinuous = (field) => unitOf(field) && field.values.size > exactValuesMax;
export const largestTitle = (name) => (/dur|time|laten|took|elapsed|_m?s$|Ms$/i.test(name) ? "Slowest" : "Largest");

export class Fields {
    #open = new Set(["service_name", "detected_level"]);
    /// The fields that the user has opened. Another one is counted only if that reads no lines.
    #asked = new Set(["detected_level"]);
    #find = "";
    #fields = [];
    #counts = new Map();
    #coverage;
    #levels;
    #loadLevels;

    /// - Parameter hooks: `{narrow(edits, changes), search(), question(), requests(field)}`; the question is what is shown, as `{query, from, to}`.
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

    /// The fields of the loaded lines.
    get all() { return this.#fields; }

    /// After another query; what was open stays open.
    /// - Parameter coverage: "all" if these are the fields of all lines, "partial" until the first page is complete.
    show(fields, coverage) {
        this.#coverage = coverage;
        this.#levels = null;
        this.#fields = fields;
        this.#counts = new Map();
        const names = new Set([states.search.split, ...fields.slice(0, fieldsMax).map(({name}) => name)].filter((name) => name && name !== "detected_level"));
        byId("split").replaceChildren(el("option", {value: ""}, "level"), ...[...names].sort().map((name) => el("option", {value: name, selected: name === states.search.split}, termName(name))));
        this.#draw();
    }

    /// Takes the histogram's counts, which saves a scan.
    showLevels({bars, isComplete}) {
        const top = new Map();
        for (const {labels: {detected_level: level}, value} of bars.flat()) if (level) top.set(level, (top.get(level) ?? 0) + value);
        this.#levels = {top: [...top].sort(), isPartial: !isComplete};
        this.#loadLevels?.();
    }

    #draw() {
        if (this.box.hidden) return;
        const wanted = this.#fields.filter(({name}) => termName(name).toLowerCase().includes(this.#find) || name === this.#find);
        this.list.replaceChildren(...wanted.slice(0, fieldsMax).map((field) => this.#field(field)),
            wanted.length > fieldsMax ? el("p", {}, `${wanted.length - fieldsMax} more fields: type to find them`) : "",
            wanted.length || !this.#find ? "" : el("p", {}, "No such field. Select a value in a line to extract it."));
    }

    #run(edits, changes) {
        if (this.narrow.matches) this.toggle(false);
        this.hooks.narrow(edits, changes);
    }

    /// The part of the search that lists the wanted values of a field.
    #choice(name, search = this.hooks.search()) { return search.parts.find(({field}) => field === name); }

    /// A field with chosen values also lists the others, so that they can be added.
    async #count(field) {
        const choice = this.#choice(field.name), question = this.hooks.question();
        // The chosen values may be the only reason why a plain search extracts the field.
        const fields = field.sources.includes("parsed") ? field.name : undefined;
        const query = choice ? (await translate(choice.without, {}, {fields})).query : question.query;
        return (await import("../logql/counts.js")).countValues({...question, query}, field, valuesMax);
    }

    #field(field) {
        const {name, values} = field;
        const title = el("span", {class: "name"}), actions = el("div", {}), body = el("div", {});
        appendText(title, termName(name));
        const grouped = name === "detected_level" ? byLevelClass : (counts) => counts;
        const badge = el("b", {title: "Distinct values in the whole range"});
        const box = el("details", {open: this.#open.has(name)}, el("summary", {}, title, badge), actions, body);
        const fill = (counts, note) => {
            const most = Math.max(...counts.map(([, count]) => count), 1);
            body.replaceChildren(...counts.map((row) => this.#value(field, row, row[1] / most)), el("p", {}, note));
        };
        const load = async () => {
            if (!box.isConnected) return;
            const all = [...values].sort((a, b) => b[1] - a[1]), loaded = grouped(all.slice(0, 8));
            if (!actions.firstChild) actions.append(this.#actions(field));
            fill(loaded, "In the loaded lines");
            if (this.#coverage === "partial") return;
            try {
                if (isContinuous(field)) {
                    const {distribution} = await later(() => import("./distribution.js"));
                    if (!this.#counts.has(name)) this.#counts.set(name, distribution(states.search.text, termName(name), this.hooks.question(), (plan) => this.#run(plan)));
                    return body.replaceChildren(await this.#counts.get(name));
                }
                const choice = this.#choice(name);
                const known = !choice && (this.#coverage === "all" ? {top: all} : name === "detected_level" && this.#levels);
                const isCheap = !this.hooks.search().log.stages.length;
                if (!known && !isCheap && !this.#asked.has(name)) return body.lastChild.append(" · ", el("button", {type: "button", class: "small", onclick: () => { this.#asked.add(name); load(); }}, "Count all"));
                if (!known && !this.#counts.has(name)) this.#counts.set(name, this.#count(field));
                const {top, estimate, isPartial} = known || await this.#counts.get(name), counts = grouped(top);
                if (!counts.length) return;
                if (isPartial) return fill(counts, "At least: not fully counted");
                badge.textContent = estimate ? `≈${short(estimate)}` : short(counts.length);
                const distinct = estimate ? `about ${number(estimate)} distinct values` : plural(counts.length, "distinct value");
                fill(counts.slice(0, valuesMax), `${counts.length > valuesMax ? `Top ${valuesMax} of ` : ""}${distinct} in the whole range`);
            } catch (error) { fill(loaded, `In the loaded lines only: ${error.message}`); }
        };
        box.firstChild.addEventListener("click", () => this.#asked.add(name));
        if (name === "detected_level") this.#loadLevels = () => box.open && load();
        box.addEventListener("toggle", () => { if (box.open) { this.#open.add(name); load(); } else this.#open.delete(name); });
        return box;
    }

    #actions(field) {
        const {name} = field, term = termName(name), unit = unitOf(field);
        const button = (text, title, onclick) => el("button", {type: "button", class: "small", title, onclick}, text);
        const stats = (clause) => () => this.#run([{stats: clause}]);
        const group = [/(route|endpoint|operation|statement)$/i, /(path|ur[li])$/i].map((pattern) => this.#fields.find((other) => pattern.test(other.name))).find(Boolean)?.name ?? "service";
        return el("div", {class: "field-actions"},
            isContinuous(field) ? button("Distribution", `A histogram of ${term}`, stats(`count() by bucket(${term})`))
                : button("Count", `A table of the lines by ${term}`, stats(`count() by ${term}`)),
            unit && button(`Top 10 by ${group}`, `A table of the highest p95 of ${term}`, stats(`p95(${term}), count() by ${group} | head 10`)),
            name !== "detected_level" && button("Split", `Split the histogram by ${term}`, () => this.#run([], {split: name})),
            unit && button("p50, p99", `Chart the percentiles of ${term}`, stats(`p50(${term}), p99(${term}) by time()`)),
            unit && button(unit === "duration" ? "Slowest" : largestTitle(name), `Sort the whole range by ${name}`,
                () => {
                    wrapLines();
                    this.#run([], {order: `by:${name}`, columns: [name], tab: "lines"});
                }),
            (traceKey.test(name) || /(^|_)(id|request|session)$|[a-z]I[dD]$/.test(name)) && button("All their lines", `All lines, in all services, with a value of ${name} that these lines have`, () => {
                if (this.narrow.matches) this.toggle(false);
                this.hooks.requests(field);
            }));
    }

    #value({name, sources}, [value, count, spellings = [value]], share) {
        const text = el("span", {class: "value"}), bar = el("i", {}), level = isLevelKey(name) && numericLevel(value);
        appendText(text, level ? `${level} (${value})` : shortened(value, 200));
        bar.style.width = `${share * 100}%`;
        const choice = this.#choice(name), isOwn = (other) => (name === "detected_level" ? levelClass(other) === value : other === value);
        // An earlier click may have chosen values that the sidebar does not show yet.
        const choose = (change) => this.#run((search) => {
            const {values: before = [], without} = this.#choice(name, search) ?? {}, values = change(before);
            return {edits: values.length ? [{field: name, values, sources}] : [], text: without};
        });
        const run = (isNot) => (isNot ? this.#run([{field: name, values: spellings, sources, exclude: true}]) : choose(() => spellings));
        const checked = choice?.values.some(isOwn) ?? false;
        const onchange = ({target: {checked: isWanted}}) => choose((before) => [...before.filter((other) => !isOwn(other)), ...isWanted ? spellings : []]);
        return el("div", {class: "pair"},
            el("input", {type: "checkbox", checked, "aria-label": `Add ${value.slice(0, 200)}`, onchange}),
            el("button", {type: "button", class: "only", title: `Include ${termName(name)} = ${value.slice(0, 200)}; with Alt, exclude it`, onclick: (event) => run(event.altKey)}, bar, text, el("b", {}, short(count))),
            el("button", {type: "button", class: "not", title: "Exclude", "aria-label": `Exclude ${value.slice(0, 200)}`, onclick: () => run(true)}, "≠"));
    }
}

export const wrapLines = () => document.querySelector("#wrap[aria-pressed=false]")?.click();
