/**
 * The same faults for Corral and for Patroni: `node test/dist/ecosystem/databases/against-patroni.js 15|18 SEED COUNT`. Fails if Corral's group
 * comes to harm. The two run at the same time, because most of a fault is waiting.
 */
import { rmSync } from 'node:fs';
import { readCommandLine } from './harness/command-line.js';
import { production15, production18 } from './harness/databases.js';
import { makeHome } from './harness/host.js';
import { findPatroni, Patroni } from './harness/patroni.js';
import { run } from './harness/processes.js';
import { isHarmless, RUN_OPTIONS, runFaults, startForFaults, summaryOf } from './harness/random-faults.js';

// An audit after each fault tells which one broke the backup.
const { database, plan } = readCommandLine([production15, production18], 1);
const tools = makeHome();
process.once('exit', () => rmSync(tools, { recursive: true }));
const program = findPatroni(tools);
const version = (await run([program, '--version'])).trim();

const [corral, patroni] = await Promise.all([
  runFaults(
    () => startForFaults({ database }),
    plan,
    (line) => console.log(`Corral   ${line}`),
  ),
  runFaults(
    // Patroni gets twice the time, because its sessions are longer and it restarts a new standby to copy a logical slot.
    () =>
      Patroni.start({
        ...RUN_OPTIONS,
        waitMsMax: 2 * RUN_OPTIONS.waitMsMax,
        database,
        program,
        synchronousMode: 'quorum',
      }),
    { ...plan, keepsEvidence: false },
    (line) => console.log(`Patroni  ${line}`),
  ),
]);

const verdict = (problems: readonly string[]): string =>
  problems.map((problem) => problem.replace(/; last seen.*|\n.*/s, '')).join('; ') || 'survived';
console.log(`\nCorral\n${summaryOf(corral)}\n\n${version}\n${summaryOf(patroni)}\n`);
console.log(`| Fault | Corral | ${version} |\n| --- | --- | --- |`);
for (const [at, name] of plan.schedule.entries())
  console.log(`| ${name} | ${verdict(corral.problems[at]!)} | ${verdict(patroni.problems[at]!)} |`);
process.exit(isHarmless(corral) ? 0 : 1);
