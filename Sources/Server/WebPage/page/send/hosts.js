// Snippets for a shell: curl and logship.
import { headers, lines, pushURL, quoted, shellWord } from "./target.js";

/**
 * @typedef {import("./target.js").Target} Target
 * @typedef {import("./target.js").Block} Block
 */

/** @type {(target: Target) => string[]} */
export function targetSettings({ url, token, tenant }) {
    // logship completes only a URL without a path.
    const settings = { url: `${url}/loki/api/v1/push`, bearer_token: token, tenant };
    const given = Object.entries(settings).filter(([, value]) => value);
    return given.map(([key, value]) => `${key}: ${quoted(value)}`);
}

/** @type {(target: Target) => Block} */
export function installation({ system }) {
    if (system === "deb") {
        const label = "Install logship: run on the host, beside the release's package";
        return { label, text: "sudo apt install ./logship_*.deb" };
    }
    return {
        label: "Install logship: run on the host, beside the release's tarball",
        text: 'tar xzf sigyn-*-linux-"$(uname -m)".tar.gz && cd sigyn-*/ && sudo ./install logship',
    };
}

/** @type {(target: Target) => Block} */
export const connection = (target) => ({
    label: "Point logship to this server: run on the host",
    text: lines(
        "sudo install -m 640 -g logship /dev/null /etc/logship/target.yaml &&",
        "sudo tee /etc/logship/target.yaml >/dev/null <<'END' && sudo systemctl restart logship",
        targetSettings(target),
        "END",
    ),
});

/** @type {(target: Target, name: string, source: string[]) => string} */
const runAgent = (target, name, source) =>
    lines(
        `(umask 077; cat > logship-${name}.yaml) <<'END'`,
        `state_dir: logship-${name}-state`,
        "targets:",
        `  - ${targetSettings(target).join("\n    ")}`,
        `labels: {host: "\${HOSTNAME}"}`,
        "sources:",
        source,
        "END",
        `HOSTNAME=$(uname -n) logship run --config logship-${name}.yaml`,
    );

/** @type {(target: Target) => string} */
const curl = (target) =>
    lines(
        "echo 'hello, Sigyn' | curl -gsS --fail-with-body --data-binary @- \\",
        headers(target).map((pair) => `  -H ${shellWord(pair.join(": "))} \\`),
        `  ${shellWord(pushURL(target))}`,
    );

/** @type {(target: Target) => string} */
const files = (target) =>
    runAgent(target, target.service, [
        "  - type: file",
        `    paths: [${quoted(target.files)}]`,
        `    labels: {service: ${quoted(target.service)}}`,
    ]);

/** @type {(target: Target) => string} */
const docker = (target) =>
    runAgent(target, "docker", ["  - type: docker", "    host: unix:///var/run/docker.sock"]);

/** @type {Record<string, import("./target.js").Snippet>} */
export const hosts = {
    curl: {
        title: "curl",
        note: "The quickest test. Pipe any output into this command: each line becomes an entry.",
        manual: "reference/http-api:post-sigynapiv1push",
        asks: () => ["service", "url", "token"],
        blocks: (target) => [{ label: "Run in a shell", text: curl(target) }],
    },
    host: {
        title: "Linux host",
        note:
            "logship, the agent that comes with Sigyn, sends the journal and /var/log, " +
            "each program as a service.",
        manual: "start/installing",
        asks: () => ["system", "url", "token"],
        blocks: (target) => [installation(target), connection(target)],
        checks: () => ["`sudo journalctl -u logship` has the server's responses."],
    },
    files: {
        title: "Log files",
        note:
            "While logship, the agent that comes with Sigyn, runs, it follows the " +
            "files through rotation, and finds times, levels and stack traces.",
        manual: "how-to/shipping",
        asks: () => ["service", "files", "system", "url", "token"],
        blocks: (target) => [
            installation(target),
            { label: "Run on the host", text: files(target) },
        ],
    },
    docker: {
        title: "Docker",
        note:
            "While logship, the agent that comes with Sigyn, runs, it sends the logs " +
            "of all containers, each as a service.",
        manual: "how-to/containers",
        asks: () => ["system", "url", "token"],
        blocks: (target) => [
            installation(target),
            { label: "Run as root, or in the group docker", text: docker(target) },
        ],
    },
};
