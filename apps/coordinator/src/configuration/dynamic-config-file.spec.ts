import { parseEnsemble } from '@corral/model';
import { afterAll, describe, expect, it } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeDynamicConfig } from '../server/member/member-changes.js';
import { loadConfiguration } from './load-configuration.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-dynamic-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('the members after a reconfig', () => {
  it('are read back from the file that zoo.cfg names then', async () => {
    const file = join(directory, 'zoo.cfg');
    writeFileSync(join(directory, 'myid'), '2\n');
    const settings = [
      `dataDir=${directory}`,
      '# of the operator',
      'clientPort=2181',
      'server.1=a:1:2',
      'server.2=b:1:2',
    ];
    writeFileSync(file, settings.join('\n'));
    const members = parseEnsemble('server.2=b:1:2;2182\nserver.3=c:1:2:observer;2181\nversion=10000000a')!;
    expect(writeDynamicConfig(file, members, 2)).toBe(`${file}.dynamic.10000000a`);
    const { config } = await loadConfiguration(file);
    expect(config).toMatchObject({ clientPort: 2182, ensemble: { serverId: 2, version: 0x1_0000_000a } });
    expect(config.ensemble?.members.map(({ id, role }) => `${id} ${role}`)).toEqual(['2 participant', '3 observer']);
    expect(readFileSync(file, 'utf8')).toContain('# of the operator\n');
    expect(readFileSync(`${file}.bak`, 'utf8')).toBe(settings.join('\n'));
  });
});
