/** No source file branches on, or rewrites, the text of Corral's own errors and events: give them a code or a field instead. */
import { expect, it } from '@jest/globals';
import ts from 'typescript';
import { filesBelow, readText } from './repository.js';

/** The files that are exempt, each with the program whose text it reads. */
const ALLOWED: Readonly<Record<string, string>> = {
  'apps/cli/src/command-line/usage-error.ts': 'commander',
  'apps/cli/src/commands/monitoring/session.ts': "ZooKeeper's four-letter words",
  'apps/console/src/common/editor/locate.ts': "the browser's JSON parser",
  'apps/coordinator/src/server/server-facts.ts': 'Linux',
  'apps/platform/src/features/admin/sessions/session-words.ts': "ZooKeeper's four-letter words",
  'apps/platform/src/features/events/sources/legacy/rollout-reason.ts': 'the reasons that released controllers store',
  'apps/platform/src/transport/grpc/grpc-transport.ts': 'gRPC',
  'apps/platform/src/transport/http/console/serve-console.ts': 'the HTML that Vite builds',
  'libs/agent/src/failover/drivers/postgres/connections.ts': 'PostgreSQL',
  'libs/agent/src/failover/drivers/postgres/liveness.ts': 'PostgreSQL',
  'libs/agent/src/failover/drivers/postgres/server.ts': 'PostgreSQL',
  'libs/agent/src/failover/drivers/redis/redis-cli.ts': 'Redis',
  'libs/live-config/src/encryption/key-missing.ts': 'the rejections that released subscribers store',
  'libs/live-config/src/traffic/pattern-check.ts': 'RE2',
  'libs/member/src/authentication/scram-exchange.ts': 'a message of SCRAM, which is no error',
  'libs/primitives/src/log-line.ts': 'any, only to print a cause once',
  'libs/probes/src/grpc-probe.ts': 'OpenSSL',
  'libs/registry/src/callers/drain-timing.ts': 'the activity that released instances report',
  'libs/server-kit/src/logging/nest-logger.ts': 'NestJS',
  'libs/storage/src/log/checkpoint.ts': 'a stored format, which is no error',
};

const TEXT =
  /(?:\b(?:message|detail|sentence|reason|problem)|\b(?:describeError|messageOf|String)\((?:error|cause|message)\))[)!]*$/;
/** `reason` and `problem` are compared where they are codes. */
const PROSE = /\b(?:message|detail|sentence)$/;
const READS_RECEIVER = /^(?:includes|startsWith|endsWith|indexOf|search|match|matchAll|replace|replaceAll)$/;

/** A text or pattern with two plain words in a row is English, whatever the variable is called that it is looked for in. */
function isEnglish(node: ts.Node | undefined): boolean {
  const isLiteral =
    node !== undefined &&
    (ts.isStringLiteralLike(node) || ts.isRegularExpressionLiteral(node) || ts.isTemplateExpression(node));
  return isLiteral && /[a-z]{2} [a-z]{2}|[a-z]{2} a [a-z]{2}/.test(node.getText().replaceAll(/\$\{[^}]*\}/g, '$$'));
}

function readsText(node: ts.Node): boolean {
  if (ts.isSwitchStatement(node)) return PROSE.test(node.expression.getText());
  if (ts.isBinaryExpression(node) && /^[!=]==?$/.test(node.operatorToken.getText())) {
    return (
      !ts.isTypeOfExpression(node.left) &&
      PROSE.test(node.left.getText()) &&
      /^(?:['`].{2}|[A-Z_]{2})/.test(node.right.getText())
    );
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;
  const { expression: receiver, name } = node.expression;
  const first = node.arguments[0]?.getText() ?? '';
  if (name.text === 'test' || name.text === 'exec') return TEXT.test(first) || isEnglish(receiver);
  if ((READS_RECEIVER.test(name.text) || name.text === 'split') && isEnglish(node.arguments[0])) return true;
  // Cutting off the end only bounds the length.
  return (READS_RECEIVER.test(name.text) || (name.text === 'slice' && first !== '0')) && TEXT.test(receiver.getText());
}

function findingsIn(file: string, text: string): string[] {
  const findings: string[] = [];
  const visit = (node: ts.Node): void => {
    if (readsText(node)) findings.push(`${file}: ${node.getText()}`);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true));
  return findings;
}

it.each([
  ["error.message.includes('x')", 1],
  ["(error as Error).message.replace(/^a/, 'b')", 1],
  ['/x/.test(describeError(error))', 1],
  ['problem.detail === UNREACHABLE', 1],
  ["reply.reason.startsWith('no answer')", 1],
  ['message.slice(option.length)', 1],
  ["withdrawn?.startsWith('rolled back by release')", 1],
  ["describe(error).includes('without a quorum')", 1],
  ["text.split(' with version ')", 1],
  ['/ was lost$/.test(line)', 1],
  ["kind.startsWith('instance.')", 0],
  ['error.message.slice(0, 200)', 0],
  ["error.reason === 'stale'", 0],
])('finds in %s: %d', (code, count) => {
  expect(findingsIn('example.ts', code)).toHaveLength(count);
});

it("only the text of other programs' errors is read", () => {
  const files = ['apps', 'libs']
    .flatMap((folder) => filesBelow(folder))
    .filter((file) => /^\w+\/[^/]+\/src\/.*(?<!\.spec|\.fake)\.tsx?$/.test(file));
  const findingsOf = (file: string): string[] => findingsIn(file, readText(file));
  expect(files.filter((file) => !(file in ALLOWED)).flatMap(findingsOf)).toEqual([]);
  expect(Object.keys(ALLOWED).filter((file) => findingsOf(file).length === 0)).toEqual([]);
}, 120_000);
