/** What must hold before a release. Each check returns the faults that it finds. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishOrder, readJson, ROOT } from './packages.js';
import layersModule from '../tooling/layers.cjs';

const { layers } = layersModule;

/** Licences under which Corral's users may use what they install with it. */
const PERMISSIVE = ['0BSD', 'Apache-2.0', 'BSD-2-Clause', 'BSD-3-Clause', 'BlueOak-1.0.0', 'ISC', 'MIT', 'Python-2.0'];

const git = (...args) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim();

function versionFaults(version) {
  const homes = publishOrder().map((name) => layers[name].home);
  const faults = homes.flatMap((home) => {
    const manifest = readJson(`${home}/package.json`);
    const own = Object.entries(manifest.dependencies ?? {}).filter(([name]) => name.startsWith('@corral/'));
    return [['version', manifest.version], ...own]
      .filter(([, found]) => found !== version)
      .map(([field, found]) => `${home}/package.json: ${field} is ${found}, not ${version}`);
  });
  return git('tag', '--list', `v${version}`) === '' ? faults : [...faults, `tag v${version} exists: raise the version`];
}

function changelogFaults(version) {
  const changelog = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8');
  const isDated = new RegExp(`^## \\[${version.replaceAll('.', '\\.')}\\] - \\d{4}-\\d\\d-\\d\\d$`, 'm').test(
    changelog,
  );
  return isDated ? [] : [`CHANGELOG.md: no heading "## [${version}] - YYYY-MM-DD"`];
}

/**
 * Older packages declare their licences in the list `licenses`, which npm does not copy into the lock file.
 * @param {string} path
 * @returns {string | undefined}
 */
function listedLicences(path) {
  const manifest = `${path}/package.json`;
  const { licenses } = existsSync(join(ROOT, manifest)) ? readJson(manifest) : {};
  return licenses?.map(({ type }) => type).join(' OR ');
}

export function licenceFaults() {
  const shipped = Object.entries(readJson('package-lock.json').packages).filter(
    ([path, { dev, link }]) => path.includes('node_modules/') && !dev && !link,
  );
  return shipped
    .map(([path, { license }]) => [path, license ?? listedLicences(path) ?? 'unknown'])
    .filter(([, license]) => !license.split(/[() ]+/).some((name) => PERMISSIVE.includes(name)))
    .map(([path, license]) => `${path}: licence ${license} is not in ${PERMISSIVE.join(', ')}`);
}

const treeFaults = () => (git('status', '--porcelain') === '' ? [] : ['the work tree has changes: commit them']);

/** Everything that stands in the way of releasing this version. */
export const releaseFaults = (version) => [
  ...treeFaults(),
  ...versionFaults(version),
  ...changelogFaults(version),
  ...licenceFaults(),
];
