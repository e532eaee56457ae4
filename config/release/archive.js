/** Packs the command with its Node.js into one archive, for hosts that have neither a clone nor npm. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readJson, ROOT } from './packages.js';

/** The libraries that every Debian system has, as `ldd` names them. */
const BASE_LIBRARY = /^(?:linux-vdso|\/.*\/ld-linux[\w-]*|lib(?:c|m|dl|rt|pthread|gcc_s|stdc\+\+))\.so/;

const COMMAND = `#!/bin/sh
# Links are resolved, so that a running server keeps loading its own files after an upgrade has moved /opt/corral.
home=$(readlink -f "$0") && home=\${home%/bin/corral}
# The larger young generation spares a server the collector under bursts.
[ "$1" != serve ] || exec "$home/lib/node" --max-semi-space-size=32 "$home/lib/corral/corral.cjs" "$@"
exec "$home/lib/node" "$home/lib/corral/corral.cjs" "$@"
`;

/** The archive gets the Node.js that runs this script, so that must work on a host without it. Returns the file of its licence. */
function checkNode() {
  if (process.platform !== 'linux')
    throw new Error('the archive has the native code of this machine; build it on Linux');
  const lines = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).trim().split('\n');
  const missing = lines.map((line) => line.trim().split(' ')[0]).filter((name) => !BASE_LIBRARY.test(name));
  const licence = ['LICENSE', 'share/doc/nodejs/LICENSE']
    .map((file) => join(process.execPath, '../..', file))
    .find(existsSync);
  if (missing.length === 0 && licence !== undefined) return licence;
  const fault =
    missing.length > 0 ? `needs ${missing.join(', ')}, which a bare host lacks` : 'has no LICENSE beside it';
  throw new Error(`${process.execPath} ${fault}; use a build of Node.js 20, 22 or 24 from nodejs.org`);
}

function stage(home) {
  const nodeLicence = checkNode();
  execFileSync(process.execPath, [join(ROOT, 'config/image/collect.js'), join(home, 'lib/corral')]);
  for (const ofImage of ['config', 'demo.cjs']) rmSync(join(home, 'lib/corral', ofImage), { recursive: true });
  cpSync(process.execPath, join(home, 'lib/node'));
  mkdirSync(join(home, 'bin'));
  writeFileSync(join(home, 'bin/corral'), COMMAND, { mode: 0o755 });
  cpSync(join(ROOT, 'LICENSE'), join(home, 'LICENSE'));
  cpSync(nodeLicence, join(home, 'LICENSE-NODE'));
  cpSync(join(home, 'lib/corral/THIRD-PARTY-NOTICES'), join(home, 'THIRD-PARTY-NOTICES'));
  for (const folder of ['config/monitoring', 'config/systemd'])
    cpSync(join(ROOT, folder), join(home, folder), { recursive: true });
  // The units name the command's place in a clone, so that a host can change between a clone and an archive and keep them.
  mkdirSync(join(home, 'node_modules/.bin'), { recursive: true });
  symlinkSync('../../bin/corral', join(home, 'node_modules/.bin/corral'));
}

/** Writes the archive of the present build and its checksum into the folder `into`, and returns their paths. */
export function packArchive(into) {
  const name = `corral-${readJson('package.json').version}-linux-${process.arch === 'x64' ? 'amd64' : process.arch}`;
  const archive = join(resolve(into), `${name}.tar.gz`);
  const staging = mkdtempSync(join(tmpdir(), 'corral-archive-'));
  try {
    stage(join(staging, name));
    mkdirSync(into, { recursive: true });
    // Root unpacks the archive, and tar would keep the builder's user id and a private umask.
    execFileSync('tar', ['-czf', archive, '--owner=0', '--group=0', '--mode=u+w,go=u-w', '-C', staging, name]);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  const hash = createHash('sha256').update(readFileSync(archive)).digest('hex');
  writeFileSync(`${archive}.sha256`, `${hash}  ${name}.tar.gz\n`);
  return [archive, `${archive}.sha256`];
}
