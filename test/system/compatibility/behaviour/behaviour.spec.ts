/** A script gets the same results from today's build as from the last two releases. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { buildRelease } from '../build-release.js';
import { LAST_TWO_RELEASES, type Release, selectedReleases } from '../releases.js';
import { ALLOWED_DIFFERENCES, type AllowedDifference } from './allowed-differences.js';
import { type Answer, differencesOf, send } from './outcome.js';
import { configSequence, registrySequence, type Sequence } from './sequences.js';

const COMPARED = LAST_TWO_RELEASES.filter((release) => selectedReleases().includes(release));
const SEEDS = Number(process.env['CORRAL_BEHAVIOUR_SEEDS'] ?? 10);
/** A sequence of the registry takes a third of the time, so it gets three times as many seeds. */
const SEQUENCES = [
  ['registry', registrySequence, SEEDS * 3],
  ['configuration', configSequence, SEEDS],
] as const;

const ends: (() => unknown)[] = [];
const urls = new Map<Release | 'today', string>();
/** Today's answers are the same for both releases, so each sequence is sent to it once. */
const todays = new Map<string, Answer[][]>();
const applied = new Set<AllowedDifference>();

async function start(mainFile?: string): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
  ends.push(() => rmSync(directory, { recursive: true }));
  const server = await startCorral({ directory, ...(mainFile !== undefined && { mainFile }) });
  ends.push(() => server.stop('SIGKILL'));
  const commandLine = ['platform', '--server', `127.0.0.1:${server.clientPort}`];
  const platform = await PlatformProcess.start({ mainFile, commandLine, environment: ANY_PORTS });
  ends.push(() => platform.stop('SIGKILL'));
  await until(
    'the platform is ready',
    () => fetch(`${platform.url}/health/ready`),
    ({ ok }) => ok,
  );
  return platform.url;
}

/** Returns, for each step, its answer and then those of the views. */
async function play(url: string, { steps, views }: Sequence): Promise<Answer[][]> {
  const outcomes: Answer[][] = [];
  for (const step of steps) {
    const answer = await send(url, step);
    outcomes.push([answer, ...(await Promise.all(views.map((path) => send(url, { method: 'GET', path }))))]);
  }
  return outcomes;
}

beforeAll(async () => {
  urls.set('today', await start());
  for (const release of COMPARED) urls.set(release, await start((await buildRelease(release, 'locked')).mainFile));
}, 600_000);

afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

describe.each(COMPARED)('beside release %s', (release) => {
  it.each(SEQUENCES)('sequences of %s requests have the same outcomes', async (kind, sequenceOf, seeds) => {
    const unexplained: object[] = [];
    let accepted = 0;
    for (let seed = 1; seed <= seeds; seed += 1) {
      const sequence = sequenceOf(seed);
      const key = `${kind} ${seed}`;
      const [released, today] = await Promise.all([
        play(urls.get(release)!, sequence),
        todays.get(key) ?? play(urls.get('today')!, sequence),
      ]);
      todays.set(key, today);
      accepted += released.filter(([answer]) => answer!.status < 300).length;
      // After the first difference the two have different states, so the later steps say nothing.
      const at = released.findIndex((outcome, index) => differencesOf(outcome, today[index]).length > 0);
      if (at < 0) continue;
      const divergence = {
        step: sequence.steps[at]!,
        history: sequence.steps.slice(0, at),
        released: released[at]![0]!,
        today: today[at]![0]!,
      };
      const allowed = ALLOWED_DIFFERENCES.find((each) => each.release === release && each.applies(divergence));
      if (allowed !== undefined) applied.add(allowed);
      else {
        const steps = sequence.steps.slice(0, at + 1).map(({ act, body }) => `${act} ${JSON.stringify(body)}`);
        unexplained.push({ seed, steps, differences: differencesOf(released[at], today[at]) });
      }
    }
    expect(unexplained.slice(0, 5)).toEqual([]);
    // Two builds that refuse everything would agree too.
    expect(accepted).toBeGreaterThan(seeds * 4);
  });
});

it('every allowed difference still occurs', () => {
  const expected = ALLOWED_DIFFERENCES.filter(({ release }) => COMPARED.includes(release));
  expect(expected.filter((each) => !applied.has(each)).map(({ corrects }) => corrects)).toEqual([]);
});
