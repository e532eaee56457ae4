/** The folders that stand for the images of the shop and of Corral. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { blockOf } from '../../discovery/kubernetes/fixtures.js';
import { packRepository, Project } from '../../packages/project.js';
import type { Image } from '../cluster/pod.js';

const SHOP = join(repositoryRoot(), 'test/ecosystem/deployment/shop');
/** Only these development packages are installed, because the application's linters and test runners would take most of the time. */
const COMPILER = ['typescript', '@types/node'];

/** Returns the function that finds an image by its name. */
export async function buildImages(directory: string): Promise<(name: string) => Image> {
  const application = await buildApplication(directory);
  const corral = corralImage(directory);
  return (name) => {
    if (name.includes('/corral:')) return corral;
    return { cwd: name.includes('/billing:') ? SHOP : application };
  };
}

/** Generates Nest's own starter application with its command from npm, and adopts Corral in it. */
async function buildApplication(directory: string): Promise<string> {
  const inFolder = (path: string): Project => new Project(path, { type: 'commonjs', tarballs: [], npm: {} });
  const project = inFolder(join(directory, 'pricing'));
  const edit = (file: string, before: string | RegExp, after: string): void => {
    const text = readFileSync(join(project.folder, file), 'utf8');
    const edited = text.replace(before, after);
    if (edited === text) throw new Error(`${file} of the starter no longer has ${String(before)}`);
    writeFileSync(join(project.folder, file), edited);
  };
  const generate = ['new', 'pricing', '--package-manager', 'npm', '--skip-git', '--skip-install'];
  await inFolder(directory).run('npx', ['--yes', '--prefer-offline', '@nestjs/cli@11', ...generate]);
  const manifestFile = join(project.folder, 'package.json');
  const manifest = JSON.parse(readFileSync(manifestFile, 'utf8')) as { devDependencies: Record<string, string> };
  const devDependencies = Object.fromEntries(COMPILER.map((name) => [name, manifest.devDependencies[name]]));
  writeFileSync(manifestFile, JSON.stringify({ ...manifest, devDependencies }));
  const [tarball] = packRepository(join(project.folder, 'vendor'), '--pack-nest');
  const flags = ['--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error'];
  await project.run('npm', ['install', ...flags, tarball!, '@nestjs/terminus@11', '@nestjs/schedule@6']);

  // These are the steps of the page "Services on Kubernetes", with its own code.
  const [forRootImport, forRoot] = blockOf('operations/kubernetes.md', 'CorralModule.forRoot').trim().split('\n\n');
  writeFileSync(join(project.folder, 'src/probes.ts'), blockOf('operations/kubernetes.md', 'class Probes'));
  edit('src/main.ts', '  await app.listen', '  app.enableShutdownHooks();\n$&');
  edit(
    'src/app.module.ts',
    /^/,
    `${forRootImport}\nimport { TerminusModule } from '@nestjs/terminus';\nimport { Probes } from './probes';\n`,
  );
  edit('src/app.module.ts', 'imports: [', `$&${forRoot!.replace(/;$/, '')}, TerminusModule, `);
  edit('src/app.module.ts', 'controllers: [', '$&Probes, ');

  // The starter has neither a setting nor a job, so it gets them in the forms that the page "NestJS" shows.
  for (const name of ['prices.ts', 'storefront.ts'])
    writeFileSync(join(project.folder, 'src', name), readFileSync(join(SHOP, `${name}.template`)));
  edit(
    'src/app.module.ts',
    /^/,
    "import { ScheduleModule } from '@nestjs/schedule';\nimport { DiscountConfig, Prices, Reports } from './prices';\n",
  );
  edit(
    'src/app.module.ts',
    'TerminusModule, ]',
    'TerminusModule, ScheduleModule.forRoot(), CorralModule.forFeature([DiscountConfig])]',
  );
  edit('src/app.module.ts', 'controllers: [', '$&Prices, ');
  edit('src/app.module.ts', 'providers: [', '$&Reports, ');
  await project.command('tsc', '--project', 'tsconfig.build.json');
  return project.folder;
}

/** Returns an image with the entry point and the variables of the Dockerfile, and the command of this clone. */
function corralImage(directory: string): Image {
  const root = repositoryRoot();
  const write = (name: string, script: string): void =>
    writeFileSync(join(directory, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  mkdirSync(join(directory, 'bin'));
  write('corral', `exec node '${join(root, 'apps/cli/bin/corral.js')}' "$@"`);
  // Pods run as the user of the test. The entry point must see the chart's user instead, because as root it would switch to that.
  write('id', 'echo 1000');
  const variables = readFileSync(join(root, 'Dockerfile'), 'utf8').matchAll(/^(?:ENV| +) ?(ZOO_\w+)=(\S+)/gm);
  const env = Object.fromEntries([...variables].map(([, name, value]) => [name!, value!]));
  return { cwd: root, env, entrypoint: [join(root, 'config/image/entrypoint.sh')], cmd: ['serve'] };
}
