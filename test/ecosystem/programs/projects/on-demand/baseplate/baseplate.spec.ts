/** Reddit's baseplate: its live-data writer stores files in znodes, and its watcher copies them to disk. The tests build on each other. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildDirectory, needsPip } from '../../../foreign/support/tools.js';
import { digestOf } from '../../../../../harness/index.js';
import { describeWith } from '../../../../../harness/requirements.js';
import { ProjectProcess } from '../../support/project-process.js';
import { installPythonProject } from '../../support/python-project.js';
import { SESSION_TIMEOUT_MS, SETUP_TIMEOUT_MS, Stage, needsServer } from '../../support/stage.js';

const NAMES = ['flags', 'experiments'];
const SECRETS = { secrets: { zookeeper: { type: 'simple', value: 'live:secret' } }, vault: { token: '', url: '' } };
/** Only baseplate's account may read and write, so the watcher must authenticate again after it reconnects. */
const ACL = [{ perms: 31, scheme: 'digest', id: digestOf('live', 'secret') }];

describeWith('baseplate live data', [needsServer, needsPip], () => {
  const stage = new Stage();
  let directory: string;
  let python: string;
  let settingsFile: string;

  const createZnode = (name: string): Promise<string> =>
    stage.withClient((client) => client.create(`/${name}`, '{}', { acl: ACL }));

  const expectFile = (name: string, content: string): Promise<void> =>
    stage.eventually(async () => expect(await readFile(join(directory, name), 'utf8')).toBe(content));

  async function publishAndExpect(name: string, content: string): Promise<void> {
    const source = join(directory, 'source');
    await writeFile(source, content);
    await promisify(execFile)(python, ['-m', 'baseplate.lib.live_data.writer', settingsFile, source, `/${name}`]);
    await expectFile(name, content);
  }

  beforeAll(async () => {
    python = join(installPythonProject('on-demand/baseplate'), 'python');
    directory = buildDirectory('baseplate');
    settingsFile = join(directory, 'live-data.ini');
    await stage.start();
    await writeFile(join(directory, 'secrets.json'), JSON.stringify(SECRETS));
    const settings = [
      '[live-data]',
      `secrets.path = ${join(directory, 'secrets.json')}`,
      `zookeeper.hosts = ${stage.connectString}`,
      'zookeeper.credentials = zookeeper',
      `zookeeper.timeout = ${SESSION_TIMEOUT_MS} milliseconds`,
      ...NAMES.flatMap((name) => [`nodes.${name}.source = /${name}`, `nodes.${name}.dest = ${join(directory, name)}`]),
    ];
    await writeFile(settingsFile, settings.join('\n'));
    await createZnode('flags');
    stage.own(new ProjectProcess(python, ['-m', 'baseplate.sidecars.live_data_watcher', settingsFile]));
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('copies a protected znode and its changes to a file', async () => {
    await expectFile('flags', '{}');
    await publishAndExpect('flags', '{"checkout": 1}');
  });

  it('copies changes after the leader is killed', async () => {
    await stage.killLeader();
    await stage.leader();
    await publishAndExpect('flags', '{"checkout": 2}');
    await publishAndExpect('flags', '{"checkout": 3}');
  });

  it('copies a znode that did not exist before the kill', async () => {
    await createZnode('experiments');
    await publishAndExpect('experiments', '{"search": "b"}');
  });

  it('removes the file of a deleted znode', async () => {
    await stage.withClient((client) => client.delete('/flags'));
    await stage.eventually(async () => expect(existsSync(join(directory, 'flags'))).toBe(false));
  });
});
