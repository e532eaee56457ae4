/** A project as `nest new` writes it, with Corral added as the manual says. Its compiler and test settings stay as they are. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { packageOf, Project } from './project.js';

const TEMPLATES = join(repositoryRoot(), 'test/ecosystem/packages/nest-app');
/** Linters, formatters and builders take most of the time of an installation, and no test needs them. */
const UNUSED = /lint|prettier|^globals$|^ts-loader$|coverage|^@nestjs\/(?:cli|schematics|mau)$/;

const MAJORS = {
  11: { flags: [], companions: '^4.0.0' },
  // By default it adds an agent that reports to a hosted service.
  12: { flags: ['--no-observe'], companions: '^12.0.0' },
};

type Dependencies = Record<string, string>;

/** Generates the project in `folder`, and installs it with the tarballs. */
export async function generateProject(folder: string, major: 11 | 12, tarballs: readonly string[]): Promise<Project> {
  const inFolder = (path: string): Project => new Project(path, { type: 'module', tarballs: [], npm: {} });
  const { companions, flags } = MAJORS[major];
  const generate = ['new', basename(folder), '--package-manager', 'npm', '--skip-git', '--skip-install', ...flags];
  await inFolder(dirname(folder)).run('npx', ['--yes', '--prefer-offline', `@nestjs/cli@${major}`, ...generate]);

  const file = join(folder, 'package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as Record<'dependencies' | 'devDependencies', Dependencies>;
  manifest.devDependencies = Object.fromEntries(
    Object.entries(manifest.devDependencies).filter(([name]) => !UNUSED.test(name)),
  );
  Object.assign(manifest.dependencies, {
    ...Object.fromEntries(tarballs.map((tarball) => [`@corral/${packageOf(tarball)}`, `file:${tarball}`])),
    '@grpc/grpc-js': '^1.14.0',
    '@grpc/proto-loader': '^0.8.0',
    '@nestjs/axios': companions,
    '@nestjs/config': companions,
    '@nestjs/microservices': `^${major}.0.0`,
    axios: '^1.8.0',
  });
  writeFileSync(file, JSON.stringify(manifest, undefined, 2));
  addSources(folder, major);
  const project = inFolder(folder);
  await project.run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error']);
  return project;
}

/** The generated service gets decorators of Corral, so that the generated tests load it too. */
function addSources(folder: string, major: 11 | 12): void {
  for (const part of ['src', 'test']) {
    for (const name of readdirSync(join(TEMPLATES, part))) {
      const text = readFileSync(join(TEMPLATES, part, name), 'utf8');
      // The CommonJS project imports without extensions.
      const source = major === 11 ? text.replaceAll(/(from '\.[^']+)\.js'/g, "$1'") : text;
      writeFileSync(join(folder, part, basename(name, '.template')), source);
    }
  }
}
