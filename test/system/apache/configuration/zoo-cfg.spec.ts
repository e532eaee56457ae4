/** Corral and Apache ZooKeeper read the same zoo.cfg. `compare-files.ts` makes this comparison with real files. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { needsJavaCompiler } from '../../../ecosystem/programs/foreign/support/tools.js';
import { describeWith, needsApache } from '../../../harness/requirements.js';
import { differences } from './differences.js';
import { prepareZooCfg } from './prepare-zoo-cfg.js';
import { understoodByApache } from './understood-by-apache.js';
import { type Understood, understoodByCorral } from './understood-by-corral.js';

const THREE =
  'initLimit=5\nsyncLimit=2\nserver.1=127.0.0.1:1:2\nserver.2=127.0.0.2:1:2\nserver.3=127.0.0.3:1:2:observer\n';

const ALIKE = [
  'clientPort=2181',
  'tickTime=500\nclientPort = 2181\nmaxSessionTimeout: 90000',
  'clientPort=2181\nclientPortAddress=127.0.0.9\nadmin.serverPort=9990\nadmin.serverAddress=127.0.0.1',
  'clientPort=2181\nadmin.enableServer=false\nskipACL=yes\n4lw.commands.whitelist=stat,reconfig',
  `clientPort=2181\n${THREE}`,
  `clientPort=2181\nquorumListenOnAllIPs=true\n${THREE}`,
  `${THREE.replace('server.1=127.0.0.1:1:2', '$&:participant;127.0.0.1:2182')}`,
  `clientPort=2182\n${THREE.replace('server.1=127.0.0.1:1:2', '$&;2182')}`,
  'server.1=localhost:2888:3888;2181',
  'clientPort=2181\nserver.1=localhost:2888:3888',
  'clientPort=2181\nstandaloneEnabled=false\ninitLimit=5\nsyncLimit=2\nserver.1=127.0.0.1:2888:3888',
];

const REFUSED_BY_BOTH = [
  'clientPort=many',
  'clientPort=2181\nstandaloneEnabled=false',
  'clientPort=2181\nelectionAlg=0',
  `clientPort=2181\n${THREE.replace('server.1=127.0.0.1:1:2', '$&;2182')}`,
];

describeWith('a zoo.cfg means to Corral what it means to Apache ZooKeeper', [needsApache, needsJavaCompiler], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-read-'));
  const texts = [...ALIKE, ...REFUSED_BY_BOTH];
  const files = texts.map((text, at) => prepareZooCfg(join(directory, String(at)), `dataDir=/data\n${text}\n`));
  let apache: Understood[];

  beforeAll(() => {
    apache = understoodByApache(files);
  });
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  it.each(texts.map((text, at) => [text, at] as const))('%j', async (_text, at) => {
    const corral = await understoodByCorral(files[at]!);
    expect(differences(corral, apache[at]!)).toEqual([]);
    expect(corral['refused'] !== undefined).toBe(at >= ALIKE.length);
  });
});
