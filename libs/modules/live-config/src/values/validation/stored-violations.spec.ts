import { expect, it } from '@jest/globals';
import { levelDocument } from '../../records/levels.js';
import { budgetOf } from '../background/run-in-background.js';
import { validateProposal } from './validate.js';

const SCHEMA = { properties: { n: { type: 'integer' }, server: { properties: { port: { type: 'integer' } } } } };
const STORED = 'server.port: "8080"\n';

function validate(before: string, after: string, schemaBefore: unknown = SCHEMA) {
  const levelsOf = (content: string) => [[levelDocument({ name: 'main', format: 'yaml', content })]];
  const check = { scopes: levelsOf(after), schemas: [['main', SCHEMA] as const], profileSets: [[]] };
  const readStable = async () => levelsOf(before);
  const readStableSchemas = async () => [['main', schemaBefore] as const];
  return validateProposal(
    { ...check, release: 2, defaultsRelease: 0, validators: [], readStable, readStableSchemas },
    budgetOf({ namespace: 'shop' }),
  );
}

it.each([
  ['another key changes', `${STORED}n: 1`, SCHEMA],
  ['the same document is published again', STORED, SCHEMA],
  ['another part of the schema changes', STORED, { properties: { server: SCHEMA.properties.server } }],
])('only warns of a dotted key that 0.3.0 has stored unchecked, when %s', async (_name, after, schemaBefore) => {
  const warnings = await validate(STORED, after, schemaBefore);
  expect(warnings).toEqual([expect.stringContaining('/server/port must be integer')]);
});

it.each([STORED, `${STORED}n: 1`])('refuses a new rule that the stored key of %j violates', async (after) => {
  await expect(validate(STORED, after, {})).rejects.toThrow('must be integer');
});

it.each([
  ['a new invalid dotted key', 'server.port: 8080', STORED],
  ['another invalid key beside the stored one', STORED, `${STORED}n: x`],
  ['a stored key that every release has checked', 'n: x', 'n: x\nm: 1'],
])('refuses %s', async (_name, before, after) => {
  await expect(validate(before, after)).rejects.toThrow('must be integer');
});
