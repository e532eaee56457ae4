/** Random faults on a real database, for `npm run soak`: `node test/dist/ecosystem/databases/soak.js postgres-15|postgres-18|redis SEED COUNT`. */
import { readCommandLine } from './harness/command-line.js';
import { production15, production18, redis, titleOf } from './harness/databases.js';
import { isHarmless, runFaults, startForFaults, summaryOf } from './harness/random-faults.js';

const { database, plan } = readCommandLine([production15, production18, redis], 25);
const run = await runFaults(() => startForFaults({ database }), plan, console.log);
console.log(`\n${titleOf(database)}, seed ${plan.seed}, ${Math.round(process.uptime())} s\n${summaryOf(run)}`);
process.exit(isHarmless(run) ? 0 : 1);
