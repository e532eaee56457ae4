import { PlatformProblemError } from '@corral/platform-client';
import { expect, it } from '@jest/globals';
import { withPlatform } from './with-platform.js';

const URL = 'http://127.0.0.1:1';
const NO_ROUTE = { reason: 'no-route' };
const NO_FIELD = { errors: [{ field: 'file', message: 'does not exist; the fields are author' }] };

it.each<[string, string, object, RegExp]>([
  ['a route of an older platform', '0.5.0', NO_ROUTE, /runs Corral 0.5.0, which lacks this command; install /],
  ['a field of an older platform', '0.5.0', NO_FIELD, /runs Corral 0.5.0, which lacks the field file; install /],
  ['a method of an older platform', '0.5.0', { status: 405 }, /runs Corral 0.5.0, which lacks this command; install /],
  ['an item of an older platform', '0.5.0', {}, /^its own words$/],
  ['a route of a later platform', '0.100.0', NO_ROUTE, /^its own words$/],
])('explains the lack of %s', async (_name, version, members, message) => {
  const problem = { title: 'Not found', status: 404, detail: 'its own words', ...members };
  const error = new PlatformProblemError(URL, { type: 'urn:corral:problem:not-found', ...problem }, undefined, version);
  await expect(withPlatform([URL], {}, () => Promise.reject(error))).rejects.toThrow(message);
});
