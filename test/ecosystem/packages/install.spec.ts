/** Corral as users install it: from tarballs, into empty projects, with the programs of the READMEs. Needs the registry of npm. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { publish } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { until } from '../../harness/until.js';
import { takeFreePorts, type TestProcess } from '../../harness/index.js';
import { generateProject } from './generated-project.js';
import { packageOf, packRepository, Project } from './project.js';
import { readmeProgram } from './readme-program.js';

const PORTS = { first: 28_000, last: 28_499 };
const CHECKERS = { publint: '^0.3.25', '@arethetypeswrong/cli': '^0.18.5' };

const folder = mkdtempSync(join(tmpdir(), 'corral-packages-'));
const tarballs = packRepository(join(folder, 'tarballs'));
const [serverPort = 0, platformPort = 0, ...applicationPorts] = await takeFreePorts(PORTS, 6);
const addresses = { '127.0.0.1:2181': `127.0.0.1:${serverPort}`, '127.0.0.1:8181': `127.0.0.1:${platformPort}` };

/** What `npm install DIR/*.tgz` installs. */
const forServices = tarballs.filter((file) => dirname(file) === join(folder, 'tarballs'));

const nestProject = (type: 'commonjs' | 'module', major: 11 | 12, files: readonly string[]): Project => {
  const nest = ['common', 'core', 'microservices', 'platform-express'].map((name) => [
    `@nestjs/${name}`,
    `^${major}.0.0`,
  ]);
  return new Project(join(folder, `nest-${major}`), {
    type,
    tarballs: files,
    npm: { '@types/node': '^20.19.0', ...CHECKERS, ...Object.fromEntries(nest) },
  });
};

const nest11 = nestProject('commonjs', 11, forServices);
const nest12 = nestProject('module', 12, tarballs);
const running: TestProcess[] = [];
let client: Client;

/** Starts a program that is stopped after the tests, and fails early if the program does. */
const start = (project: Project, file: string, ...args: string[]): TestProcess => {
  const program = project.start(file, ...args);
  running.unshift(program);
  return program;
};

beforeAll(async () => {
  await nest12.install();
  await nest11.install();
  writeFileSync(
    join(nest12.folder, 'zoo.cfg'),
    `dataDir=${join(folder, 'data')}\nclientPort=${serverPort}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n`,
  );
  start(nest12, 'node_modules/.bin/corral', 'serve', 'zoo.cfg');
  client = await Client.connect({ connect: `127.0.0.1:${serverPort}` }, { timeoutMs: 120_000 });
  writeFileSync(
    join(nest12.folder, 'platform.yaml'),
    `platform: { http: { port: ${platformPort} }, grpc: { port: 0 } }`,
  );
  const platformArguments = ['platform', 'platform.yaml', '--server', `127.0.0.1:${serverPort}`];
  await start(nest12, 'node_modules/.bin/corral', ...platformArguments).untilOutput(/platform at/);
}, 900_000);

