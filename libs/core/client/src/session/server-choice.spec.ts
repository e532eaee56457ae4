import { describe, expect, it } from '@jest/globals';
import { ScriptedServers } from '../scripted-servers.fake.js';
import { HostRotation, ServerChooser } from './server-choice.js';

const at = (names: string) =>
  names
    .split(' ')
    .filter(Boolean)
    .map((host) => ({ host, port: 2281 }));
const members = (names: string, version = '100000005'): string =>
  [...at(names).map(({ host }, id) => `server.${id}=${host}:2888:3888:participant`), `version=${version}`].join('\n');

describe('the choice of servers', () => {
  it.each([
    ['follows replaced members', 'a b c', members('a d e'), 'a d e', 'b c'],
    ['follows them after connecting by a common name', 'any a b', members('a d e'), 'a d e', 'any b'],
    ['keeps to the members of one region', 'a b', members('a b c d e'), 'a b', ''],
    ['prefers a proxy', 'proxy', members('a b c'), 'proxy', 'a b c'],
    ['ignores members that have never changed', 'proxy', members('a b c', '100000000'), 'proxy', ''],
    ['ignores loopback behind a tunnel', 'tunnel', members('localhost b'), 'tunnel', 'b'],
  ])('%s', (_title, connect, configuration, preferred, fallbacks) => {
    const chooser = new ServerChooser(at(connect));
    chooser.learn(configuration, at(connect)[0]!);
    expect(chooser.choice).toEqual({
      preferred: at(preferred),
      fallbacks: at(fallbacks),
    });
  });

  it('stays in its region when a member there is replaced', () => {
    const chooser = new ServerChooser(at('a b'));
    for (const names of ['a b far', 'a c far']) chooser.learn(members(names), at('a')[0]!);
    expect(chooser.choice).toEqual({ preferred: at('a c'), fallbacks: at('far b') });
  });

  it.each([
    ['any d e', 'd e'],
    ['any old d e', 'any old'],
    ['any', 'any old'],
  ])('prefers what works if "%s" answer a probe', (answering, preferred) => {
    const chooser = new ServerChooser(at('any old'));
    chooser.learn(members('d e'), at('any')[0]!);
    chooser.probed(at(answering));
    expect(chooser.choice.preferred).toEqual(at(preferred));
  });

  it('tries one fallback in each round, once an election would be over', () => {
    const rotation = new HostRotation(at('a b'), () => 0, { minMs: 1, maxMs: 1 });
    rotation.use({ preferred: at('a b'), fallbacks: at('X Y') }, at('a')[0]!);
    expect(Array.from({ length: 28 }, () => rotation.next(false).address.host).join('')).toBe(`${'ab'.repeat(12)}XabY`);
  });
});

describe('a confirmation that a server leaves unanswered', () => {
  it.each([
    ['moves to another server long before the session ends', ['a', 'b'], 1300, 2],
    ['waits for a server that is only slow', ['a', 'b'], 1100, 1],
    ['waits if there is no other server', ['a'], 1300, 1],
  ])('%s', async (_title, names, waitMs, connectionCount) => {
    const servers = new ScriptedServers(names);
    const client = servers.client();
    await servers.settle();
    for (const name of names) servers.at(name).isSilent = true;
    client.lifetime.confirm().catch(() => undefined);
    await servers.pass(waitMs);
    expect(names.reduce((sum, name) => sum + servers.at(name).connectionCount, 0)).toBe(connectionCount);
  });
});
