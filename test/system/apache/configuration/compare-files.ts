/**
 * Reads real configuration files with Corral and with Apache ZooKeeper, and prints what they understand differently:
 * `node test/dist/system/apache/configuration/compare-files.js DIRECTORY`, after a build. The files are not part of the repository.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { differences } from './differences.js';
import { prepareZooCfg } from './prepare-zoo-cfg.js';
import { understoodByApache } from './understood-by-apache.js';
import { understoodByCorral } from './understood-by-corral.js';

const [source] = process.argv.slice(2);
if (source === undefined) throw new Error('name a directory of zoo.cfg files');

const workplace = mkdtempSync(join(tmpdir(), 'corral-compare-'));
try {
  const names = readdirSync(source).filter((name) => name.endsWith('.cfg'));
  const files = names.map((name, at) =>
    prepareZooCfg(join(workplace, String(at)), readFileSync(join(source, name), 'utf8')),
  );
  const apache = understoodByApache(files);
  let different = 0;
  let refused = 0;
  for (const [at, file] of files.entries()) {
    const corral = await understoodByCorral(file);
    const found = differences(corral, apache[at]!);
    if (apache[at]!['refused'] !== undefined && corral['refused'] !== undefined) refused += 1;
    if (found.length === 0) continue;
    different += 1;
    console.log(`${basename(names[at]!)}\n${found.map((line) => `  ${line}`).join('\n')}`);
  }
  console.log(
    `${files.length} files: ${files.length - different} alike (${refused} refused by both), ${different} different`,
  );
} finally {
  rmSync(workplace, { recursive: true });
}