afterAll(async () => {
  await client?.close();
  for (const program of running) await program.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe.each([
  { title: 'NestJS 11 in CommonJS', project: nest11, port: applicationPorts[0]! },
  { title: 'NestJS 12 in ES modules', project: nest12, port: applicationPorts[1]! },
])('the application of the README on $title', ({ project, port }) => {
  it('registers itself and follows its configuration', async () => {
    const main = readmeProgram('libs/services/nest/README.md', { 'listen(3000)': `listen(${port}, '127.0.0.1')` });
    await project.compile({ main: `process.env.CORRAL_URL = 'http://127.0.0.1:${platformPort}';\n${main}` });
    const application = start(project, 'dist/main.js');
    const price = async (): Promise<unknown> => {
      if (application.child.exitCode !== null) return application.output;
      return (await fetch(`http://127.0.0.1:${port}/price`)).json();
    };

    await publish(client, 'shop/pricing', { discount: { percent: 0 } });
    await until('the application answers', price, (seen) => JSON.stringify(seen) === '{"tea":10}');
    await publish(client, 'shop/pricing', { discount: { percent: 50 } });
    await until('the discount is in force', price, (seen) => JSON.stringify(seen) === '{"tea":5}');

    const registry = new Registry(client);
    const instances = await until(
      'it is registered',
      () => registry.instances('pricing'),
      ({ length }) => length > 0,
    );
    expect(instances).toMatchObject([{ address: '127.0.0.1', port }]);
    await application.stop();
    expect(await registry.instances('pricing')).toEqual([]);
    await registry.close();
  });
});

describe.each([11, 12] as const)('a project from nest new %i', (major) => {
  let project: Project;

  beforeAll(async () => {
    const libraries = forServices.filter((file) => packageOf(file) !== 'cli');
    project = await generateProject(join(folder, `generated-${major}`), major, libraries);
  }, 900_000);

  // The generated tests have a limit of 5 s, which a busy machine exceeds.
  it.each(['test', 'test:e2e'])('passes npm run %s', async (script) => {
    const limits = major === 11 ? ['--runInBand'] : ['--no-file-parallelism', '--hookTimeout=120000'];
    await expect(project.run('npm', ['run', script, '--', '--testTimeout=120000', ...limits])).resolves.toBeDefined();
  });

  it('has one copy of each class for import and require', async () => {
    const script = `
      import { createRequire } from 'node:module';
      const required = createRequire(process.cwd() + '/')('@corral/nest');
      console.log(required.CorralModule === (await import('@corral/nest')).CorralModule);`;
    expect(await project.run(process.execPath, ['--input-type=module', '--eval', script])).toBe('true\n');
  });
});

describe('a plain script from the README', () => {
  const programs = {
    corral: readmeProgram('docs/integrations/modules.md', {
      ...addresses,
      '8080': `${applicationPorts[2]}`,
      // Another program registers `pricing`, and a killed instance stays until its session ends.
      "'pricing'": "'quotes'",
    }),
    client: readmeProgram('libs/core/client/README.md', addresses),
    recipes: readmeProgram('libs/modules/recipes/README.md', addresses),
    registry: readmeProgram('libs/modules/registry/README.md', { ...addresses, '8080': `${applicationPorts[3]}` }),
    'live-config': readmeProgram('libs/modules/live-config/README.md', addresses),
  };

  beforeAll(() => nest12.compile(programs));

  it.each([
    { name: 'corral', prints: /the price is 42\nthe currency is EUR/ },
    { name: 'client', prints: /^12$/m },
    { name: 'recipes', prints: /invoice 3/ },
    { name: 'registry', prints: /tea: 10/ },
    { name: 'live-config', prints: /port is now 8080/ },
  ])('of $name does what it says', async ({ name, prints }) => {
    const program = start(nest12, `dist/${name}.js`);
    await until(
      `${name} prints ${prints}`,
      async () => program.output,
      (seen) => prints.test(seen) || program.child.exitCode !== null,
    );
    expect(program.output).toMatch(prints);
    await program.stop();
  });
});

describe('the command', () => {
  it('exports what its types declare', async () => {
    const script = "console.log(Object.keys(await import('@corral/cli')).join())";
    const exported = await nest12.run(process.execPath, ['--input-type=module', '--eval', script]);
    expect(exported.trim()).toBe('run');
  });

  it.each(['command', 'library'])('has a watchdog that demotes the primary of a killed agent: %s', async (form) => {
    const step = (role: string): string[] => ['sh', '-c', `echo ${role} > ${form}.role`];
    const command = { promote: step('primary'), demote: step('standby') };
    const [file, server] = [`${form}.json`, `127.0.0.1:${serverPort}`];
    writeFileSync(join(nest12.folder, file), JSON.stringify({ id: 'a', address: '127.0.0.1:1', command }));
    writeFileSync(
      join(nest12.folder, 'agent.js'),
      `import { readAgentConfig, runFailoverAgent } from '@corral/agent';
      import { Client } from '@corral/client';
      const config = readAgentConfig('${file}', { driver: 'command', group: '${form}', logger: console.log });
      await runFailoverAgent(await Client.connect('${server}'), { ...config, signal: new AbortController().signal });`,
    );
    const words = `failover run ${form} --driver command --config ${file} --server ${server}`.split(' ');
    const agent = form === 'command' ? start(nest12, 'node_modules/.bin/corral', ...words) : start(nest12, 'agent.js');
    const role = async (): Promise<string> => readFileSync(join(nest12.folder, `${form}.role`), 'utf8').trim();
    await until('it is promoted', role, (seen) => seen === 'primary');
    agent.child.kill('SIGKILL');
    expect(await until('the watchdog demotes it', role, (seen) => seen !== 'primary' && seen !== '')).toBe('standby');
  });

  it('starts from compiled code, and from its source when a power cut has damaged that', async () => {
    const folderOfCode = join(nest12.folder, 'node_modules/@corral/cli/dist/bundle/compiled');
    const version = await nest12.command('corral', 'version');
    const files = readdirSync(folderOfCode, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    expect(files.length).toBeGreaterThan(0);
    for (const { parentPath, name } of files) {
      const file = join(parentPath, name);
      writeFileSync(file, readFileSync(file).fill(0, 100));
    }
    expect(await nest12.command('corral', 'version')).toBe(version);
  });
});

describe.each(tarballs.map((file) => [packageOf(file), file]))('the tarball of %s', (_name, file) => {
  it('has no fault that publint or @arethetypeswrong/cli knows', async () => {
    // Node 20.19 and later load ES modules by `require`, and `internal` is for packages that need no `main`.
    const ignored = ['--ignore-rules', 'cjs-resolves-to-esm', '--exclude-entrypoints', 'internal'];
    await nest12.command('publint', 'run', file, '--strict');
    await nest12.command('attw', file, ...ignored);
  });
});
