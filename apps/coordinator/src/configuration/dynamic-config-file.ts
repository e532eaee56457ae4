import { decodeText } from '@corral/primitives';
import { copyFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { type EnsembleServers, formatEnsemble } from '@corral/model';
import { replaceFile } from '@corral/storage';

const MEMBER_LINE = /^\s*(?:(?:server|group|weight)\.\d+|dynamicConfigFile)\s*[=:\s]/;
const CLIENT_PORT_LINE = /^\s*clientPort(?:Address)?\s*[=:\s]/;
const CONTINUED = /(?:^|[^\\])(?:\\\\)*\\$/;

/**
 * Writes the members to `zoo.cfg.dynamic.<version>` and names this file in zoo.cfg, in place of the lines about members, as ZooKeeper does after a
 * reconfig. The first zoo.cfg stays as `zoo.cfg.bak`.
 * @returns the path of the new file
 */
export function writeDynamicConfig(zooCfg: string, ensemble: EnsembleServers, serverId: number): string {
  const file = resolve(`${zooCfg}.dynamic.${ensemble.version.toString(16)}`);
  const lines = formatEnsemble(ensemble).split('\n').slice(0, -1);
  const { mode } = statSync(zooCfg);
  replaceFile(file, Buffer.from(`${lines.join('\n')}\n`), mode);
  const before = decodeText(readFileSync(zooCfg), zooCfg);
  const hasClientPort = ensemble.members.find(({ id }) => id === serverId)?.client !== undefined;
  const after = withDynamicFile(before, file, hasClientPort);
  if (!existsSync(`${zooCfg}.bak`)) copyFileSync(zooCfg, `${zooCfg}.bak`);
  replaceFile(zooCfg, Buffer.from(after), mode);
  return file;
}

/** The text of a zoo.cfg that names its members in another file. `hasClientPort`: that file has the port for clients too. */
export function withDynamicFile(text: string, dynamicFile: string, hasClientPort: boolean): string {
  const kept: string[] = [];
  let isContinued = false;
  let isDropped = false;
  for (const line of text.replace(/\n$/, '').split('\n')) {
    if (!isContinued) isDropped = MEMBER_LINE.test(line) || (hasClientPort && CLIENT_PORT_LINE.test(line));
    if (!isDropped) kept.push(line);
    isContinued = CONTINUED.test(line) && !/^\s*[#!]/.test(line);
  }
  return [...kept, `dynamicConfigFile=${dynamicFile.replaceAll('\\', '\\\\')}`, ''].join('\n');
}
