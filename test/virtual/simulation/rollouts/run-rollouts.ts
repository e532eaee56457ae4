/** One seed: a storm of faults and releases, a calm in which all must settle, and good releases that must complete. */
import { writeFileSync } from 'node:fs';
import { TokenFile } from '../../contract/support/token-file.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { Outcome, Simulation } from '../platform/command-line.js';
import { checkFact } from './checkers/check-fact.js';
import { incomplete, unsettled, untrue } from './checkers/convergence.js';
import { isCalm } from './checkers/presence.js';
import { rolloutMutants } from './mutants.js';
import type { Release, Truth } from './truth/truth.js';
import { Faults } from './world/faults.js';
import { Fleet } from './world/fleet.js';
import { Operator, QUESTIONS } from './world/operator.js';
import { canComplete } from './world/plan.js';
import { ReleaseObserver } from './world/release-observer.js';
import { NAMESPACE, TEAM, World } from './world/world.js';

const STORM_MS = 80_000;
/** Longer than a rollout whose stages all wait for their timeouts, followed by a time to live. */
const SETTLE_MS_MAX = 240_000;
const POLL_MS = 2000;
const ADMIN = 'admin';

export const rollouts: Simulation = { script: 'simulate:rollouts', mutants: rolloutMutants, run: runRollouts };

async function runRollouts(seed: number): Promise<Outcome> {
  const tokens = new TokenFile([
    { name: TEAM, grants: [{ role: 'writer', namespace: NAMESPACE, locks: `restart.${NAMESPACE}.` }] },
    { name: ADMIN, grants: [{ role: 'admin', namespace: NAMESPACE }] },
  ]);
  const world = new World(seed);
  const { cluster, history, truth } = world;
  judgeEachStep(world);
  let failure: Error | undefined;
  try {
    await cluster.wait(Promise.race([play(world, tokens.path), world.failed]), Infinity);
  } catch (error) {
    failure = error as Error;
  }
  const logs = cluster.platforms.map(({ output }) => output);
  const outcome = { counts: countsOf(truth), failure, history: [...history], logs };
  await cluster.close();
  tokens.remove();
  return outcome;
}

function countsOf({ processes, releases }: Truth): Outcome['counts'] {
  const staged = releases.filter(({ isStaged }) => isStaged);
  const bad = staged.filter(({ content }) => content.flaw !== undefined);
  const isCompleted = ({ outcome }: Release): boolean => outcome?.kind === 'completed';
  return {
    processes: processes.length,
    'good rollouts completed': staged.filter((each) => !bad.includes(each)).filter(isCompleted).length,
    'bad rollouts': bad.length,
    'of them completed': bad.filter(isCompleted).length,
  };
}

function judgeEachStep(world: World): void {
  const { cluster, truth } = world;
  const observers = truth.scopes.map((scope) => new ReleaseObserver(world, scope));
  cluster.afterEachStep(() => {
    try {
      for (const observer of observers) observer.observe();
      for (let fact; (fact = truth.facts.shift()) !== undefined;) {
        try {
          checkFact(truth, fact);
        } catch (error) {
          if (fact.kind === 'reported') world.log(`report: ${JSON.stringify(fact.report)}`);
          throw error;
        }
      }
    } catch (error) {
      world.fail(error);
    }
  });
}

async function play(world: World, tokenFile: string): Promise<void> {
  const { cluster, dice, plan, truth } = world;
  world.log(`strategy: ${JSON.stringify(plan.stages)}`);
  for (const number of [1, 2]) {
    const wallClockOffsetMs = world.drawSkewMs(dice);
    await cluster.startPlatform({ environment: { CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile }, wallClockOffsetMs });
    world.log(`platform ${number} runs, with its clock off by ${wallClockOffsetMs} ms`);
  }
  const remote = (token?: string) => world.remoteApi(world.newHost(dice), world.drawUrls(dice), token);
  const ada = new Operator(world, 'publisher 1', remote());
  const bob = new Operator(world, 'publisher 2', dice.chance(0.5) ? remote() : world.directApi(world.newHost(dice)));
  const reader = new Operator(world, 'the reader', remote());
  const strategies = { canary: { stages: plan.stages } };
  await remote(ADMIN).config.setPolicy({
    namespace: NAMESPACE,
    strategies,
    requiredStrategy: 'canary',
    requireApproval: false,
  });
  for (const scope of truth.scopes) await ada.publish(scope);

  writeFileSync(`${tokenFile}.secret`, TEAM);
  const fleet = new Fleet(world, `${tokenFile}.secret`);
  const faults = new Faults(world, fleet);
  world.spawn(reader.keepAsking());
  await Promise.all([faults.storm(STORM_MS), ada.keepPublishing(STORM_MS), bob.keepPublishing(STORM_MS)]);

  world.log('the faults have stopped');
  await settle(world, fleet, ada);

  world.log('all is settled, so good releases must complete');
  const possible = truth.scopes.filter((scope) => canComplete(plan, scope));
  const scopes = dice.chance(0.3) ? possible : [dice.pick(possible)];
  const contents = await Promise.all(scopes.map((scope) => ada.publish(scope)));
  await faults.routine();
  await settle(world, fleet, ada);
  for (const content of contents) {
    const release = truth.releases.find((each) => each.content === content);
    const problem = release === undefined ? `${content.id} was not published` : incomplete(release);
    if (problem !== undefined) throw new InvariantViolationError('Completion', problem);
  }
}

/** Waits until every replica runs the stable releases, and every report says exactly that. */
async function settle(world: World, fleet: Fleet, operator: Operator): Promise<void> {
  const { truth } = world;
  const firstProblem = async (): Promise<string | undefined> => {
    for (const scope of truth.scopes) await operator.repair(scope);
    if (!isCalm(truth, { fromMs: world.nowMs, toMs: world.nowMs })) return 'the servers are recovering';
    const problem = fleet.isComplete ? unsettled(truth) : 'a replica does not stay up';
    if (problem !== undefined) return problem;
    for (const kind of QUESTIONS.toReversed()) {
      for (const scope of truth.scopes) {
        const report = await operator.ask(kind, scope, truth.stateOf(scope).stable);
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
    if (world.nowMs > deadlineMs) throw new InvariantViolationError('Convergence', problem);
  }
}
