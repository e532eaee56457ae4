import { NoAuthError } from '@corral/client';
import { expect, it } from '@jest/globals';
import { inWords } from './errors-in-words.js';

it('names both causes of a refusal by an ACL: wrong credentials, and a root without roles', () => {
  const { message } = inWords(new NoAuthError('create', '/locks/job')) as Error;
  expect(message).toContain('check the credentials');
  expect(message).toContain('"corral acl close", once for each root');
});
