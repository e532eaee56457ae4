/** The command driver passes the contract with scripts for a database of plain files, and faulty scripts do not. */
import { silentLogger } from '@corral/primitives';
import { readIfExists } from '@corral/run';
import { afterAll, expect, it } from '@jest/globals';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkCapabilities } from '../capabilities.js';
import type { Driver } from '../driver.js';
import { commandDriver, type CommandOptions } from '../drivers/command-driver.js';
import { type ContractCase, driverContract } from './driver-contract.js';

const home = mkdtempSync(join(tmpdir(), 'corral-contract-'));
afterAll(() => rmSync(home, { recursive: true }));

const POSITION = 'if [ -f log ]; then echo $(cat timeline) $(wc -l < log); else echo unknown; fi';
const SCRIPTS = {
  promote: 'touch log; echo $CORRAL_FAILOVER_TIMELINE > timeline; echo primary > role',
  demote: 'echo standby > role',
  detach: `rm -f upstream; ${POSITION}`,
  rejoin: 'cp ../$CORRAL_FAILOVER_ACTIVE_ID/log ../$CORRAL_FAILOVER_ACTIVE_ID/timeline .',
  follow: 'echo $CORRAL_FAILOVER_ACTIVE_ID > upstream',
  inspect: `grep -q $CORRAL_FAILOVER_ROLE role && ${POSITION}`,
  setStandbys: 'echo $CORRAL_FAILOVER_STANDBYS > standbys',
};
type Scripts = Partial<typeof SCRIPTS>;

const read = (id: string, name: string): string => readIfExists(join(home, id, name))?.trim() ?? '';

function driverOf(id: string, faults: Scripts = {}): Driver {
  const steps = Object.entries({ ...SCRIPTS, ...faults }).map(([step, script]) => [step, ['/bin/sh', '-c', script]]);
  const options = { ...Object.fromEntries(steps), directory: join(home, id) } as CommandOptions;
  return commandDriver(options, {
    group: 'files',
    id,
    synchronousCount: 1,
    onDiverged: 'discard',
    logger: silentLogger,
  });
}

const casesOf = (faults: Scripts = {}, claims: Partial<Driver> = {}): ContractCase[] =>
  driverContract({
    capabilities: ['replication', 'confirmation'],
    quietMs: 10,
    async createServer(id) {
      mkdirSync(join(home, id));
      return {
        address: `${id}:1`,
        newDriver: () => ({ ...driverOf(id, faults), ...claims }),
        async write(value) {
          if (read(id, 'role') !== 'primary') throw new Error('it is read-only');
          const followers = ['a', 'b'].filter((each) => read(each, 'upstream') === id);
          for (const each of [id, ...followers]) appendFileSync(join(home, each, 'log'), `${value}\n`);
          return followers.includes(read(id, 'standbys')) ? 'confirmed' : 'answered';
        },
        read: async () => read(id, 'log').split('\n').map(Number),
        destroy: async () => rmSync(join(home, id), { recursive: true }),
      };
    },
  });

for (const { name, run } of casesOf()) it(name, () => expect(run()).resolves.toBeUndefined());

it.each<[string, Scripts, Partial<Driver>]>([
  ['emergency stop', { demote: '[ -f role ] || echo standby > role' }, {}],
  ['a detached standby', { detach: POSITION }, {}],
  ['wrong role', { inspect: POSITION }, {}],
  ['rejoins', { rejoin: `[ -f log ] || ${SCRIPTS.rejoin}` }, {}],
  ['is not named', { setStandbys: 'echo b > standbys' }, {}],
  ['answers writes', {}, { commitsRequireStandbys: true }],
])('notices a driver that breaks the case with "%s"', async (part, faults, claims) => {
  const { run } = casesOf(faults, claims).find(({ name }) => name.includes(part))!;
  await expect(run()).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
});

it.each<[Partial<Driver>, string]>([
  [{ capabilities: ['replication'] }, 'state confirmation, or remove setStandbys'],
  [{ capabilities: ['confirmation'] }, 'confirmation requires the capability replication'],
  [{ capabilities: ['replication', 'confirmation', 'restart'] }, 'restart requires the members restart'],
])('refuses a driver with %j', (claims, problem) => {
  expect(() => checkCapabilities({ ...driverOf('a'), ...claims })).toThrow(problem);
});
