/**
 * Good and bad releases to real processes, while two platforms restart in turn: `main.js SEED [COUNT]`, with 20 of each kind by default.
 * The verdict rests on what the programs print and answer, and on the exit codes of `--wait`.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { Prng } from '../../../harness/prng.js';
import { type Fault, FAULTS, SOAK_MS } from './faults.js';
import { Fleet, SCOPE } from './fleet.js';

const COMMAND_MS_MAX = 600_000;
const LOG_LINES = 25;

const [seed = NaN, count = 20] = process.argv.slice(2).map(Number);
if (!Number.isInteger(seed) || !Number.isInteger(count) || count < 1) {
  console.error('usage: main.js SEED [COUNT]');
  process.exit(2);
}
const random = new Prng(seed);
const fleet = new Fleet();
const totals = { completed: 0, contained: 0, wrongExitCodes: 0, unexpectedEnds: 0 };
let stable = 'v0';

const seconds = (sinceMs: number): string => `${((performance.now() - sinceMs) / 1000).toFixed(0)} s`;
const runCounts = (): number[] => fleet.processes.map(({ runs }) => runs.length);

/** Makes one release, restarts a platform at some time of its rollout, and returns what went wrong. */
async function release(index: number, fault: Fault): Promise<string[]> {
  const [version, isGood, startedMs, runsBefore] = [`v${index + 1}`, fault === 'none', performance.now(), runCounts()];
  const signal = random.next() < 0.5 ? 'SIGKILL' : 'SIGTERM';
  const restartAfterMs = random.next() * (isGood ? 2 : 0.8) * SOAK_MS;
  const command = fleet.corral('config', 'set', SCOPE, `version=${version}`, `fault=${fault}`, '--wait');
  await command.untilOutput(/^(?:rolling out|released) /m);
  const [{ code, servedAtExit, took }] = await Promise.all([
    command
      .ended(COMMAND_MS_MAX)
      .then(async ({ code }) => ({ code, took: seconds(startedMs), servedAtExit: await fleet.served() })),
    delay(restartAfterMs).then(() => fleet.restartPlatform(index % 2, signal)),
  ]);
  console.log(
    `${version} ${fault}, ${signal} to platform ${index % 2}: exit ${code} after ${took}; ${command.lines.at(-1)}`,
  );

  const problems: string[] = [];
  const serving = servedAtExit.filter((each) => each === version).length;
  const isExitRight = isGood ? code === 0 && serving >= 0.95 * servedAtExit.length : code === 1;
  if (!isExitRight) problems.push(`exit ${code} while ${serving} processes served it:\n${command.output}`);
  totals.wrongExitCodes += Number(!isExitRight);

  if (isGood && code === 0) stable = version;
  await fleet.untilAllServe(stable);
  await fleet.untilAllSubscribe();
  const reached = fleet.processes.filter((each) => !each.isCanary && each.hasRun(version)).map(({ name }) => name);
  if (isGood) totals.completed += Number(stable === version);
  else if (reached.length === 0) totals.contained += 1;
  else problems.push(`it reached ${reached.join(', ')}`);

  const ended = fleet.processes.filter(
    ({ isCanary, runs }, i) => runs.length > runsBefore[i]! && (isGood || !isCanary),
  );
  totals.unexpectedEnds += ended.length;
  return [...problems, ...ended.map(({ name }) => `${name} ended`)];
}

function printLogs(): void {
  const canaries = fleet.processes.filter(({ isCanary }) => isCanary).flatMap(({ runs }) => runs.slice(-2));
  for (const { output } of [...canaries, ...fleet.platforms]) {
    console.log(`---\n${output.trimEnd().split('\n').slice(-LOG_LINES).join('\n')}`);
  }
}

const bad = Array.from({ length: count }, (_, i): Fault => FAULTS[i % FAULTS.length]!);
const order = [...bad, ...bad.map((): Fault => 'none')]
  .map((fault) => ({ fault, place: random.next() }))
  .sort((a, b) => a.place - b.place);
const startedMs = performance.now();
try {
  await fleet.start(stable);
  await fleet.untilAllSubscribe();
  console.log(`${fleet.processes.length} processes serve ${stable} after ${seconds(startedMs)}`);
  for (const [index, { fault }] of order.entries()) {
    const problems = await release(index, fault);
    for (const problem of problems) console.log(`  WRONG: ${problem}`);
    if (problems.length > 0) printLogs();
  }
} catch (error) {
  console.error(error);
  printLogs();
} finally {
  await fleet.stop();
}
const { completed, contained, unexpectedEnds, wrongExitCodes } = totals;
console.log(
  `${completed} of ${count} good releases completed, ${contained} of ${count} bad ones stayed with the canaries, ` +
    `${wrongExitCodes} wrong exit codes, ${unexpectedEnds} unexpected ends of processes; ${seconds(startedMs)}`,
);
process.exitCode = completed === count && contained === count && wrongExitCodes + unexpectedEnds === 0 ? 0 : 1;
