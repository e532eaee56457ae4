/**
 * `corral config import spring` against a real Spring Cloud Config Server, on generated repositories. One server has them all, each
 * as a label. `IMPORT_SEED` and `IMPORT_REPOSITORIES` choose others.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { ConfigStore, type ConfigValue } from '@corral/live-config';
import { Prng } from '../../../harness/prng.js';
import {
  DEFAULT_PORT_RANGE,
  RunningProgram,
  type RunningServer,
  startCorral,
  takeFreePorts,
} from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { APPLICATIONS, generateRepository, PROFILES } from './support/config-repository.js';
import { Dialogue } from './support/dialogue.js';
import { compileJava, javaCommand, mavenClassPath } from './support/java.js';
import { buildDirectory, needsJavaCompiler, needsMaven } from './support/tools.js';

const FIRST_SEED = Number(process.env['IMPORT_SEED'] ?? 31);
const SEEDS = Array.from({ length: Number(process.env['IMPORT_REPOSITORIES'] ?? 12) }, (_, i) => FIRST_SEED + i);
const COMBINATION = ['prod', 'eu'];

type Properties = Record<string, string>;

/** `a.b[0]` and `a[b].0` are one name to Spring's binder. */
const canonical = (name: string): string => name.replace(/\[([^\]]*)\]/gu, '.$1');

/** What a Spring client binds: the first source with a name wins, and a list comes from one source as a whole. */
function bound(sources: readonly { readonly source: Readonly<Record<string, unknown>> }[]): Properties {
  const properties: Properties = {};
  const taken = new Set<string>();
  for (const { source } of sources) {
    const rootOf = (name: string): string => {
      const list = name.replace(/\[\d+\].*/u, '');
      return canonical(Object.keys(source).some((other) => other.startsWith(`${list}[0]`)) ? list : name);
    };
    const own = Object.entries(source).filter(
      ([name]) => !name.startsWith('spring.config.activate.') && !taken.has(rootOf(name)),
    );
    for (const [name, value] of own) properties[canonical(name)] = String(value);
    for (const [name] of own) taken.add(rootOf(name));
  }
  return properties;
}

/** Spring has the empty string for an empty list. */
function flattened(value: ConfigValue, name = ''): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[name, String(value)]];
  if (Array.isArray(value) && value.length === 0) return [[name, '']];
  return Object.entries(value).flatMap(([key, item]) =>
    flattened(item as ConfigValue, name === '' ? key : `${name}.${key}`),
  );
}

describeWith('an import from a Spring Cloud Config Server', [needsCorral, needsJavaCompiler, needsMaven], () => {
  const root = buildDirectory('repositories');
  let server: RunningServer;
  let client: Client;
  let spring: Dialogue;
  let springUrl: string;
  let importedCount = 0;

  beforeAll(async () => {
    const classPath = mavenClassPath('config-server');
    const classes = compileJava(['config-server'], classPath);
    const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const locations = ['', '{application}/', '{profile}/'].map((folder) => `file:${root}/{label}/${folder}`);
    const settings = {
      'server.address': '127.0.0.1',
      'server.port': port,
      'spring.profiles.active': 'native',
      'spring.cloud.config.server.native.add-label-locations': false,
      'spring.cloud.config.server.native.search-locations': locations.join(),
      'logging.level.root': 'error',
    };
    const flags = Object.entries(settings).map(([name, value]) => `--${name}=${String(value)}`);
    spring = new Dialogue(javaCommand(classes, 'ConfigServer', flags, 600_000, classPath));
    springUrl = `http://127.0.0.1:${port!}`;
    server = await startCorral();
    client = await Client.connect(`127.0.0.1:${server.clientPort}`);
    await spring.hear('ready');
  }, 900_000);

  afterAll(async () => {
    await spring?.end();
    await client?.close();
    await server?.stop('SIGKILL');
  });

  async function served(label: string, application: string, profiles: readonly string[]): Promise<Properties> {
    const response = await fetch(`${springUrl}/${application}/${profiles.join()}/${label}`);
    const text = await response.text();
    if (!response.ok) throw new Error(`the server answered ${response.status}: ${text}\n${spring.unheard}`);
    // JSON.parse would round long whole numbers.
    const { propertySources } = JSON.parse(text.replace(/":(\d{17,})(?=[,}])/gu, '":"$1"')) as {
      propertySources: Parameters<typeof bound>[0];
    };
    return bound(propertySources);
  }

  it.each(SEEDS)('serves the same values, or stops before it writes: repository %i', async (seed) => {
    const { files, mayMixSpellings, mayStop } = generateRepository(new Prng(seed));
    const namespace = `repository-${seed}`;
    for (const [path, text] of files) {
      mkdirSync(dirname(join(root, namespace, path)), { recursive: true });
      writeFileSync(join(root, namespace, path), text);
    }
    const store = new ConfigStore(client);
    const run = async (...more: string[]): Promise<RunningProgram> => {
      const command = new RunningProgram('apps/cli/bin/corral.js', [
        ...[
          'config',
          'import',
          'spring',
          join(root, namespace),
          '--namespace',
          namespace,
          '--server',
          `127.0.0.1:${server.clientPort}`,
        ],
        ...['--applications', APPLICATIONS.join(), '--search-paths', '{application},{profile}', ...more],
      ]);
      await command.ended();
      return command;
    };
    let combinations = [COMBINATION];
    let command = await run('--profiles', COMBINATION.join());
    if (command.exitCode !== 0 && command.output.includes(`with profile ${COMBINATION.join()}:`)) {
      combinations = [];
      command = await run();
    }
    const isMixed = mayMixSpellings && command.output.includes('is written another way');
    if (command.exitCode !== 0 && (mayStop || isMixed)) {
      if (!isMixed) expect(command.output).toMatch(/has no value in the source|need the profiles/u);
      expect(await store.listNamespaces()).not.toContain(namespace);
      return;
    }
    expect(command.exitCode === 0 ? 'imported' : command.output).toBe('imported');
    importedCount += 1;
    for (const application of APPLICATIONS) {
      for (const profiles of [['unknown'], ['default'], ...PROFILES.map((profile) => [profile]), ...combinations]) {
        const { values } = await store.effective({ namespace, application }, { profiles });
        const who = `${application} ${profiles.join()}`;
        expect([who, Object.fromEntries(flattened(values))]).toEqual([
          who,
          await served(namespace, application, profiles),
        ]);
      }
    }
  });

  it('has imported most repositories', () => {
    expect(importedCount).toBeGreaterThanOrEqual(0.7 * SEEDS.length);
  });
});
