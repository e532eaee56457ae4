/** No source file branches on, or rewrites, the text of Corral's own errors: give the error a code or a field instead. */
import { expect, it } from '@jest/globals';
import ts from 'typescript';
import { filesBelow, readText } from './repository.js';

/** The files that may, each with whose text it reads. */
const ALLOWED: Readonly<Record<string, string>> = {
  'apps/cli/src/command-line/usage-error.ts': 'commander',
  'apps/console/src/common/editor/locate.ts': "the browser's JSON parser",
  'apps/platform/src/features/events/sources/config-sources.ts': 'the reasons that released controllers store',
  'apps/platform/src/transport/grpc/grpc-transport.ts': 'gRPC',
  'libs/agent/src/failover/drivers/postgres/connections.ts': 'PostgreSQL',
  'libs/agent/src/failover/drivers/postgres/liveness.ts': 'PostgreSQL',
  'libs/agent/src/failover/drivers/redis/redis-cli.ts': 'Redis',
  'libs/live-config/src/traffic/pattern-check.ts': 'RE2',
  'libs/member/src/authentication/scram-exchange.ts': 'a message of SCRAM, which is no error',
  'libs/primitives/src/log-line.ts': 'any, only to print a cause once',
  'libs/server-kit/src/logging/nest-logger.ts': 'NestJS',
};

const TEXT =
  /(?:\b(?:message|detail|sentence|reason|problem)|\b(?:describeError|messageOf|String)\((?:error|cause|message)\))[)!]*$/;
/** `reason` and `problem` are compared where they are codes. */
const PROSE = /\b(?:message|detail|sentence)$/;
const READS_RECEIVER = /^(?:includes|startsWith|endsWith|indexOf|search|match|matchAll|replace|replaceAll)$/;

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
  if (name.text === 'test' || name.text === 'exec') return TEXT.test(first);
  // Cutting off the end only bounds the length.
  return (READS_RECEIVER.test(name.text) || (name.text === 'slice' && first !== '0')) && TEXT.test(receiver.getText());
}

function findingsIn(file: string, text: string): string[] {
  const findings: string[] = [];
  const visit = (node: ts.Node): void => {
    if (readsText(node)) findings.push(`${file}: ${node.getText()}`);
    ts.forEachChild(node, visit);
  };
  if (/message|detail|sentence|reason|problem|rror\)/.test(text))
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
