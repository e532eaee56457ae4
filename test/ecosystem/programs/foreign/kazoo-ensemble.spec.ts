/** kazoo's own tests that require several members, reconfiguration or SASL, on an ensemble that is set up as kazoo's harness does it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { digestOf, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { KAZOO_ON_ENSEMBLE } from './kazoo/excluded.js';
import { type KazooServer, runKazooTests } from './kazoo/run.js';
import { needsKazoo } from './support/tools.js';

const JAAS = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_jaasuser="jaas_password"; };';

describeWith("kazoo's tests of an ensemble", [needsCorral, needsKazoo], () => {
  let directory: string;
  let ensemble: ProcessEnsemble;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'corral-jaas-'));
    writeFileSync(join(directory, 'jaas.conf'), JAAS);
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      configLines: [
        'reconfigEnabled=true',
        '4lw.commands.whitelist=*',
        `DigestAuthenticationProvider.superDigest=${digestOf('super', 'test')}`,
        `java.security.auth.login.config=${join(directory, 'jaas.conf')}`,
      ],
    });
  });

  afterAll(async () => {
    await ensemble?.stop();
    rmSync(directory, { recursive: true });
  });

  function controlOf(id: number): KazooServer {
    let isRunning = true;
    return {
      clientPort: ensemble.clientPort(id),
      start: async () => {
        if (!isRunning) await ensemble.startMember(id);
        isRunning = true;
      },
      stop: async () => {
        isRunning = false;
        await ensemble.stopMember(id);
      },
    };
  }

  async function expectToPass(selected: readonly string[], ids: readonly number[]): Promise<void> {
    const modules = [...new Set(selected.map((test) => test.slice(0, test.indexOf('.py'))))];
    const outcomes = await runKazooTests(ids.map(controlOf), { modules, selected });
    const passed = selected.map((test) => [test, { passed: true, detail: '' }]);
    expect(Object.fromEntries(outcomes)).toEqual(Object.fromEntries(passed));
  }

  it('log in with SASL', () => expectToPass(KAZOO_ON_ENSEMBLE.sasl, ensemble.ids));

  it('stop members', () => expectToPass(KAZOO_ON_ENSEMBLE.stoppedMembers, ensemble.ids));

  it('reconfigure through a follower', async () => {
    const leader = await ensemble.untilServing();
    await expectToPass(KAZOO_ON_ENSEMBLE.reconfig, [ensemble.ids.find((id) => id !== leader)!]);
  });
});
