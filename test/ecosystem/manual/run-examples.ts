/** Runs the examples of a page as a reader would: in order, in one shell, in an empty project. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { TestProcess } from '../../harness/test-process.js';
import { PYTHON } from '../programs/foreign/support/tools.js';
import { repositoryRoot } from '../../harness/repository.js';
import { OWN_NETWORK } from './quick-start/quick-start-script.js';
import type { Example } from './examples.js';

/** Ends a page that hangs. */
export const PAGE_MS_MAX = 280_000;
const WAIT_S_MAX = 90;

const PRELUDE = `set -e
trap 'code=$?; [ $code = 0 ] || { echo "the block at line $line failed with status $code:"; cat $line.log; } >&3' EXIT
trap 'exit 124' TERM
exec 3>&1
ip link set lo up
begin() { line=$1; deadline=$((SECONDS + ${WAIT_S_MAX})); : > $line.log; }
printed() { while read -r pattern; do grep -qE -- "$pattern" $line.log || return 1; done < $line.expected; }
pause() { [ $SECONDS -lt $deadline ] || exit 124; sleep $1; }
running() { kill -0 $1 2> /dev/null; }
declare -A programs`;

const serverStart = (variables: string): string => `begin 0
${variables} corral serve > 0.log 2>&1 &
until grep -q 'platform at http' 0.log && curl -fs 127.0.0.1:8181/health/ready > /dev/null; do pause 0.2; done`;

/** A program may fail after it has printed what was expected. */
const CHECK_PROGRAMS = 'for line in "${!programs[@]}"; do running ${programs[$line]} || wait ${programs[$line]}; done';

interface RunOptions {
  readonly startsServer: boolean;
  /** Assignments of variables that only the server gets. */
  readonly serverVariables?: string;
  readonly timeoutMs?: number;
  /** The command that gives the page its own network and processes. */
  readonly isolation?: readonly string[];
}

/** Resolves with a description of the first failure, or with `undefined`. Every process ends with the shell. */
export async function runExamples(
  examples: readonly Example[],
  { startsServer, serverVariables = '', timeoutMs = PAGE_MS_MAX, isolation = OWN_NETWORK }: RunOptions,
): Promise<string | undefined> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-manual-'));
  try {
    symlinkSync(join(repositoryRoot(), 'node_modules'), join(directory, 'node_modules'));
    mkdirSync(join(directory, 'bin'));
    symlinkSync(join(repositoryRoot(), 'apps/cli/bin/corral.js'), join(directory, 'bin/corral'));
    const steps = examples.map((example) => prepare(example, directory));
    const script = [PRELUDE, startsServer ? serverStart(serverVariables) : '', ...steps, CHECK_PROGRAMS].join('\n');
    writeFileSync(join(directory, 'page.sh'), script);
    return await runScript(directory, timeoutMs, isolation);
  } finally {
    rmSync(directory, { recursive: true, maxRetries: 5 });
  }
}

/** Writes the files of an example, and returns the shell commands that run it. */
function prepare({ code, expected, file, language, line, retries }: Example, directory: string): string {
  if (file !== undefined) {
    writeFileSync(join(directory, file), code);
    return '';
  }
  writeFileSync(join(directory, `${line}.expected`), expected.map((text) => `${patternOf(text)}\n`).join(''));
  if (language === 'sh') {
    const run = `{\n${code}} > ${line}.log 2>&1`;
    return `begin ${line}\n${retries ? `until ${run} && printed; do pause 1; done` : `${run}\nprinted`}`;
  }
  const [interpreter, program] = language === 'ts' ? ['node', `${line}.mjs`] : [PYTHON, `${line}.py`];
  writeFileSync(join(directory, program), language === 'ts' ? javaScriptOf(code) : code);
  const run = `begin ${line}\n${interpreter} ${program} > ${line}.log 2>&1`;
  if (expected.length === 0) return run;
  return `${run} &\nprograms[${line}]=$!\nwhile running $! && ! printed; do pause 0.2; done\nprinted`;
}

const patternOf = (expected: string): string =>
  expected
    .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
    .replace(/ ?… ?/g, '.*')
    .replace(/ +/g, ' +');

function javaScriptOf(code: string): string {
  const compilerOptions = {
    module: ts.ModuleKind.ES2022,
    target: ts.ScriptTarget.ES2022,
    useDefineForClassFields: true,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
  };
  return ts.transpileModule(code, { compilerOptions }).outputText;
}

async function runScript(
  directory: string,
  timeoutMs: number,
  isolation: readonly string[],
): Promise<string | undefined> {
  const [unshare = '', ...options] = isolation;
  const PATH = [join(directory, 'bin'), dirname(process.execPath), process.env['PATH']].join(':');
  const limit = ['timeout', '--kill-after=5', String(timeoutMs / 1000)];
  const shell = new TestProcess(unshare, [...options, ...limit, 'bash', 'page.sh'], {
    cwd: directory,
    env: { PATH, HOME: directory, NO_COLOR: '1' },
  });
  return (await shell.ended()).code === 0 ? undefined : shell.output;
}
