import { describe, expect, it } from '@jest/globals';
import { soleMemberConfig } from './run-recovery.js';

const OWN = 'zk2:2888:3888';

describe('the configuration of the only survivor', () => {
  it('keeps its own line of a zoo.cfg, and all that is not about members', () => {
    const text = [
      '# prod',
      'dataDir=/data',
      'server.1=zk1:\\',
      '  2888:3888',
      'server.2 = zk2:2888:3888',
      'server.3=zk3:2888:3888',
      'group.1=1:2:3',
      'standaloneEnabled=true',
      'dynamicConfigFile=/etc/zoo.cfg.dynamic',
      'clientPort=2181',
      '',
    ].join('\n');
    const changed = soleMemberConfig('zoo.cfg', text, 2, OWN);
    expect(changed.split('\n').filter((line) => !line.startsWith('# '))).toEqual([
      'dataDir=/data',
      'clientPort=2181',
      'server.2=zk2:2888:3888',
      'standaloneEnabled=false',
      'reconfigEnabled=false',
      '',
    ]);
    expect(changed).toContain('# server.1=zk1:\\\n#   2888:3888\n');
  });

  it('keeps its own entry of a corral.yaml, with the comments', () => {
    const text = `# prod
dataDirectory: /data
members:
  1: zk1:2888:3888
  2: zk2:2888:3888 # here
weights:
  1: 3
`;
    expect(soleMemberConfig('corral.yaml', text, 2, OWN)).toBe(`# prod
dataDirectory: /data
members:
  2: zk2:2888:3888 # here
ensemble:
  standaloneEnabled: false
  reconfigEnabled: false
`);
  });
});
