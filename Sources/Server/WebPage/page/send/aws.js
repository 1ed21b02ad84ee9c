// What the snippets for AWS have in common. Their commands run in Bash and Zsh, also repeatedly.
import { lines, shellWord } from "./target.js";

/** @typedef {import("./target.js").Target} Target */

/**
 * Commands in a subshell, so that the first failure ends them, but not the user's shell.
 * @type {(target: Target, ...commands: (string | string[] | false)[]) => string}
 */
export const script = ({ region }, ...commands) =>
    lines(
        "(",
        "set -e",
        `export AWS_REGION=${region} AWS_DEFAULT_REGION=${region} AWS_DEFAULT_OUTPUT=text AWS_PAGER=`,
        ...commands,
        ")",
    );

export const findAccount = "ACCOUNT=$(aws sts get-caller-identity --query Account)";

/** @type {(target: Target) => string} */
function partition({ region }) {
    if (region.startsWith("cn-")) return "aws-cn";
    return region.startsWith("us-gov-") ? "aws-us-gov" : "aws";
}

/** @type {(target: Target, service: string, resource: string) => string} needs `findAccount` */
export const arn = (target, service, resource) =>
    `arn:${partition(target)}:${service}:${target.region}:\${ACCOUNT}:${resource}`;

/** @type {(target: Target, path: string) => string} */
export const s3ARN = (target, path) => `arn:${partition(target)}:s3:::${path}`;

/** @type {(statement: object) => string} with a line for each member */
function statementText(statement) {
    const members = Object.entries({ Effect: "Allow", ...statement });
    const rows = members.map(([name, value]) => `"${name}": ${JSON.stringify(value)}`);
    return `\n    {${rows.join(",\n     ")}}`;
}

/** @type {(statements: object[]) => string} a word for the shell, which expands its `${NAME}` */
export function policy(statements) {
    const list = statements.map(statementText).join(",");
    const document = `{"Version": "2012-10-17", "Statement": [${list}]}`;
    return shellWord(document).replace(/\$\{\w+\}/g, (variable) => `'"${variable}"'`);
}

/** @type {(role: string, name: string, statements: object[]) => string} */
export const allow = (role, name, statements) =>
    `aws iam put-role-policy --role-name ${role} --policy-name sigyn-${name} \\\n` +
    `  --policy-document ${policy(statements)}`;

/** @type {(target: Target) => string} the service in the characters that AWS allows in names */
export const resourceName = ({ service }) =>
    service.replace(/[^\w.-]/gu, (letter) => `u${letter.codePointAt(0)?.toString(16)}`);

/** @type {(target: Target) => string} the token's name in Parameter Store */
export const tokenParameter = (target) => `/sigyn/${resourceName(target)}/token`;

/** @type {(target: Target) => string} */
export const storeToken = (target) =>
    `aws ssm put-parameter --name ${tokenParameter(target)} --type SecureString --overwrite \\\n` +
    `  --value=${shellWord(target.token)}`;

/** @type {(target: Target, senders: string) => string} */
export const networkCheck = ({ url }, senders) =>
    `${senders} must reach \`${url}\`. Check their outbound rules and the server's security ` +
    "group; Sigyn's stack admits the addresses of `ClientCidr`, by default its own VPC.";
