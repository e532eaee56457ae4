/** These programs read and write keys. Each runs unmodified, through a load balancer and with a team's token. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { CorralCluster, TOKEN } from './corral-cluster.js';
import { Programs } from './programs.js';
import { needsConsulTools, needsKeyClients, tool } from './tools.js';

const SOURCES = join(repositoryRoot(), 'test/ecosystem/consul/programs');
const LONG_MS = 600_000;

describeWith("the programs that use Consul's keys", [needsConsulTools, needsKeyClients, needsCorral], () => {
  const corral = new CorralCluster();
  let programs: Programs;
  const cli = (line: string): Promise<string> => programs.cli(corral.address, line);

  beforeAll(async () => {
    programs = new Programs([]);
    await corral.start();
  });

  afterAll(async () => {
    await programs.stop();
    await corral.stop();
  });

  it(
    'consul kv export returns the thousand keys of consul kv import',
    async () => {
      const entry = (key: string, value: Buffer | string, flags = 0) => ({
        key,
        flags,
        value: Buffer.from(value).toString('base64'),
      });
      const entries = [
        ...Array.from({ length: 995 }, (_, index) =>
          entry(`config/bulk/hosts/host-${index}.example.com`, `weight=${index}`),
        ),
        entry('config/bulk/', ''),
        entry('config/bulk/log.level', 'dot', 42),
        entry('config/bulk/log/level', 'slash'),
        entry('config/bulk/store', Buffer.of(255, 0)),
        entry('config/bulky', 'no application'),
      ].sort((a, b) => (a.key < b.key ? -1 : 1));
      await cli(`kv import @${programs.write('keys.json', JSON.stringify(entries))}`);
      expect(JSON.parse(await cli('kv export config/bulk'))).toEqual(entries);
      await cli('kv delete -recurse config/bulk');
      expect(JSON.parse(await cli('kv export config/bulk'))).toEqual([]);
    },
    LONG_MS,
  );

  it('@nestcloud/config reads types, reloads and writes', async () => {
    const put = (greeting: string) =>
      cli(`kv put config/nest @${programs.write('nest.yaml', `greeting: ${greeting}\ndebug: false\n`)}`);
    await put('hello');
    const application = programs.run(corral.address, [
      process.execPath,
      join(SOURCES, 'nestcloud.cjs'),
      tool('nestcloud'),
      'config/nest',
    ]);
    await application.untilOutput(/got \{"greeting":"hello","debug":false\}/);
    await put('ping');
    await until(
      'it has written its answer',
      () => cli('kv get config/nest'),
      (text) => text.includes('greeting: pong'),
    );
  });

  it(
    "Ansible's consul_kv module and lookup set, compare, read and remove keys",
    async () => {
      const variables = { consul_port: Number(corral.address.split(':')[1]), consul_token: TOKEN };
      const ansible = programs.run(corral.address, [
        ...[
          'env',
          `PYTHONPATH=${tool('ansible')}:${tool('python')}`,
          `ANSIBLE_HOME=${programs.directory}`,
          'LC_ALL=C.UTF-8',
        ],
        ...[tool('ansible/bin/ansible-playbook'), '-e', JSON.stringify(variables), join(SOURCES, 'keys-playbook.yml')],
      ]);
      const { code } = await ansible.ended();
      expect(code === 0 ? 'success' : ansible.output).toBe('success');
    },
    LONG_MS,
  );

  it('consul watch runs only the handler of the key that changes, also when its platform is killed', async () => {
    const runs = (name: string): Promise<number> =>
      readFile(join(programs.directory, name), 'utf8').then(({ length }) => length);
    const ran = (name: string, count: number) =>
      until(
        `${name} has run ${count} times`,
        () => runs(name),
        (seen) => seen >= count,
      );
    for (const name of ['quiet', 'busy']) {
      await cli(`kv put config/shop/${name} 0`);
      programs.run(corral.address, [
        tool('consul'),
        'watch',
        '-type=key',
        `-key=config/shop/${name}`,
        `echo >> ${name}`,
      ]);
      await ran(name, 1);
    }
    await cli('kv put config/shop/busy 1');
    await ran('busy', 2);
    await corral.publish('a release of other values');
    await corral.killPlatform();
    await cli('kv put config/shop/busy 2');
    await ran('busy', 3);
    await cli('kv put config/shop/quiet 1');
    await ran('quiet', 2);
    expect([await runs('quiet'), await runs('busy')]).toEqual([2, 3]);
  });
});
