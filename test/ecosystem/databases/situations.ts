/**
 * Corral beside Patroni and Sentinel in the situations that README.md lists, for `npm run soak`:
 * `node test/dist/ecosystem/databases/situations.js [--outage MINUTES] [--pgbench MINUTES] [--only PATTERN] [--gentle]`. Fails if Corral misses a goal.
 */
import { rmSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { makeHome } from './harness/host.js';
import { findPatroni } from './harness/patroni.js';
import { cleanUpOnSignals, run } from './harness/processes.js';
import { compareWithSentinel } from './harness/redis-situations.js';
import { compareSituations } from './harness/situations.js';

const { values } = parseArgs({
  options: {
    outage: { type: 'string', default: '10' },
    pgbench: { type: 'string', default: '30' },
    only: { type: 'string', default: '' },
    gentle: { type: 'boolean' },
  },
});
if (![values.outage, values.pgbench].every((text) => /^\d+$/.test(text))) {
  console.error('--outage and --pgbench require a whole number of minutes');
  process.exit(2);
}
cleanUpOnSignals();
const tools = makeHome();
process.once('exit', () => rmSync(tools, { recursive: true }));
const program = findPatroni(tools);
const comparisons = await compareSituations(
  {
    program,
    outageMinutes: Number(values.outage),
    loadMinutes: Number(values.pgbench),
    isGentle: values.gentle,
    pattern: new RegExp(values.only),
  },
  console.log,
);
comparisons.push(...(await compareWithSentinel(new RegExp(values.only), console.log)));
if (comparisons.length === 0) {
  console.error(`no situation matches "${values.only}"`);
  process.exit(2);
}
console.log(
  `\n| Figure | Goal | Corral | ${(await run([program, '--version'])).trim()} or Sentinel |\n| --- | ---: | ---: | ---: |`,
);
for (const { bound, corral, peer, title, unit } of comparisons)
  console.log(`| ${title}${unit && `, ${unit}`} | ${bound ?? ''} | ${corral} | ${peer ?? 'failed'} |`);
process.exit(comparisons.every(({ bound = Infinity, corral }) => corral <= bound) ? 0 : 1);
