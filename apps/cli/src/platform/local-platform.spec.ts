import { expect, it } from '@jest/globals';
import { hostOf } from '../host/system-host.js';
import { localPlatformUrl } from './local-platform.js';
import type { PlatformOptions } from './platform-options.js';

const answers = (body: string) => (): Promise<string> => Promise.resolve(body);
const platform = answers('{"namespaces": []}');

it.each<[string, () => Promise<string>, PlatformOptions, string | undefined]>([
  ['answers without a token', platform, {}, 'http://127.0.0.1:8181'],
  ['is absent, or requires a token', () => Promise.reject(new Error('401')), {}, undefined],
  ['is another program', answers('<html>'), {}, undefined],
  ['answers, but a member is named', platform, { server: '127.0.0.1:2181' }, undefined],
  ['answers, but the credentials are for a member', platform, { authFile: 'auth' }, undefined],
])('chooses the server if the local platform %s', async (_situation, httpGet, options, url) => {
  expect(await localPlatformUrl({ ...options, commandHost: { ...hostOf({}), httpGet } })).toBe(url);
});
