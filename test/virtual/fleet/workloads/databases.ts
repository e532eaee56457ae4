/** A database group under steady commits. In each round something happens to it, and then it must become whole again. */
import { DatabaseFaults } from '../faults/database-faults.js';
import { DatabaseAdministrator } from '../operator/database-administrator.js';
import type { Fleet } from './fleet.js';

const ROUND_COUNT = 3;
/** The status may be out of date for this long after a fault, because a lost agent is noticed only with its session. */
const NOTICE_MS = 14_000;
/** A fault that lasts this long outlasts every limit that the judge sets for a gap. */
const LONG_MS = 35_000;

export async function playDatabases(fleet: Fleet): Promise<void> {
  const { serverFaults, servers, world } = fleet;
  const dice = world.dice.fork();
  await servers.start();
  const administrator = new DatabaseAdministrator(servers);
  const faults = new DatabaseFaults(world, administrator, serverFaults);
  await administrator.setUp();
  const drawMs = (): number => dice.pick([dice.between(500, 12_000), LONG_MS]);
  const plannedWork = (): Promise<void> =>
    dice.chance(0.6) ? administrator.switchOver() : administrator.restartAgent();
  const killIfReady = async (): Promise<void> => {
    const isReady = await administrator.isReady();
    world.log(`operator: the status says "${isReady ? '' : 'not '}ready to fail over"`);
    if (isReady) await faults.killTrustedPrimary(LONG_MS);
  };
  const after = (delayMs: number, act: () => Promise<void>): Promise<void> => world.sleep(delayMs).then(act);
  const fault = world.plan.faultIntervalMs === Infinity ? 0 : 1;
  const isAsynchronous = administrator.group.synchronousCount === 0;
  for (let round = 0; round < ROUND_COUNT; round += 1) {
    await dice.weighted<() => Promise<unknown>>([
      [2, plannedWork],
      [2, () => administrator.upgradeAgents()],
      [
        3 * fault,
        () => Promise.all([administrator.upgradeAgents(), after(dice.between(0, 20_000), () => faults.any(drawMs()))]),
      ],
      [
        isAsynchronous ? fault : 6 * fault,
        () => faults.withoutCorral(dice.pick([dice.between(8000, 20_000), LONG_MS])),
      ],
      [isAsynchronous ? 4 * fault : 0, () => after(dice.between(0, 3000), () => faults.silencePrimaryAgent(NOTICE_MS))],
      [5 * fault, () => faults.failWhileOneLags(LONG_MS)],
      [3 * fault, () => faults.any(drawMs())],
      [
        3 * fault,
        () => Promise.all([faults.any(drawMs()), after(dice.between(0, 12_000), () => faults.any(drawMs()))]),
      ],
      [
        fault,
        () => Promise.all([faults.any(drawMs()), after(dice.between(0, 4000), () => administrator.switchOver())]),
      ],
      [3 * fault, () => Promise.all([faults.any(NOTICE_MS + LONG_MS), after(NOTICE_MS, killIfReady)])],
    ])();
    await administrator.requireRecovery();
  }
  await fleet.close(administrator.group);
}
