import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { ConfigurationError } from '@corral/primitives';
import type { CoordinatorConfig } from './coordinator-config.js';
import { settingsByYamlPath } from './coordinator-settings.js';
import { loadConfiguration } from './load-configuration.js';
import { refuseOpenPorts } from './open-ports.js';

const repository = resolve(import.meta.dirname, '../../../..');
let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-configuration-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

function fileWith(name: string, text: string): string {
  const file = join(directory, name);
  writeFileSync(file, text);
  return file;
}

async function load(name: string, text: string): Promise<CoordinatorConfig> {
  return (await loadConfiguration(fileWith(name, text))).config;
}

async function problemsOf(name: string, text: string): Promise<string[]> {
  const file = fileWith(name, text);
  const error = await loadConfiguration(file).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(ConfigurationError);
  return (error as Error).message.split('\n').map((line) => line.replace(file, name));
}

describe('loadConfiguration', () => {
  it('has ZooKeeper defaults, the loopback address and TTL znodes when there is no file', async () => {
    const { config, remarks } = await loadConfiguration();
    expect(remarks).toEqual([]);
    expect(config).toMatchObject({
      file: undefined,
      dataDirectory: resolve('data'),
      logDirectory: resolve('data'),
      clientPort: 2181,
      clientAddress: '127.0.0.1',
      tickMs: 2000,
      sessionTimeoutMsMin: 4000,
      sessionTimeoutMsMax: 40_000,
      connectionsPerAddressMax: 60,
      frameBytesMax: 1_048_575,
      adminPort: 8180,
      adminAddress: '127.0.0.1',
      extendedTypesEnabled: true,
    });
    expect([...config.fourLetterWords]).toEqual(['srvr']);
    expect(Object.isFrozen(config)).toBe(true);
  });

  it('derives session timeouts from the tick', async () => {
    const config = await load('zoo.cfg', 'dataDir=/d\ntickTime=500\nmaxSessionTimeout=90000');
    expect(config).toMatchObject({ sessionTimeoutMsMin: 1000, sessionTimeoutMsMax: 90_000 });
  });

  it('takes a zoo.cfg that says nothing for what ZooKeeper does with it', async () => {
    expect(await load('zoo.cfg', 'dataDir=/d\nclientPort=2181')).toMatchObject({
      clientAddress: '0.0.0.0',
      adminAddress: '0.0.0.0',
      adminPort: 8080,
      adminRequired: false,
      tickMs: 3000,
    });
    const told = 'clientPort=2181\nclientPortAddress=10.0.0.1\nadmin.serverPort=8180\nadmin.serverAddress=localhost';
    expect(await load('zoo.cfg', `dataDir=/d\n${told}`)).toMatchObject({
      clientAddress: '10.0.0.1',
      adminAddress: 'localhost',
      adminPort: 8180,
      adminRequired: true,
    });
  });

  it('opens nothing to the network for clients that a zoo.cfg does not mention', async () => {
    expect(await load('zoo.cfg', 'dataDir=/d')).toMatchObject({ clientAddress: '127.0.0.1', clientPort: 2181 });
  });

  it.each([
    ['server.1=a:1:2;10.1.1.1:2182', 2182, '10.1.1.1'],
    ['server.1=a:1:2;2182', 2182, '0.0.0.0'],
    ['clientPort=2182\nserver.1=a:1:2;10.1.1.1:2182', 2182, '10.1.1.1'],
    ['clientPort=2182\nclientPortAddress=10.1.1.1\nserver.1=a:1:2;2182', 2182, '10.1.1.1'],
    ['clientPort=2182\nclientPortAddress=0.0.0.0\nserver.1=a:1:2;10.1.1.1:2182', 2182, '10.1.1.1'],
  ])('serves clients where both the keys and the own line say: %j', async (lines, clientPort, clientAddress) => {
    expect(await load('zoo.cfg', `dataDir=/d\n${lines}`)).toMatchObject({ clientPort, clientAddress });
  });

  it.each([
    ['clientPort=2181\nserver.1=a:1:2;2182', 'serves clients at 2182, and clientPort says 2181'],
    [
      'clientPort=2181\nclientPortAddress=10.1.1.1\nserver.1=a:1:2;10.1.1.2:2181',
      'serves clients at 10.1.1.2, and clientPortAddress says 10.1.1.1',
    ],
  ])('refuses keys that the own line contradicts: %j', async (lines, sentence) => {
    expect(await problemsOf('zoo.cfg', `dataDir=/d\n${lines}`)).toEqual([expect.stringContaining(sentence)]);
  });

  it('enables srvr always, isro in read-only mode, and everything with *', async () => {
    const config = await load('zoo.cfg', 'dataDir=/d\n4lw.commands.whitelist=ruok\nreadonlymode.enabled=true');
    expect([...config.fourLetterWords].sort()).toEqual(['isro', 'ruok', 'srvr']);
    expect(config.fourLetterWordsAll).toBe(false);
    expect((await load('zoo.cfg', 'dataDir=/d\n4lw.commands.whitelist=*')).fourLetterWordsAll).toBe(true);
  });

  it('tells every problem of a zoo.cfg at once, with line, key, value and what is allowed', async () => {
    expect(
      await problemsOf('zoo.cfg', 'dataDir=/d\ntickTime=0\nclientPort=many\nskipACL=maybe\nadmin.serverAddress=1.2.3'),
    ).toEqual([
      'zoo.cfg:2: tickTime: 0; allowed: an integer from 1 to 86400000',
      'zoo.cfg:3: clientPort: "many"; allowed: an integer from 0 to 65535',
      'zoo.cfg:4: skipACL: "maybe"; allowed: true or false',
      'zoo.cfg:5: admin.serverAddress: "1.2.3"; allowed: an IP address or a host name; 0.0.0.0 means every address of this machine',
    ]);
  });

  it.each([
    ['clientPort=65535', true],
    ['clientPort=65536', false],
    ['clientPort=-1', false],
    ['clientPort=1e3', false],
  ])('%s: allowed is %p', async (line, allowed) => {
    const loaded = load('zoo.cfg', `dataDir=/d\n${line}`);
    await (allowed ? expect(loaded).resolves.toBeDefined() : expect(loaded).rejects.toThrow('clientPort: '));
  });

  it('reports unknown keys together with errors, so that one edit fixes both', async () => {
    expect(await problemsOf('zoo.cfg', 'dataDir=/d\ntickTme=5\nclientPort=high\nsnapCount=3')).toEqual([
      'zoo.cfg:3: clientPort: "high"; allowed: an integer from 0 to 65535',
      'zoo.cfg: unknown keys are ignored: tickTme (line 2; did you mean tickTime?)',
    ]);
  });

  it('does not repeat a secret', async () => {
    const [problem = ''] = await problemsOf(
      'zoo.cfg',
      'dataDir=/d\nDigestAuthenticationProvider.superDigest=super:hunter2',
    );
    expect(problem).toContain('superDigest: is not shown here; allowed: ');
    expect(problem).not.toContain('hunter2');
  });

  it.each([
    ['minSessionTimeout=9\nmaxSessionTimeout=5', 'minSessionTimeout'],
    ['clientPort=2181\nadmin.serverPort=2181', 'admin.serverPort'],
  ])('sees that %j do not go together', async (text, key) => {
    expect(await problemsOf('zoo.cfg', `dataDir=/d\n${text}`)).toEqual([expect.stringContaining(`${key} (`)]);
  });

  const ENSEMBLE =
    'clientPort=2181\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\ncorral.serverId=1\nserver.1=a:1:2\nserver.2=b:1:2';

  it.each([
    ['corral.yaml', 'clients: { address: 0.0.0.0 }', 'the client port is open to the network'],
    ['corral.yaml', 'admin: { address: "::" }', 'set admin.address: 127.0.0.1'],
    ['zoo.cfg', 'clientPort=2181', 'set clientPortAddress=127.0.0.1'],
    ['zoo.cfg', 'clientPort=2181\nclientPortAddress=127.0.0.1', 'the admin pages are open'],
    ['zoo.cfg', 'clientPort=2181\ncorral.tokenFile=t', 'accepts tokens from the network without TLS'],
    ['zoo.cfg', ENSEMBLE, 'the ports for members are open'],
    ['zoo.cfg', `${ENSEMBLE}\ncorral.ensembleSecretFile=s\ncorral.ensembleSecretRequired=false`, 'ports for members'],
  ])('starts from a %s with %j only if it is told to be insecure', async (name, lines, fault) => {
    const [start, insecure] = name === 'zoo.cfg' ? ['dataDir=/d\n', 'corral.insecure=true'] : ['', 'insecure: true'];
    const config = await load(name, start + lines);
    expect(() => refuseOpenPorts(config, {})).toThrow(fault);
    expect(() => refuseOpenPorts(config, { CORRAL_INSECURE: 'false' })).toThrow('pass --insecure');
    refuseOpenPorts(config, { CORRAL_INSECURE: 'true' });
    refuseOpenPorts(await load(name, `${start}${lines}\n${insecure}`), {});
  });

  it('needs no such word for ports that are on loopback or authenticated', async () => {
    const configs = [
      (await loadConfiguration()).config,
      await load('zoo.cfg', `dataDir=/d\n${ENSEMBLE}\ncorral.ensembleSecretFile=s`),
    ];
    for (const config of configs) expect(() => refuseOpenPorts(config, {})).not.toThrow();
  });

  it('reads the nested form', async () => {
    const text = [
      'tickMs: 1000',
      'data: { directory: /d, logDirectory: /l }',
      'clients:',
      '  port: 2182',
      '  address: "::"',
      'sessions: { timeoutMsMax: 60000 }',
      'fourLetterWords: [ruok, mntr]',
      'admin: { enabled: false }',
      'quotasEnforced: true',
      'insecure: true',
      'security:',
    ].join('\n');
    expect(await load('corral.yaml', text)).toMatchObject({
      tickMs: 1000,
      dataDirectory: '/d',
      logDirectory: '/l',
      clientPort: 2182,
      clientAddress: '::',
      sessionTimeoutMsMin: 2000,
      sessionTimeoutMsMax: 60_000,
      adminEnabled: false,
      quotasEnforced: true,
      fourLetterWords: new Set(['ruok', 'mntr', 'srvr']),
    });
  });

  it('tells every problem of a corral.yaml at once, unknown keys with the nearest one', async () => {
    const text = 'tickMs: soon\nclients:\n  prot: 1\n  port: 1.5\nadmin: 5\nfourLetterWords: [stat, s-t]\nclient: {}';
    expect(await problemsOf('corral.yaml', text)).toEqual([
      'corral.yaml:1: tickMs: "soon"; allowed: an integer from 1 to 86400000',
      'corral.yaml:3: clients.prot: does not exist; did you mean clients.port?',
      'corral.yaml:4: clients.port: 1.5; allowed: an integer from 0 to 65535',
      expect.stringMatching(/^corral.yaml:5: admin: is a group; allowed: enabled, .* below it$/),
      'corral.yaml:6: fourLetterWords: "stat,s-t"; allowed: four-letter words with commas between them, or * for all',
      'corral.yaml:7: client: does not exist; did you mean clients?',
    ]);
  });

  it.each([['a: [1'], ['- 1'], ['just text']])('refuses %j', async (text) => {
    expect(await problemsOf('corral.yaml', text)).toHaveLength(1);
  });

  it('takes an empty corral.yaml for the defaults', async () => {
    const { config } = await loadConfiguration();
    expect(await load('corral.yaml', '# nothing yet\n')).toEqual({ ...config, file: join(directory, 'corral.yaml') });
  });

  it('says that a file does not exist', async () => {
    await expect(loadConfiguration(join(directory, 'none.cfg'))).rejects.toThrow(/none\.cfg: does not exist$/);
    await expect(loadConfiguration(directory)).rejects.toThrow(/is a directory/);
  });
});

