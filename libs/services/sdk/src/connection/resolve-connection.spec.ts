import { expect, it } from '@jest/globals';
import type { CorralOptions } from '../corral-options.js';
import { resolveConnection } from './resolve-connection.js';

const POD = {
  CORRAL_URL: 'https://a:8181, https://b:8181',
  CORRAL_TOKEN_FILE: '/token',
  CORRAL_TOKEN: 't',
  CORRAL_CA_FILE: '/ca',
};

it.each<[CorralOptions, Record<string, string>, object]>([
  [{}, {}, { url: ['http://127.0.0.1:8181'] }],
  [
    { tokenFile: '/t', sessionTimeoutMs: 5 },
    { CORRAL_SERVER: 'zk:1/a', CORRAL_URL: '' },
    { connect: 'zk:1/a', auth: [], sessionTimeoutMs: 5 },
  ],
  [{ connect: 'zk:1' }, POD, { connect: 'zk:1' }],
  [
    { sessionTimeoutMs: 5, processName: 'p' },
    { ...POD, CORRAL_TOKEN: '' },
    { url: ['https://a:8181', 'https://b:8181'], tokenFile: '/token', caFile: '/ca', processName: 'p' },
  ],
  [{ url: 'http://c', token: 'own' }, POD, { url: ['http://c'], token: 'own', caFile: '/ca' }],
  [{}, POD, { url: ['https://a:8181', 'https://b:8181'], token: 't', caFile: '/ca' }],
  [{ url: undefined }, { CORRAL_URL: 'http://c', CORRAL_TOKEN: 't\n' }, { url: ['http://c'], token: 't' }],
])('the options %j with the variables %j name the connection', (options, environment, expected) => {
  expect(resolveConnection(options, environment)).toEqual(expected);
});

it.each<[CorralOptions, string]>([
  [{ connect: 'zk:1', url: 'http://c' }, 'url: cannot be combined with connect'],
  [{ url: 'http://c', sessionTimeoutMs: 5 }, 'sessionTimeoutMs: cannot be combined with url'],
  [{ url: 'http://c', token: 't', tokenFile: '/t' }, 'tokenFile: cannot be combined with token'],
])('the options %j contradict each other', (options, message) => {
  expect(() => resolveConnection(options, {})).toThrow(message);
});

it.each<[object, Record<string, string>, string]>([
  [{ connect: undefined }, {}, 'connect: is undefined'],
  [{ url: undefined, token: 't' }, { CORRAL_URL: '' }, 'url: is undefined'],
  [{}, { CORRAL_TOKEN: 't' }, 'url: is missing, although CORRAL_TOKEN is set'],
  [{}, { CORRAL_URL: '' }, 'url: is missing, although CORRAL_URL is set'],
  [{ token: 't' }, {}, 'url: is missing, although token is set'],
  [{}, { CORRAL_TOKEN_FILE: '/token' }, 'url: is missing, although CORRAL_TOKEN_FILE is set'],
])('the options %j with the variables %j do not fall back to the local member', (options, environment, message) => {
  expect(() => resolveConnection(options, environment)).toThrow(message);
});
