/**
 * Compares the public surface of the build with `snapshots/`. With `--record [CHECKOUT]`, as in `npm run generate -- api`, it adds the
 * new entries of this build, or those of another built checkout. Nothing removes an entry.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '../../harness/repository.js';
import type { LayerTable } from '../../virtual/tidy/repository.js';
import { readCli } from './surface/cli.js';
import { readProtos } from './surface/protos.js';
import { readServers } from './surface/servers.js';
import { readSettings } from './surface/settings.js';
import { Surface } from './surface/surface.js';
import { readTypescriptApis } from './surface/typescript-api.js';

const SNAPSHOTS = join(repositoryRoot(), 'test/system/compatibility/snapshots');

/** The packages that applications import. Of those that make up the servers, only the exported names are recorded. */
const APPLICATION_PACKAGES = [
  'model',
  'client',
  'recipes',
  'registry',
  'live-config',
  'failover',
  'sharding',
  'sdk',
  'nest',
  'api',
  'platform-client',
];

async function readSurfaces(root: string): Promise<Map<string, Surface>> {
  const { layers } = createRequire(import.meta.url)(join(root, 'config/tooling/layers.cjs')) as LayerTable;
  const entryPoints = Object.entries(layers)
    .filter(([, layer]) => layer.private !== true)
    .map(([name, { home }]) => ({
      name: `package-${name}`,
      declarationFile: join(root, home, 'dist/index.d.ts'),
      isNamesOnly: !APPLICATION_PACKAGES.includes(name),
    }))
    .filter(({ declarationFile }) => existsSync(declarationFile));
  const others = {
    cli: await readCli(root),
    settings: await readSettings(root),
    grpc: readProtos(root),
    ...(await readServers(root)),
  };
  return new Map([...readTypescriptApis(entryPoints), ...Object.entries(others)]);
}

const { values, positionals } = parseArgs({ options: { record: { type: 'boolean' } }, allowPositionals: true });
const surfaces = await readSurfaces(positionals[0] ?? repositoryRoot());
const problems: string[] = [];
for (const name of new Set([...surfaces.keys(), ...readdirSync(SNAPSHOTS).map((file) => file.replace('.txt', ''))])) {
  const file = join(SNAPSHOTS, `${name}.txt`);
  const recorded = Surface.parse(existsSync(file) ? readFileSync(file, 'utf8') : '');
  const built = surfaces.get(name) ?? new Surface();
  if (values.record === true) {
    writeFileSync(file, recorded.addAll(built).toString());
    continue;
  }
  for (const entry of recorded.missingIn(built)) problems.push(`removed: ${name}: ${entry}; keep it, and deprecate it`);
  for (const entry of built.missingIn(recorded)) problems.push(`new: ${name}: ${entry}; run npm run generate -- api`);
}
for (const problem of problems) console.log(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
