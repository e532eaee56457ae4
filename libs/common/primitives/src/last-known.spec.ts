import { expect, it } from '@jest/globals';
import { LastKnown } from './last-known.js';

it('prefers a quick answer, and falls back to the last one however a lookup fails', () => {
  const lookups: ((error: Error | null, addresses: string[]) => void)[] = [];
  const timers: (() => void)[] = [];
  const names = new LastKnown<string>({
    lookUp: (_name, done) => lookups.push(done),
    after: (_ms, run) => timers.push(run),
  });
  const answers: unknown[] = [];
  const ask = (): void => names.addressesOf('corral', (error, [address]) => answers.push(error?.code ?? address));
  const fail = (code: string): void => lookups.at(-1)!(Object.assign(new Error(code), { code }), []);
  ask();
  expect(names.unresolved).toEqual(['corral']);
  lookups[0]!(null, ['first']);
  ask();
  timers[0]!();
  ask();
  expect([lookups.length, names.unresolved]).toEqual([2, []]);
  lookups[1]!(null, ['moved']);
  for (const code of ['EAI_AGAIN', 'ENOTFOUND']) {
    ask();
    fail(code);
  }
  for (const run of timers) run();
  expect(answers).toEqual(['first', 'first', 'moved', 'moved', 'moved']);
});

it('forgets the oldest name when it knows too many', () => {
  let isSlow = false;
  const names = new LastKnown<string>({
    lookUp: (name, done) => void (isSlow || done(null, [name])),
    after: () => undefined,
  });
  for (let index = 0; index <= 100_000; index += 1) names.addressesOf(`host-${index}`, () => undefined);
  isSlow = true;
  for (const name of ['host-0', 'host-1']) names.addressesOf(name, () => undefined);
  expect(names.unresolved).toEqual(['host-0']);
});
