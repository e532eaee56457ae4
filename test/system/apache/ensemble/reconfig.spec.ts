/** An ensemble of both kinds is changed under load: by kazoo, by ZooKeeper's own command line and by corral. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, it } from '@jest/globals';
import { Load } from '../../chaos/ensemble/load.js';
import { verdictOn } from '../../chaos/ensemble/verdict.js';
import { until } from '../../../harness/until.js';
import { javaCommand } from '../../../ecosystem/programs/foreign/support/java.js';
import { needsKazoo, PYTHON } from '../../../ecosystem/programs/foreign/support/tools.js';
import { digestOf, RunningProgram, ProcessEnsemble } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const PORTS = { first: 22_500, last: 22_699 };
const PROGRAM = join(repositoryRoot(), 'test/system/apache/ensemble/reconfig.py');
const CREDENTIALS = 'super:secret';
const CONFIG_LINES = [
  'reconfigEnabled=true',
  `DigestAuthenticationProvider.superDigest=${digestOf('super', 'secret')}`,
];

describeWith('a reconfig', [needsApache, needsCorral, needsKazoo], () => {
  let ensemble: ProcessEnsemble | undefined;
  let load: Load | undefined;

  afterEach(async () => {
    await load?.stop();
    await ensemble?.stop();
  });

  it('makes five members of three and three of five, the leader among those that leave, and loses no write', async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['apache', 'corral', 'corral'],
      ports: PORTS,
      configLines: CONFIG_LINES,
    });
    const { clientPorts } = ensemble;
    load = await Load.start(clientPorts, 4, [clientPorts[0]!]);
    const { told } = load;
    const moreWrites = async (): Promise<void> => {
      const before = told.writes.length;
      await until(
        'writes are answered',
        async () => told.writes.length,
        (count) => count > before + 50,
      );
    };

    const added = [await ensemble.addMember('corral'), await ensemble.addMember('corral')];
    const joining = added.map(({ line }) => line).join(',');
    const { stdout } = await promisify(execFile)(PYTHON, [
      PROGRAM,
      `127.0.0.1:${clientPorts[1]!}`,
      CREDENTIALS,
      joining,
    ]);
    expect(stdout.match(/^server\.\d/gm)).toHaveLength(5);
    await moreWrites();

    const leader = await ensemble.leader();
    const leaving = [leader, leader === 1 ? 2 : 1];
    const java = javaCommand(
      '',
      'org.apache.zookeeper.ZooKeeperMain',
      ['-server', `127.0.0.1:${clientPorts[1]!}`],
      60_000,
    );
    const zkCli = promisify(execFile)(java.command, [...java.arguments], { timeout: java.timeoutMs });
    zkCli.child.stdin!.end(`addauth digest ${CREDENTIALS}\nreconfig -remove ${leaving.join(',')}\nquit\n`);
    expect((await zkCli).stdout).toContain('Committed new configuration');
    await moreWrites();
    for (const id of leaving) await ensemble.stopMember(id, 'SIGKILL');
    await moreWrites();

    const rest = ensemble.ids.filter((id) => !leaving.includes(id));
    const next = await until(
      'a member leads',
      () => ensemble!.leader(),
      () => true,
    );
    const successor = rest.find((id) => id !== next && id > 1)!;
    const server = `127.0.0.1:${ensemble.clientPort(next)}`;
    const authFile = join(ensemble.dataDirectory(next), 'auth');
    writeFileSync(authFile, `digest:${CREDENTIALS}\n`, { mode: 0o600 });
    const lead = ['members', 'lead', String(successor), '--server', server, '--auth-file', authFile];
    const corral = new RunningProgram('apps/cli/bin/corral.js', lead);
    await corral.ended();
    expect(corral.output).toContain(`member ${successor} takes over`);
    await until(
      'the successor leads',
      () => ensemble!.leader(),
      (id) => id === successor,
    );
    await moreWrites();

    await load.stop();
    await ensemble.untilServing(rest);
    expect(
      await verdictOn(
        told,
        rest.map((id) => ensemble!.clientPort(id)),
      ),
    ).toEqual([]);
  });
});
