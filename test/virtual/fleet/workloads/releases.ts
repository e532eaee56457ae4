/** A storm of releases and faults, a calm in which all must settle, and then one release that must go as its author expects. */
import { NAMESPACE } from '../corral/servers.js';
import { cutOff, sicken, stepClock } from '../faults/process-faults.js';
import { PLATFORM_FAULTS } from '../faults/server-faults.js';
import { drawDurationMs, type Fault, storm } from '../faults/storm.js';
import { incomplete, unsettled, untrue } from '../judges/releases/convergence.js';
import { areServersRecovering } from '../judges/releases/presence.js';
import { VIEWS } from '../judges/views.js';
import { drainInstance } from '../operator/drains.js';
import { Publisher, QUESTIONS } from '../operator/publisher.js';
import type { Dice } from '../world/dice.js';
import { ADMIN, CANARY, OUTSIDE_GATE, type Plan, type Replica } from '../world/plan.js';
import { isMute, isRaw } from '../world/process.js';
import { type Content, DEFAULTS, holds } from '../world/release.js';
import type { LiveProcess } from '../world/scheduler.js';
import { Violation } from '../world/violation.js';
import type { World } from '../world/world.js';
import type { Fleet } from './fleet.js';

const STORM_MS = 55_000;
/** Without stages, a release is over at once. */
const SHORT_STORM_MS = 20_000;
/** Longer than a rollout whose stages all wait for their timeouts, followed by a time to live. */
const SETTLE_MS_MAX = 240_000;
const POLL_MS = 2000;
const BURST_SIZE = 16;

export async function playReleases(fleet: Fleet): Promise<void> {
  const { servers, world } = fleet;
  const { plan, truth } = world;
  const dice = world.dice.fork();
  await servers.start();
  const ada = new Publisher(servers, 'publisher 1', servers.newRemoteApi(dice));
  const direct = () => servers.directApi(world.newHost(dice));
  const bob = new Publisher(servers, 'publisher 2', dice.chance(0.5) ? servers.newRemoteApi(dice) : direct());
  const reader = new Publisher(servers, 'the reader', servers.newRemoteApi(dice));
  if (plan.stages.length > 0) {
    const strategies = { canary: { stages: plan.stages as never } };
    const policy = { namespace: NAMESPACE, strategies, requiredStrategy: 'canary', requireApproval: false };
    await servers.newRemoteApi(dice, ADMIN).config.setPolicy(policy);
  }
  for (const scope of truth.scopes) await ada.publish(scope);
  fleet.deploy();
  if (plan.callers.length > 0) {
    // A proxy subscribes to its traffic policies, and would appear in the reports about the namespace.
    fleet.watch('web', dice.pick(VIEWS.filter((view) => view !== 'xDS')));
    await fleet.startCallers();
  }

  world.spawn(reader.keepAsking());
  const endMs = world.nowMs + (plan.stages.length > 0 ? STORM_MS : SHORT_STORM_MS);
  const canVanish = dice.chance(0.1);
  await Promise.all([
    storm(world, dice, endMs, () => drawFault(fleet, dice, canVanish)),
    ada.keepPublishing(endMs),
    bob.keepPublishing(endMs),
    dice.chance(0.5) && autoscale(fleet, endMs),
  ]);
  world.log('the faults have stopped');
  await settle(fleet, ada);

  if (plan.replicas.some(({ transport }) => transport === 'stream') && dice.chance(0.5)) {
    for (const platform of [0, 1]) await forceBesideFrozen(fleet, dice, platform);
  }
  const hasProfiles = plan.replicas.some(({ hasProfile }) => hasProfile);
  const isStaged = plan.stages.length > 0;
  await dice.weighted([
    [isStaged ? 3 : 1, () => releaseGood(fleet, ada, dice)],
    [plan.replicas.some(isRaw) || !canComplete(plan, 'web') ? 0 : 2, () => repairIncident(fleet, ada)],
    [
      isStaged && canComplete(plan, 'web') ? 2 : 0,
      () => releaseBad(fleet, ada, { flaw: { kind: 'crashes', afterMs: dice.between(100, 6000), isRare: true } }),
    ],
    [isStaged && plan.callers.length > 0 ? 5 : 0, () => releaseBesideDrained(fleet, ada, dice)],
    [isStaged && hasProfiles ? 4 : 0, () => releaseBad(fleet, ada, { flaw: ada.drawFlaw('web'), isForProfile: true })],
    [hasProfiles ? 0 : isStaged ? 1 : 6, () => releaseInPipeline(fleet, ada, reader, dice)],
    [isStaged && canComplete(plan, 'web') ? 1 : 0, () => releaseDefaultsBesideBad(fleet, ada)],
    [plan.skewMsMax > 0 && !plan.replicas.some(isRaw) ? 2 : 0, () => restartOnRejected(fleet, ada)],
  ])();
  if (isStaged && canComplete(plan, 'web') && isAnonymous(plan.replicas[0]!)) await restartInSoak(fleet, ada);
  await fleet.close();
}

