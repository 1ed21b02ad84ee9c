// The values that snippets contain, and which of them are valid.

/**
 * A field has either a `pattern` and the `rule` that explains it, or `choices`.
 * @typedef {{label: string, initial: string, hint?: string, pattern?: string, rule?: string,
 *     choices?: string[][]}} Field
 */

export const tenantPattern = String.raw`[\w!.*'\(\)\-]+`;

/** @type {(label: string, initial: string, hint: string) => Field} */
const awsName = (label, initial, hint) => ({
    label,
    initial,
    hint,
    pattern: String.raw`\w[\w\-]*`,
    rule: `${label}: enter a name with letters, digits and dashes, not an ARN.`,
});

/** @type {(initial: string, hint: string) => Field} */
const roleName = (initial, hint) => ({
    ...awsName("Instance role", initial, hint),
    pattern: String.raw`\w[\w+=,.@\-]*`,
});

/**
 * No valid value has a `$`, which agents and PHP expand even in quotes.
 * @satisfies {Record<string, Field>}
 */
export const fields = {
    url: {
        label: "Server address",
        initial: "",
        hint: "As the sender reaches it.",
        pattern: String.raw`https?://[\w.:\[\]\-]+(/[\w.~%\/\-]*)?`,
        rule: "The address must be like https://logs.example.com.",
    },
    token: {
        label: "Token",
        initial: "",
        pattern: String.raw`[\w.~+\/=\-]+`,
        rule: "A token has no spaces or quotes.",
    },
    service: {
        label: "Service name",
        initial: "my-app",
        hint: "You search its logs by this name.",
        pattern: String.raw`[\p{L}\w.\-]+`,
        rule: "A service name has letters, digits, dots and dashes.",
    },
    files: {
        label: "Files",
        initial: "/var/log/my-app/*.log",
        hint: "A path, with * for any name.",
        pattern: "/[^$]+",
        rule: "The files need an absolute path without $.",
    },
    system: {
        label: "Operating system",
        initial: "deb",
        choices: [
            ["deb", "Debian 12, 13; Ubuntu 22.04, 24.04"],
            ["tarball", "Amazon Linux 2023"],
        ],
    },
    tarball: {
        label: "Tarball",
        initial: "~/sigyn-*-linux-x86_64.tar.gz",
        hint: "Sigyn's release, for the instances' CPU.",
        pattern: String.raw`[\w.~\/][\w.~\/*+\-]*`,
        rule: "The tarball needs a path without spaces or quotes.",
    },
    region: {
        label: "AWS region",
        initial: "us-east-1",
        pattern: String.raw`[a-z]+(-[a-z]+)+-\d+`,
        rule: "The region must be like eu-central-1.",
    },
    reader: {
        label: "Read by",
        initial: "node",
        choices: [
            ["node", "Sigyn's AWS stack: one node"],
            ["cluster", "Sigyn's AWS stack: cluster"],
            ["instance", "logship on an EC2 instance"],
        ],
    },
    stack: awsName("Stack", "sigyn", "The name of Sigyn's stack."),
    task: awsName("Task definition", "my-app", "Its family, without a revision."),
    lambda: awsName("Function", "my-function", "You search its logs by this name."),
    balancer: awsName("Load balancer", "my-alb", "An Application Load Balancer."),
    role: roleName("my-instance-role", "The IAM role of that instance."),
    beanstalkRole: roleName("aws-elasticbeanstalk-ec2-role", "The role of the instance profile."),
};
