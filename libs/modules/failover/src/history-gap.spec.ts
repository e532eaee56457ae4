/** The history reports the outage that the group's clients have seen. */
import { expect, it } from '@jest/globals';
import { FailoverStage, GROUP } from './failover-stage.fake.js';

const STEP_MS = 250;
/** After a crash, the gap counts from the last sign of life, which can be this old. */
const SIGN_OF_LIFE_MS = 5000;

async function startGroup() {
  const stage = new FailoverStage();
  const actor = await stage.candidate('a');
  const { failover } = await stage.observer();
  const seen = { gapMs: 0 };
  /** Passes time, and counts as a client would how long nobody does the work. */
  const pass = async (durationMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += STEP_MS) {
      await stage.ensemble.pass(STEP_MS);
      if (stage.acting.size === 0) seen.gapMs += STEP_MS;
    }
  };
  await pass(22_000);
  return { stage, actor, failover, seen, pass, status: () => stage.done(failover.status(GROUP)) };
}

it('counts the gap from the crash of the only candidate, which nobody has witnessed', async () => {
  const { actor, pass, seen, stage, status } = await startGroup();
  stage.kill(actor);
  await pass(59_000);
  const { vacantSinceMs = 0 } = await status();
  await stage.candidate('a');
  await pass(1000);
  const { beganAtMs, gapMs = 0 } = (await status()).transitions.at(-1)!;
  expect(beganAtMs).toBe(vacantSinceMs);
  expect(gapMs).toBeGreaterThanOrEqual(seen.gapMs);
  expect(gapMs).toBeLessThanOrEqual(seen.gapMs + SIGN_OF_LIFE_MS);
});

it('counts from the moment at which an active that was cut off has stopped', async () => {
  const { actor, pass, seen, stage, status } = await startGroup();
  stage.ensemble.silence(actor.client);
  await pass(20_000);
  stage.ensemble.heal(actor.client);
  await pass(20_000);
  const { gapMs = 0 } = (await status()).transitions.at(-1)!;
  expect(seen.gapMs).toBeGreaterThan(10_000);
  expect(Math.abs(gapMs - seen.gapMs)).toBeLessThanOrEqual(2 * STEP_MS);
});

it('includes a pause in the gap, and names the operator who has forced the failover', async () => {
  const { actor, failover, pass, seen, stage } = await startGroup();
  await stage.candidate('b');
  await stage.done(failover.pause(GROUP));
  actor.stopping.abort();
  await pass(31_000);
  const transition = await stage.done(failover.failover(GROUP, { askedBy: 'ada' }));
  expect(transition).toMatchObject({ to: 'b', cause: 'failover', askedBy: 'ada' });
  expect(Math.abs(transition.gapMs! - seen.gapMs)).toBeLessThanOrEqual(2 * STEP_MS);
});
