// The lines of one query in one range, page by page. The server's cursor makes the pages exact.
import {Refusal, credentials, send} from "../common/api.js";

/**
 * @typedef {Record<string, string>} Labels
 * @typedef {{time: string, id: string, text: string, labels: Labels, metadata: Labels, parsed: Labels, reading?: Reading}} Entry
 * @typedef {{type: string, message: string}} Exception
 * @typedef {{kind: string, text: string, path?: string, line?: number, function?: string, place?: string, source?: string}} TracePart
 * @typedef {{format: string, message?: string, isRequest?: boolean, seconds?: string, fields: Labels, headline?: string, place?: string,
 *     fromMetadata?: boolean, logged?: string, exception?: Exception, outer?: Exception, trace?: TracePart[], error?: string, failed?: boolean,
 *     ids?: {name: string, value: string, kind: string}[]}} Reading how the server reads the line
 * @typedef {{query: string, from: bigint, to: bigint}} Question a log query; `to` is exclusive
 * @typedef {Question & {log: import("./plain.js").LogFacts}} Described
 * @typedef {Question & {forward?: boolean, limit?: number, cursor?: string | null, progress?: boolean}} Request
 * @typedef {{next: string | null, bytes: number, seconds: number, warnings: string[], searched?: string, end: boolean}} Status
 * @typedef {(entries: Entry[], status: Status) => void} Receiver
 */

export const firstPage = 500, laterPage = 2000;

/** @param {Entry} entry */
export const cursorOf = ({time, id}) => `${time}.${id}`;

/**
 * Streams the entries of a request to `take`, batch by batch. Rejects unless the response is complete.
 * @param {Request} request
 * @param {AbortSignal | undefined} signal
 * @param {Receiver} take
 */
export async function stream(request, signal, take) {
    let {cursor, limit} = request;
    /** @type {Status | undefined} */
    let total;
    for (;;) {
        const before = total;
        try {
            return await streamResponse({...request, cursor, limit}, signal, (entries, status) => {
                cursor = status.next;
                limit &&= limit - entries.length;
                total = before ? continued(before, status) : status;
                take(entries, total);
            });
        } catch (error) {
            // The server ends a response when its token expires, and the cut connection may hide the 401. `send` renews the token.
            const mayHaveExpired = credentials.renew && error instanceof Refusal && (error.status === 401 || error.status === 0);
            if (!mayHaveExpired || total === before) throw error;
        }
    }
}

/** @type {(before: Status, status: Status) => Status} */
const continued = (before, status) => ({
    ...status, bytes: before.bytes + status.bytes, seconds: before.seconds + status.seconds, warnings: [...new Set([...before.warnings, ...status.warnings])],
});

/**
 * @param {Request} request
 * @param {AbortSignal | undefined} signal
 * @param {Receiver} take
 */
async function streamResponse({query, from, to, forward = false, limit, cursor, progress}, signal, take) {
    const response = await send("sigyn/api/v1/export", {form: {query, start: from, end: to, direction: forward ? "forward" : "backward", limit, cursor, reading: true, progress}, signal});
    const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader(), decoder = new TextDecoder();
    /** @type {Entry[]} */
    let batch = [];
    let rest = "", isComplete = false;
    for (;;) {
        const {value} = await reader.read().catch(() => ({value: undefined}));
        signal?.throwIfAborted();
        if (!value && isComplete) return;
        if (!value) throw new Refusal(0, "The connection was lost before the result was complete.");
        const lines = decoder.decode(value, {stream: true}).split("\n");
        lines[0] = rest + lines[0];
        rest = lines.pop() ?? "";
        for (const line of lines) {
            const object = JSON.parse(line);
            if (object.error) throw new Refusal(object.status, object.error);
            if (object.id) {
                batch.push({time: object.time, id: object.id, text: object.line, labels: object.labels, metadata: object.metadata, parsed: object.parsed, reading: object.reading});
            } else {
                take(batch, object);
                batch = [];
                isComplete = object.end;
            }
        }
    }
}

/**
 * @param {Request & {limit: number}} request
 * @param {AbortSignal} [signal]
 */
export async function read(request, signal) {
    /** @type {Entry[]} */
    let entries = [];
    await stream(request, signal, (batch) => { entries = entries.concat(batch); });
    return entries;
}

/** A window of a result that can grow at both ends. */
export class Search {
    /** No entries follow the window. */
    isDone = false;
    /** Entries may precede the window. */
    hasPrevious = false;
    bytes = 0;
    seconds = 0;
    /** @type {Set<string>} */
    warnings = new Set();
    /** @type {string | null} */
    #cursor = null;

    /** @param {Question & {forward: boolean}} question */
    constructor(question) {
        this.question = question;
        /** The time that the search has yet to cover. */
        this.rest = {from: question.from, to: question.to};
    }

    /** @param {Entry} entry the window ends with it */
    endAt(entry) {
        this.#cursor = cursorOf(entry);
        this.isDone = false;
    }

    /**
     * @param {number} limit
     * @param {AbortSignal} signal
     * @param {(entries: Entry[], isLast: boolean) => void} take
     */
    async next(limit, signal, take) {
        const {bytes, seconds} = this;
        await stream({...this.question, limit, cursor: this.#cursor, progress: true}, signal, (entries, status) => {
            this.#cursor = status.next;
            this.isDone = status.next === null;
            if (status.searched) this.rest[this.question.forward ? "from" : "to"] = BigInt(status.searched);
            this.bytes = bytes + status.bytes;
            this.seconds = seconds + status.seconds;
            for (const warning of status.warnings) this.warnings.add(warning);
            take(entries, status.end);
        });
    }

    /**
     * Returns the entries that precede a cursor, in the order of the window.
     * @param {string} cursor
     * @param {number} limit
     * @param {AbortSignal} signal
     */
    async previous(cursor, limit, signal) {
        const entries = await read({...this.question, forward: !this.question.forward, limit, cursor}, signal);
        this.hasPrevious = entries.length === limit;
        return entries.reverse();
    }
}
