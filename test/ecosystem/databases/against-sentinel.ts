/**
 * The same random faults for Corral and for Sentinel: `node test/dist/ecosystem/databases/against-sentinel.js log|snapshots SEED COUNT
 * [--fault PATTERN]`. Fails if Corral loses or refuses more writes than Sentinel, or needs an operator where Sentinel loses nothing.
 */
import { parseArgs } from 'node:util';
import { Prng } from '../../harness/prng.js';
import { Cluster } from './harness/cluster.js';
import { redis, redisWith } from './harness/databases.js';
import { cleanUpOnSignals } from './harness/processes.js';
import { drawSchedule } from './harness/random-faults.js';
import { injectIntoRedis, REDIS_FAULT_NAMES, type RedisOutcome, shortfallsOf } from './harness/redis-faults.js';
import { PERSISTENCE, startUnderCorral, startUnderSentinel } from './harness/redis-groups.js';

/** The lag lies on both sides of the 10 s after which Corral calls a replica stale. */
const LAG_MS_MAX = 16_000;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { fault: { type: 'string', default: '' } },
});
const [persistence = '', ...numbers] = positionals;
const names = REDIS_FAULT_NAMES.filter((name) => new RegExp(values.fault).test(name));
const [seed = 1, count = names.length] = numbers.map(Number);
if (!Object.hasOwn(PERSISTENCE, persistence) || names.length === 0) {
  console.error('the first argument must be log or snapshots, and --fault must match a fault');
  process.exit(2);
}
if (redis.whyMissing() !== undefined) {
  console.error(`skipped: ${redis.whyMissing()}`);
  process.exit(process.env['CORRAL_REQUIRE_ALL'] === '1' ? 1 : 0);
}
cleanUpOnSignals();

const inWords = ({ answered, lost, neededOperator, refused }: RedisOutcome): string =>
  `lost ${lost} of ${answered}${refused > 0 ? `, refused ${refused}` : ''}${neededOperator ? ', needed an operator' : ''}`;

const database = redisWith(PERSISTENCE[persistence as keyof typeof PERSISTENCE]);
const groups = [await startUnderCorral(database), await startUnderSentinel(database)] as const;
const prng = new Prng(seed);
let failures = 0;
console.log(
  `Redis with ${persistence}, seed ${seed}\n\n| Fault | Corral | Sentinel | Verdict |\n| --- | --- | --- | --- |`,
);
try {
  for (const [round, name] of drawSchedule(names, seed, count).entries()) {
    const draw = { lagMs: prng.below(LAG_MS_MAX), ledger: `ledger-${round}` };
    const [corral, sentinel] = await Promise.all([
      injectIntoRedis(groups[0], name, draw),
      injectIntoRedis(groups[1], name, draw),
    ]);
    const shortfalls = shortfallsOf(corral, sentinel);
    failures += Number(shortfalls.length > 0);
    const title = name.endsWith(' lag') ? `${name} by ${Math.round(draw.lagMs / 1000)} s` : name;
    console.log(`| ${title} | ${inWords(corral)} | ${inWords(sentinel)} | ${shortfalls.join('; ') || 'ok'} |`);
  }
} catch (error) {
  failures += 1;
  console.error(error);
} finally {
  const [{ deployment }] = groups;
  if (failures > 0 && deployment instanceof Cluster) {
    deployment.keepsFiles = true;
    console.log(`Corral's logs are in ${deployment.home}`);
  }
  for (const group of groups) await group.deployment.stop();
}
process.exit(failures === 0 ? 0 : 1);
