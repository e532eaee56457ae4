/**
 * Planned work on one service under steady load. Most runs have no fault during that work, so nothing excuses a failed call. At the end,
 * Corral is down while the service is left alone, and the calls must go on.
 */
import { cutOff, sicken } from '../faults/process-faults.js';
import { OUTAGES, PLATFORM_FAULTS } from '../faults/server-faults.js';
import { drawDurationMs, type Fault } from '../faults/storm.js';
import { checkFailedCall } from '../judges/calls.js';
import { VIEWS } from '../judges/views.js';
import { DatabaseAdministrator } from '../operator/database-administrator.js';
import { Deployer } from '../operator/deployer.js';
import { Evacuator } from '../operator/evacuator.js';
import { Publisher } from '../operator/publisher.js';
import type { Dice } from '../world/dice.js';
import type { LiveProcess } from '../world/scheduler.js';
import type { Fleet } from './fleet.js';

const JOB_COUNT = 3;
/** Whatever its start and its check, an instance of the first deployment serves after this time. */
const START_MS = 26_000;
/** An outage is shorter than a session, or longer than every time to live. */
const OUTAGE_MS = [6000, 35_000, 35_000];
/** Whatever has expired in an outage has ended within this time after it. */
const AFTERMATH_MS = 25_000;

export async function playDeployments(fleet: Fleet): Promise<void> {
  const { scheduler, serverFaults, servers, world } = fleet;
  const { machines, plan, truth } = world;
  const dice = world.dice.fork();
  await servers.start();
  const subscribes = plan.replicas.some((each) => each.subscribes);
  const publisher = new Publisher(servers, 'the pipeline', servers.newRemoteApi(dice));
  for (const scope of subscribes ? truth.scopes : []) await publisher.publish(scope);
  fleet.deploy();
  // Most other views count as callers that cannot confirm a drain, and would hide the drains that end early.
  fleet.watch('web', dice.chance(0.75) ? dice.pick(['library', 'HTTP', 'SSE'] as const) : dice.pick(VIEWS));
  const administrator = plan.database && new DatabaseAdministrator(servers);
  await Promise.all([administrator?.setUp(), world.sleep(START_MS)]);
  world.events.on('call failed', (call) => world.judge(() => checkFailedCall(truth, plan, call)));
  await fleet.startCallers();

  const deployer = new Deployer(servers, scheduler);
  const evacuator = new Evacuator(servers, scheduler, administrator);
  const evacuateTwo = async (): Promise<unknown> => {
    // Machines with instances come first, because only two of those can take the last instance away between them.
    const inUse = scheduler.live.map(({ process }) => process.machine);
    const [first, second] = [...new Set([...(dice.chance(0.5) ? inUse : inUse.reverse()), ...machines])];
    const later = world.sleep(dice.pick([0, 0, 7000])).then(() => evacuator.maintain(second!));
    return Promise.all([evacuator.maintain(first!), later]);
  };
  const stopBesideEvacuation = async (): Promise<unknown> => {
    const one = dice.pick(scheduler.live) as LiveProcess | undefined;
    const other = scheduler.live.find(({ process }) => process.machine !== one?.process.machine);
    if (one === undefined || other === undefined) return undefined;
    const evacuation = world.sleep(dice.pick([0, 1000])).then(() => evacuator.maintain(other.process.machine));
    return Promise.all([evacuator.restartIfAllowed(one), evacuation]);
  };
  for (let count = 0; count < JOB_COUNT; count += 1) {
    const job = dice.weighted<Fault>([
      [5, () => deployer.rollingUpdate(false)],
      // A program that calls the library itself decides when it registers, so Corral cannot keep calls from it.
      [['library', 'remote'].includes(plan.replicas[0]!.transport) ? 0 : 1, () => deployer.rollingUpdate(true)],
      [1, () => deployer.scaleOut()],
      [1, () => deployer.scaleIn()],
      [2, () => deployer.restartOne()],
      [2, () => deployer.workOnOne()],
      [5, () => evacuator.maintain(dice.pick(scheduler.live)?.process.machine ?? machines[0]!)],
      [administrator ? 10 : plan.members === 'apart' ? 2 : 3, evacuateTwo],
      [1, stopBesideEvacuation],
      [
        subscribes && deployer.spare.length === scheduler.replicas.length ? 5 : 0,
        () => publisher.publishAndWait('web'),
      ],
    ]);
    const hasFault = plan.faultIntervalMs < Infinity && dice.chance(0.6);
    await Promise.all([job(), hasFault && world.sleep(dice.between(0, 8000)).then(drawFault(fleet, dice))]);
    await administrator?.requireRecovery();
    await world.until(() => scheduler.replicas.every((replica) => scheduler.isReady(replica)), 60_000);
    await world.sleep(dice.between(3000, 12_000));
  }
  await world.sleep(machines.some(({ downtimes }) => downtimes.length > 0) ? 30_000 : 8000);
  await fleet.close(administrator?.group);
  // The workload `databases` has the outages under a database, with the rules for them.
  if (administrator !== undefined) return;
  await serverFaults.stopAll(dice.pick(OUTAGES), dice.pick(OUTAGE_MS));
  await world.sleep(AFTERMATH_MS);
}

function drawFault({ scheduler, serverFaults, world }: Fleet, dice: Dice): Fault {
  const durationMs = Math.ceil(drawDurationMs(dice) / 2);
  const victim = (): LiveProcess | undefined => dice.pick(scheduler.live);
  const toOne = (fault: (live: LiveProcess) => ReturnType<Fault>) => () => {
    const live = victim();
    return live && fault(live);
  };
  // The faults of the ensemble start all members, also one whose machine is switched off.
  const ofEnsemble = world.plan.members === 'apart' && world.plan.database === undefined ? 1 : 0;
  return dice.weighted<Fault>([
    [2, toOne((live) => live.kill(durationMs))],
    [2, toOne((live) => sicken(world, live, durationMs))],
    [1, toOne((live) => cutOff(world, live, 'ensemble', durationMs))],
    [3, () => serverFaults.failPlatform(dice.between(0, 1), dice.pick(PLATFORM_FAULTS), durationMs)],
    [ofEnsemble, () => serverFaults.changeLeader()],
    [ofEnsemble, () => serverFaults.stopMembers(durationMs)],
  ]);
}
