/** Runs kazoo's tests, as installed, under pytest with our plugin, against servers that the tests may stop and start. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { TestProcess } from '../../../../harness/index.js';
import type { ControlledServer } from '../support/controlled-server.js';
import { FOREIGN_DIRECTORY, PYTHON, buildDirectory } from '../support/tools.js';

/** The outcome of one test. A skipped test counts as not passed. */
export interface KazooOutcome {
  readonly passed: boolean;
  readonly detail: string;
}

/** Outcomes by the name of the test, `file::class::test`. */
export type KazooOutcomes = ReadonlyMap<string, KazooOutcome>;

const PACKAGE = 'kazoo.tests';
/** Where the plugin finds the socket on which it asks for the server's start and stop. */
const CONTROL_DESCRIPTOR = 3;
/** pytest's exit codes for "all passed" and "some failed"; any other means that it did not do its work. */
const FINISHED_CODES = [0, 1];
/** After this time pytest is killed, and the tests that have not run count as not passed. */
const RUN_TIMEOUT_MS = 400_000;

/** `start` and `stop` must be idempotent. */
export type KazooServer = Pick<ControlledServer, 'clientPort' | 'start' | 'stop'>;

/** Which tests are run, and how their clients connect. */
export interface KazooRun {
  readonly excluded?: readonly string[];
  /** The modules to run, such as `test_lock`. By default all run. */
  readonly modules?: readonly string[] | undefined;
  /** The only tests to run. By default all run, except the excluded ones. */
  readonly selected?: readonly string[];
  /** The certificate of the server's CA. If it is set, the clients connect by TLS. */
  readonly caFile?: string | undefined;
}

/** Runs kazoo's tests against a standalone server or the members of an ensemble. */
export async function runKazooTests(
  servers: readonly KazooServer[],
  { excluded = [], modules, selected = [], caFile }: KazooRun,
): Promise<KazooOutcomes> {
  const directory = buildDirectory('kazoo');
  const resultsFile = join(directory, 'results.jsonl');
  const packages = modules === undefined ? [PACKAGE] : modules.map((name) => `${PACKAGE}.${name}`);
  const isRun = (test: string): boolean => modules === undefined || modules.some((name) => test.startsWith(`${name}.`));
  const pytest = new TestProcess(
    PYTHON,
    ['-m', 'pytest', '-p', 'managed_server', '-p', 'no:cacheprovider', '-q', '--tb=short', '--pyargs', ...packages],
    {
      cwd: directory,
      environment: {
        PYTHONPATH: join(FOREIGN_DIRECTORY, 'kazoo'),
        PYTHONDONTWRITEBYTECODE: '1',
        KAZOO_SERVER_PORTS: JSON.stringify(servers.map(({ clientPort }) => clientPort)),
        KAZOO_RESULTS: resultsFile,
        KAZOO_EXCLUDED: JSON.stringify(excluded.filter(isRun)),
        KAZOO_SELECTED: JSON.stringify(selected),
        ...(caFile === undefined ? {} : { KAZOO_CA: caFile }),
      },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    },
  );
  serveControl(pytest.child.stdio[CONTROL_DESCRIPTOR] as Duplex, servers);
  const { code, signal } = await pytest.ended(RUN_TIMEOUT_MS);
  // A test may have left servers stopped when it failed.
  await Promise.all(servers.map((server) => server.start()));
  const finished = signal === 'SIGKILL' || (code !== null && FINISHED_CODES.includes(code));
  if (!finished || !existsSync(resultsFile)) {
    throw new Error(`pytest ended with ${code}:\n${pytest.output.slice(-4_000)}`);
  }
  return readOutcomes(resultsFile);
}

/** Answers "start PORT" and "stop PORT" with "done" once the server has started or stopped, or with the error. */
function serveControl(control: Duplex, servers: readonly KazooServer[]): void {
  control.on('error', () => undefined);
  createInterface(control).on('line', (request) => {
    const [action, port] = request.split(' ');
    const server = servers.find(({ clientPort }) => clientPort === Number(port))!;
    (action === 'start' ? server.start() : server.stop()).then(
      () => control.write('done\n'),
      (error: unknown) => control.write(`${String(error).replaceAll('\n', ' ')}\n`),
    );
  });
}

/** A test whose call and tear-down both report counts as passed only when neither failed. */
function readOutcomes(file: string): KazooOutcomes {
  const outcomes = new Map<string, KazooOutcome>();
  for (const line of readFileSync(file, 'utf8').trim().split('\n')) {
    const report = JSON.parse(line) as { test: string; outcome: string; detail: string };
    const earlier = outcomes.get(report.test);
    if (earlier?.passed === false) continue;
    outcomes.set(report.test, { passed: report.outcome === 'passed', detail: report.detail });
  }
  return outcomes;
}