describe('the files in config/', () => {
  it('corral.yaml shows every setting with its default', async () => {
    const file = join(repository, 'config/corral.yaml');
    const { config } = await loadConfiguration();
    expect((await loadConfiguration(file)).config).toEqual({ ...config, file });
    // What has no default stands there as a comment.
    const text = readFileSync(file, 'utf8').replace(/^( *)# ([a-z]\w+: \S+)$/gim, '$1$2');
    const keys = Object.keys(flatten(parse(text) as Record<string, unknown>));
    expect(keys.sort()).toEqual([...settingsByYamlPath.keys()].sort());
    await expect(load('all.yaml', text.replace('insecure: false', 'insecure: true'))).resolves.toMatchObject({
      clientAddress: '0.0.0.0',
    });
  });

  it('zoo.cfg is read without a warning', async () => {
    const { config, remarks } = await loadConfiguration(join(repository, 'config/zoo.cfg'));
    expect(remarks.filter(({ level }) => level === 'warn')).toEqual([]);
    expect(config.clientPort).toBe(2181);
  });
});

function flatten(tree: Record<string, unknown>, prefix = ''): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(tree).flatMap(([key, value]) =>
      value !== null && typeof value === 'object' && !Array.isArray(value)
        ? Object.entries(flatten(value as Record<string, unknown>, `${prefix}${key}.`))
        : [[prefix + key, value]],
    ),
  );
}