function drawFault({ scheduler, serverFaults, world }: Fleet, dice: Dice, canVanish: boolean): Fault {
  const { truth } = world;
  // Canaries matter most, so they are preferred.
  const canaries = scheduler.live.filter(({ process }) =>
    [DEFAULTS, process.application].some((scope) => {
      const run = process.runs.at(-1);
      return run !== undefined && !holds(run.config, truth.stableOf(scope), process);
    }),
  );
  const victim = dice.pick(canaries.length > 0 && dice.chance(0.6) ? canaries : scheduler.live) as
    LiveProcess | undefined;
  const peers = scheduler.live.filter(({ process }) => process.application === victim?.process.application);
  const durationMs = drawDurationMs(dice);
  const platform = dice.between(0, 1);
  return dice.weighted<Fault>([
    [4, () => victim?.kill(durationMs)],
    [canVanish && victim !== undefined && !isMute(victim.process) ? 6 : 0, () => victim?.kill(durationMs, 'vanished')],
    [3, () => victim?.stop(durationMs)],
    [1, () => peers.forEach((each) => each.kill(durationMs))],
    [1, () => peers.forEach((each) => each.stop(durationMs))],
    [3, () => victim && cutOff(world, victim, 'everything', durationMs)],
    [2, () => victim && sicken(world, victim, durationMs)],
    [2, () => serverFaults.failPlatform(platform, 'crashes', durationMs)],
    [5, () => serverFaults.failPlatform(platform, dice.pick(PLATFORM_FAULTS), durationMs)],
    [world.plan.stages[0]?.gate === OUTSIDE_GATE ? 12 : 0, () => stopGate(world, durationMs + 20_000)],
    [1, () => serverFaults.changeLeader()],
    [1, () => serverFaults.stopMembers(durationMs)],
    [1, () => serverFaults.isolateFollower(platform, durationMs)],
    [1, () => serverFaults.stepClocks()],
    [1, () => victim && stepClock(world, victim, dice)],
  ]);
}

async function stopGate(world: World, durationMs: number): Promise<void> {
  const outage = world.fromNow();
  world.truth.gateOutages.push(outage);
  world.log(`fault: the outside gate cannot be reached for ${durationMs} ms`);
  await world.sleep(durationMs);
  outage.toMs = world.nowMs;
}

/** Load rises during a stage that selects a small share, and falls again. */
async function autoscale({ scheduler, world }: Fleet, untilMs: number): Promise<void> {
  const { plan, truth } = world;
  const select = plan.stages[0]?.select;
  if (select === undefined || select.labels !== undefined || select.percent! > 5) return;
  if (!(await world.until(() => truth.stateOf('web').rollout?.stage === 0, untilMs - world.nowMs))) return;
  await world.sleep(2000);
  world.log(`the autoscaler adds ${BURST_SIZE} replicas`);
  const traits = { transport: 'library', ttlMs: 10_000, labels: {}, registers: false } as const;
  const added = Array.from({ length: BURST_SIZE }, () => scheduler.addLike(plan.replicas[0]!, traits));
  await world.sleep(6000);
  await Promise.all(added.map((replica) => scheduler.remove(replica)));
}

/** A strategy that asks for a label cannot complete in an application without it. */
function canComplete({ replicas, stages }: Plan, scope: string): boolean {
  const isLabelled = replicas.some(({ application, labels }) => application === scope && labels === CANARY);
  return scope === DEFAULTS || stages[0]?.select.labels === undefined || isLabelled;
}

