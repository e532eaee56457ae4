/** The other ways to install Corral outside the checkout: from a git URL, and the tarballs with pnpm. Needs the registry of npm. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { until } from '../../harness/until.js';
import { takeFreePorts, type TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { packRepository, Project } from './project.js';
import { readmeProgram } from './readme-program.js';

const PORTS = { first: 28_600, last: 28_699 };
const INSTALL_MS_MAX = 1_500_000;
const LIBRARIES = [
  'client',
  'recipes',
  'registry',
  'live-config',
  'failover',
  'sharding',
  'nest',
  'api',
  'platform-client',
  'agent',
];

const folder = mkdtempSync(join(tmpdir(), 'corral-installers-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A repository with the files of the work tree, so that uncommitted changes are tested too. */
function snapshotRepository(): string {
  const clone = join(folder, 'clone');
  const git = (cwd: string, ...args: string[]) =>
    execFileSync('git', args, { cwd, encoding: 'utf8', maxBuffer: 64 << 20 });
  const files = git(repositoryRoot(), 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0');
  for (const file of files.filter((each) => each !== '' && existsSync(join(repositoryRoot(), each)))) {
    cpSync(join(repositoryRoot(), file), join(clone, file));
  }
  git(clone, 'init', '--quiet');
  git(clone, 'add', '.');
  git(clone, '-c', 'user.name=test', '-c', 'user.email=test@example.org', 'commit', '--quiet', '--message', 'snapshot');
  return clone;
}

describe.each([
  {
    title: 'npm install from a git URL',
    name: 'git',
    install: async (project: Project) => {
      await project.run('npm', ['install', '--no-audit', '--no-fund', `git+file://${snapshotRepository()}`]);
      // A later install must not replace or prune the libraries.
      await project.run('npm', ['install', '--no-audit', '--no-fund', 'rxjs', '@openfeature/server-sdk']);
      await project.run(process.execPath, [
        '--input-type=module',
        '--eval',
        "import { CorralProvider } from '@corral/openfeature'",
      ]);
    },
  },
  {
    title: 'pnpm add of the tarballs',
    name: 'pnpm',
    install: async (project: Project) => {
      const tarballs = join(project.folder, 'tarballs');
      packRepository(tarballs);
      const files = readdirSync(tarballs).filter((file) => file.endsWith('.tgz'));
      await project.run('npx', ['--yes', 'pnpm@10', 'add', ...files.map((file) => `./tarballs/${file}`)]);
    },
  },
])('$title into an empty folder', ({ name, install }) => {
  const project = new Project(join(folder, name), { type: 'module', tarballs: [], npm: {} });
  const running: TestProcess[] = [];

  beforeAll(async () => {
    mkdirSync(project.folder);
    await install(project);
  }, INSTALL_MS_MAX);

  afterAll(async () => {
    for (const program of running.reverse()) await program.stop();
  });

  it('gives the command to npx', async () => {
    expect(await project.run('npx', ['--no', 'corral', 'version'])).toMatch(/^corral \d+\.\d+.*, commit [\da-f]{8}\)/);
  });

  it.each(LIBRARIES)('gives @corral/%s', async (library) => {
    const script = `console.log(Object.keys(await import('@corral/${library}')).length)`;
    expect(Number(await project.run(process.execPath, ['--input-type=module', '--eval', script]))).toBeGreaterThan(0);
  });

  // Without the flag Node takes the ES modules; Jest resolves as it does here.
  it('gives the CommonJS build and the test kit', async () => {
    const script = "console.log(typeof require('@corral/registry').Registry, require.resolve('@corral/nest/testing'))";
    const output = await project.run(process.execPath, ['--no-experimental-require-module', '--eval', script]);
    expect(output).toMatch(/^function .*cjs\/testing\.cjs\n$/);
  });

  it('runs a server and the first program of the manual', async () => {
    const [serverPort, applicationPort] = await takeFreePorts(PORTS, 2);
    writeFileSync(join(project.folder, 'corral.yaml'), `clients: { port: ${serverPort} }\nadmin: { port: 0 }\n`);
    const addresses = { '127.0.0.1:2181': `127.0.0.1:${serverPort}`, '8080': `${applicationPort}` };
    writeFileSync(join(project.folder, 'hello.mjs'), readmeProgram('docs/integrations/modules.md', addresses));
    const server = project.startCommand('corral', 'serve', 'corral.yaml');
    running.push(server);
    // The program gives up after 15 s, which a first start can exceed on a busy machine.
    await until(
      'it serves',
      async () => server.output,
      (output) => output.includes('serving ZooKeeper clients'),
    );
    expect(await project.command('corral', 'status', `127.0.0.1:${serverPort}`)).toMatch(/corral [\d.]+\+[\da-f]{8}/);
    const hello = project.start('hello.mjs');
    running.push(hello);
    const isOver = (output: string) => output.includes('EUR') || hello.child.exitCode !== null;
    expect(await until('it prints', async () => hello.output, isOver)).toMatch(/the price is 42\nthe currency is EUR/);
  });
});
