/** Runs one published test class in a Java virtual machine of its own. */
import { createWriteStream, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestProcess } from '../../harness/test-process.js';

/** A class that hangs is ended after this time, and its unfinished test has failed. */
const CLASS_MS_MAX = 900_000;

/** Where things are; `run.sh` makes these directories. */
export interface Workplace {
  readonly directory: string;
  /** The published jars. Our compiled classes are searched before them. */
  readonly classPath: string;
  /** How many classes run at once. */
  readonly jobs: number;
}

/** How a test ended, and for a failure its first line. */
export interface TestResult {
  readonly status: 'passed' | 'failed' | 'skipped';
  readonly remark: string;
}

const OPENED = ['lang', 'math', 'util', 'util.concurrent', 'net', 'text'];

function javaArguments(
  className: string,
  methods: readonly string[],
  logs: string,
  place: Workplace,
  slot: number,
): string[] {
  const temporary = join(place.directory, 'tmp');
  return [
    '-Xmx768m',
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    ...OPENED.map((name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`),
    `-Djava.io.tmpdir=${temporary}`,
    `-Dcorral.logs=${logs}`,
    `-Dcorral.servers=${join(import.meta.dirname, 'servers.js')}`,
    '-Djunit.jupiter.execution.timeout.testable.method.default=240 s',
    // ZooKeeper's own tests: each slot has its own range of ports.
    `-Dbuild.test.dir=${temporary}`,
    `-Dtest.junit.threads=${place.jobs}`,
    `-Dzookeeper.junit.threadid=${slot}`,
    '-Dzookeeper.DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
    ...(className.startsWith('org.apache.zookeeper') ? ['-Dzookeeper.serverCnxnFactory=corral.CorralCnxnFactory'] : []),
    '-cp',
    `${join(place.directory, 'classes')}:${place.classPath}`,
    'corral.TestRunner',
    join(logs, 'results.tsv'),
    className,
    ...methods,
  ];
}

/** Runs the class, or some of its methods. Its output and that of its servers goes to `logs`. */
export async function runTestClass(
  className: string,
  methods: readonly string[],
  logs: string,
  place: Workplace,
  slot: number,
): Promise<Map<string, TestResult>> {
  mkdirSync(logs, { recursive: true });
  const output = createWriteStream(join(logs, 'output.txt'));
  const java = new TestProcess('java', javaArguments(className, methods, logs, place, slot), {
    cwd: join(place.directory, 'tmp'),
    onOutput: (text) => output.write(text),
  });
  const { code: exitCode } = await java.ended(CLASS_MS_MAX);
  output.end();
  const results = readResults(join(logs, 'results.tsv'));
  const hasFailed = [...results.values()].some(({ status }) => status === 'failed');
  if (exitCode !== 0 && !hasFailed) results.set('(class)', { status: 'failed', remark: `exit code ${exitCode}` });
  return results;
}

/** Each test has a line when it starts and one when it ends. */
function readResults(file: string): Map<string, TestResult> {
  const results = new Map<string, TestResult>();
  if (!existsSync(file)) return results;
  for (const line of readFileSync(file, 'utf8').trimEnd().split('\n')) {
    const [status, test = '', remark = ''] = line.split('\t');
    const hasEnded = status === 'passed' || status === 'failed' || status === 'skipped';
    results.set(test, hasEnded ? { status, remark } : { status: 'failed', remark: 'did not end' });
  }
  return results;
}
