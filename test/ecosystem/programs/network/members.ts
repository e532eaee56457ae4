/** Members of an ensemble from plain files, each on a host of its own that has the member's name. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import type { VirtualHost, VirtualNetwork } from './virtual-network.js';

/** The `corral` command of this build. */
export const CORRAL = [process.execPath, join(repositoryRoot(), 'apps/cli/bin/corral.js')];

/** Starts a member with the lines that Apache's guides show, one `server.N` line for each of `listed`, and what `more` has. */
export function startMember(
  network: VirtualNetwork,
  name: string,
  listed: readonly string[],
  more: readonly string[] = [],
): ReturnType<VirtualHost['start']> {
  const dataDirectory = join(network.directory, name);
  mkdirSync(dataDirectory, { recursive: true });
  writeFileSync(join(dataDirectory, 'myid'), `${listed.indexOf(name) + 1}\n`);
  const servers = listed.map((member, at) => `server.${at + 1}=${member}:2888:3888`);
  const lines = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', `dataDir=${dataDirectory}`, 'clientPort=2181'];
  const file = join(network.directory, `${name}.cfg`);
  writeFileSync(file, [...lines, ...servers, ...more, ''].join('\n'));
  return network.host(name).start([...CORRAL, 'serve', '--insecure', file]);
}