/** Good releases complete, also beside what happens in any deployment: graceful replacements, and servers that restart in turn. */
async function releaseGood(fleet: Fleet, publisher: Publisher, dice: Dice): Promise<void> {
  const { scheduler, serverFaults, world } = fleet;
  world.log('all is settled, so good releases must complete');
  const possible = world.truth.scopes.filter((scope) => canComplete(world.plan, scope));
  const scopes = dice.chance(0.3) ? possible : [dice.pick(possible)];
  if (possible.includes('web') && !world.plan.replicas.some(({ hasProfile }) => hasProfile) && dice.chance(0.3)) {
    return requireCompletion(fleet, [await publisher.publishAndWait('web')]);
  }
  const contents = await Promise.all(scopes.map((scope) => publisher.publish(scope)));
  await world.sleep(dice.between(0, 10_000));
  // A stage that followed the wall clock would time out now. In the storm, no judge could tell that from a justified rollback.
  serverFaults.stepClocks();
  const routine = dice.pick(['nothing', 'process', 'process', 'platforms', 'platforms', 'leader']);
  const leavers = scheduler.live.filter(({ canLeave }) => canLeave);
  if (routine === 'process' && leavers.length > 0) dice.pick(leavers).stop(dice.between(0, 5000));
  if (routine === 'leader') await serverFaults.changeLeader();
  for (const platform of routine === 'platforms' ? [0, 1] : []) {
    await serverFaults.failPlatform(platform, dice.pick(['crashes', 'shuts down']), dice.between(0, 3000));
    await world.sleep(dice.between(1000, 4000));
  }
  await requireCompletion(fleet, contents);
  await settle(fleet, publisher);
}

/** The service is down because of its old value, and the release repairs it. */
async function repairIncident(fleet: Fleet, publisher: Publisher): Promise<void> {
  const { scheduler, world } = fleet;
  world.log('the dependency of web moves, so web is down until it gets a release');
  world.dependencyMoves += 1;
  for (const { launched } of scheduler.live) launched.program?.reachDependency();
  await world.sleep(8000);
  await requireCompletion(fleet, [await publisher.publish('web')]);
  await settle(fleet, publisher);
}

async function releaseBad(
  fleet: Fleet,
  publisher: Publisher,
  publication: Parameters<Publisher['publish']>[1],
): Promise<void> {
  const { world } = fleet;
  await publisher.publish('web', publication);
  await world.until(() => world.truth.stateOf('web').rollout === undefined, SETTLE_MS_MAX);
  // If the release has completed, it now gets the time to do its harm.
  if (world.truth.releases.at(-1)!.outcome?.kind === 'completed') await world.sleep(15_000);
}

/** A canary gets a bad release of its application and good defaults at once. Its rejection is no fault of the defaults. */
async function releaseDefaultsBesideBad(fleet: Fleet, publisher: Publisher): Promise<void> {
  await publisher.publish('web', { flaw: { kind: 'rejected', afterMs: 0 } });
  await requireCompletion(fleet, [await publisher.publish(DEFAULTS)]);
}

/** A frozen platform reads the acknowledgements of the first release only after their senders have acknowledged the second elsewhere. */
async function forceBesideFrozen(fleet: Fleet, dice: Dice, platform: number): Promise<void> {
  const { serverFaults, servers, world } = fleet;
  const publisher = new Publisher(servers, 'publisher 3', servers.directApi(world.newHost(dice)));
  const frozen = serverFaults.failPlatform(platform, 'is frozen', 3200);
  for (let count = 0; count < 3; count += 1) {
    await publisher.publish('web', { isForced: true });
    await world.sleep(300);
  }
  await frozen;
  await settle(fleet, publisher);
}

/** A laptop whose clock is behind forces a release that no program accepts, and then all replicas restart and must find an earlier one. */
async function restartOnRejected(fleet: Fleet, publisher: Publisher): Promise<void> {
  const { scheduler, servers, world } = fleet;
  const laptop = world.cluster.host({ wallClockOffsetMs: -2 * world.plan.skewMsMax });
  const flaw = { kind: 'rejected', afterMs: 0 } as const;
  await new Publisher(servers, 'publisher 3', servers.directApi(laptop)).publish('web', { flaw, isForced: true });
  await world.sleep(2000);
  for (const each of scheduler.live) if (each.process.application === 'web') each.stop(20_000);
  await world.sleep(45_000);
  await settle(fleet, publisher);
}

