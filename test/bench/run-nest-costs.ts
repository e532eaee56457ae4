/** Compares the one package `@corral/nest`, as services install it, with that of 0.3.0. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { inheritedEnvironment } from '../harness/index.js';
import { repositoryRoot } from '../harness/repository.js';
import { buildRelease } from '../system/compatibility/build-release.js';
import { NEST_GOALS } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

type Costs = Readonly<Record<'importMb' | 'importMs' | 'requestNs', number>>;

const PROGRAM = new URL('peers/nest-costs.js', import.meta.url);

/** Unpacks today's package into a project that finds its other dependencies in the repository. */
function installToday(folder: string): string {
  const project = join(folder, 'today');
  const home = join(project, 'node_modules/@corral/nest');
  const pack = [join(repositoryRoot(), 'config/release/release.js'), '--pack-nest', folder];
  const [tarball] = execFileSync(process.execPath, pack, { encoding: 'utf8' }).split('\n');
  mkdirSync(home, { recursive: true });
  execFileSync('tar', ['-xzf', tarball!, '--strip-components=1', '-C', home]);
  symlinkSync(join(repositoryRoot(), 'node_modules'), join(folder, 'node_modules'));
  return project;
}

export async function measureNestCosts(folder: string, variables: object, rounds: number): Promise<Figure[]> {
  const projects = [installToday(folder), (await buildRelease('d1a46699', 'linked')).directory];
  const costsIn = (project: string): Costs => {
    const program = join(project, 'nest-costs.mjs');
    copyFileSync(PROGRAM, program);
    return JSON.parse(
      execFileSync(process.execPath, ['--expose-gc', program], {
        env: { ...inheritedEnvironment(), ...variables },
        encoding: 'utf8',
      }),
    ) as Costs;
  };
  const pairs = Array.from({ length: rounds }, () => projects.map(costsIn) as [Costs, Costs]);
  const percent = (name: keyof Costs): number => 100 * median(pairs.map(([now, before]) => now[name] / before[name]));
  const figure = (title: string, unit: string, corral: number, goal: Figure['goal']): Figure => ({
    title,
    unit,
    corral,
    apache: undefined,
    goal,
  });
  return [
    figure('import of @corral/nest: CPU, against 0.3.0', '%', percent('importMs'), NEST_GOALS.importPercent),
    figure(
      'import of @corral/nest: added resident memory',
      'MB',
      median(pairs.map(([now]) => now.importMb)),
      NEST_GOALS.memoryMb,
    ),
    figure("Corral's own CPU for a request, against 0.3.0", '%', percent('requestNs'), NEST_GOALS.ownCodePercent),
  ];
}
