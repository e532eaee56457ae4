/** A Nest project outside the repository, with `@corral/nest` from its tarball and the programs of the guide's pages. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { packRepository, Project } from '../packages/project.js';

/** What the project has before it adopts Corral. */
const DEPENDENCIES = [
  ...['common', 'core', 'microservices', 'platform-express'].map((name) => `@nestjs/${name}`),
  ...['reflect-metadata', 'rxjs', 'pg', '@types/node', '@types/pg'],
];

const read = (file: string): string => readFileSync(join(repositoryRoot(), file), 'utf8');

/** The versions are those of this repository, so that a new release of Nest cannot change the result. */
const versionOf = (name: string): string =>
  (JSON.parse(read(`node_modules/${name}/package.json`)) as { version: string }).version;

/** Returns the first code block of a page of the guide that contains the text. */
export function guideBlock(page: string, text: string): string {
  const blocks = [...read(`docs/guide/${page}`).matchAll(/^```\w.*\n([^]*?)^```$/gm)].map(([, code]) => code!);
  const block = blocks.find((code) => code.includes(text));
  if (block === undefined) throw new Error(`docs/guide/${page} no longer has a block with "${text}"`);
  return block;
}

/** Installs Corral as the page "Install" says, and compiles `dist/pricing.js`, `dist/orders.js`, `dist/stock.js` and `dist/storefront.js`. */
export async function buildGuideProject(folder: string): Promise<Project> {
  const npm = Object.fromEntries(DEPENDENCIES.map((name) => [name, versionOf(name)]));
  const project = new Project(folder, { type: 'module', tarballs: [], npm });
  await project.install();
  const [tarball] = packRepository(join(folder, 'vendor'), '--pack-nest');
  const peers = ['class-validator', 'class-transformer'].map((name) => `${name}@${versionOf(name)}`);
  await project.run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', tarball!, ...peers]);
  await project.compile({
    pricing: guideBlock('nestjs.md', 'class PricingModule'),
    orders: guideBlock('failover.md', 'class OrdersModule'),
    stock: read('test/ecosystem/mission/stock.ts.template'),
    storefront: read('test/ecosystem/mission/storefront.ts.template'),
  });
  return project;
}
