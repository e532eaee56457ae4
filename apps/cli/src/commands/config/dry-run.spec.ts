import { type ConfigApi, ProblemError } from '@corral/api';
import { expect, it } from '@jest/globals';
import { publishOrPlan } from './dry-run.js';

it.each([
  ['edits[0].type', false, 'platform-too-old'],
  ['edits[1].type', true, 'platform-too-old'],
  ['edits[0].path', false, 'platform-too-old'],
  ['edits[0].text', false, 'invalid-input'],
])('reports a refusal of %s, with dryRun %s, as %s', async (field, dryRun, kind) => {
  const refuse = (): Promise<never> =>
    Promise.reject(new ProblemError('invalid-input', field, { errors: [{ field, message: 'does not exist' }] }));
  const store = { publish: refuse, planRelease: refuse } as unknown as ConfigApi;
  await expect(publishOrPlan(store, { dryRun }, { namespace: 'shop', changes: [] })).rejects.toMatchObject({ kind });
});