/** Whether a restart of the replica looks like a reconnection, apart from the kind of its first request. */
const isAnonymous = (replica: Replica): boolean => isRaw(replica) && replica.keepsName && !replica.sendsIncarnation;

/** All replicas restart at once in the middle of the soak time. The new processes must not inherit the time of the old ones. */
async function restartInSoak(fleet: Fleet, publisher: Publisher): Promise<void> {
  const { scheduler, world } = fleet;
  await settle(fleet, publisher);
  await publisher.publish('web');
  await world.sleep(world.plan.stages[0]!.soakMs / 2);
  for (const each of scheduler.live) if (each.process.application === 'web') each.kill(200);
  await settle(fleet, publisher);
}

async function releaseBesideDrained(fleet: Fleet, publisher: Publisher, dice: Dice): Promise<void> {
  const { live } = fleet.scheduler;
  await drainInstance(fleet.servers, dice, (live.find(({ process }) => process.labels === CANARY) ?? live[0]!).process);
  await fleet.world.sleep(2000);
  await releaseBad(fleet, publisher, { flaw: { kind: 'crashes', afterMs: dice.between(100, 3000), needsCalls: true } });
}

/** `corral config set --wait`, perhaps while two live processes have one name. */
async function releaseInPipeline(fleet: Fleet, publisher: Publisher, reader: Publisher, dice: Dice): Promise<void> {
  const { scheduler, world } = fleet;
  const { process, replica } = scheduler.live.find((each) => each.process.application === 'web')!;
  // Requests that carry neither an incarnation nor a name of their own are the same for two processes as for one.
  if (world.plan.stages.length > 0 || process.registers || dice.chance(0.7) || process.incarnation === undefined) {
    const flaw = dice.chance(0.3) ? undefined : { ...publisher.drawFlaw('web'), afterMs: dice.between(100, 4000) };
    return void (await publisher.publishAndWait('web', flaw));
  }
  // The judges of reports take a name for one process at a time.
  reader.hasGoneHome = true;
  world.log(`a copied deployment starts a second process with the name ${process.name}`);
  scheduler.addLike(replica, { processName: process.name });
  await world.sleep(8000);
  await publisher.publishAndWait('web', { kind: 'rejected', afterMs: 0, replica: replica.name });
}

async function requireCompletion({ world }: Fleet, contents: readonly Content[]): Promise<void> {
  const { truth } = world;
  await world.until(() => truth.scopes.every((scope) => truth.stateOf(scope).rollout === undefined), SETTLE_MS_MAX);
  for (const content of contents) {
    const release = truth.releases.find((each) => each.content === content);
    const problem = release === undefined ? `${content.id} was not published` : incomplete(truth, release);
    if (problem !== undefined) throw new Violation('Completion', problem);
  }
}

/** Waits until every replica runs the stable releases, and every report says exactly that. */
async function settle({ scheduler, world }: Fleet, publisher: Publisher): Promise<void> {
  const { truth } = world;
  const firstProblem = async (): Promise<string | undefined> => {
    for (const scope of truth.scopes) await publisher.repair(scope);
    if (areServersRecovering(truth, world.nowMs)) return 'the servers are recovering';
    const problem = scheduler.isComplete ? unsettled(truth) : 'a replica does not stay up';
    if (problem !== undefined) return problem;
    for (const kind of QUESTIONS.toReversed()) {
      for (const scope of truth.scopes) {
        const report = await publisher.ask(kind, scope, truth.stateOf(scope).stable);
        const difference = report === undefined ? `${kind} of ${scope} cannot be read` : untrue(truth, report);
        if (difference !== undefined) return difference;
      }
    }
    return undefined;
  };
  const deadlineMs = world.nowMs + SETTLE_MS_MAX;
  for (;;) {
    await world.sleep(POLL_MS);
    const problem = await firstProblem();
    if (problem === undefined) return;
    if (world.nowMs > deadlineMs) throw new Violation('Convergence', problem);
  }
}
