/** `npm run simulate -- --seed N [--count M] [--trace] [--members]`: runs seeds and prints those that violate a guarantee. */

import { parseArgs } from 'node:util';
import { runMembers } from './members/run-members.js';
import { runReplicas } from './replicas/run-replicas.js';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '1' },
    trace: { type: 'boolean', default: false },
    members: { type: 'boolean', default: false },
    transfers: { type: 'boolean', default: false },
  },
});
const run = values.members ? runMembers : runReplicas;
const first = Number(values.seed);
const count = Number(values.count);
let failed = 0;
let delivered = 0;
let acknowledged = 0;
let epochs = 0;
let reconfigs = 0;
for (let seed = first; seed < first + count; seed += 1) {
  const outcome = run(seed, { trace: values.trace, transfersOnly: values.transfers });
  for (const line of outcome.trace) console.log(line);
  delivered += outcome.delivered;
  acknowledged += outcome.acknowledged;
  epochs += outcome.epochs;
  reconfigs += 'reconfigs' in outcome ? outcome.reconfigs : 0;
  if (outcome.failure === undefined) continue;
  failed += 1;
  console.log(`seed ${String(seed)} failed: ${values.trace ? (outcome.failure.stack ?? '') : outcome.failure.message}`);
  const level = values.members ? ' --members' : '';
  console.log(`  repeat with a trace: npm run simulate --${level} --seed ${String(seed)} --trace`);
}
console.log(
  `${String(count)} seeds, ${String(failed)} failed; ${String(delivered)} transactions delivered, ${String(acknowledged)} of them acknowledged, ${String(epochs)} leaders established, ${String(reconfigs)} reconfigs`,
);
process.exitCode = failed === 0 ? 0 : 1;
