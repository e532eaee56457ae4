/** kazoo's own tests: whatever passes on Apache ZooKeeper passes on Corral, over TLS too. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { needsOpenssl } from '../../../system/apache/client/certificates.js';
import type { ServerKind } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { KAZOO_EXCLUDED, KAZOO_ON_ENSEMBLE } from './kazoo/excluded.js';
import { type KazooOutcomes, runKazooTests } from './kazoo/run.js';
import { ClientTls } from './support/client-tls.js';
import { ControlledServer } from './support/controlled-server.js';
import { needsKazoo } from './support/tools.js';

const SUITE_TIMEOUT_MS = 900_000;

const EXCLUDED = [...Object.keys(KAZOO_EXCLUDED), ...Object.values(KAZOO_ON_ENSEMBLE).flat()];

/** The modules that also run over TLS. They are few, because kazoo reads all CAs of the system for each connection. */
const TLS_MODULES =
  process.env['CORRAL_KAZOO_TLS'] === 'all' ? undefined : ['test_counter', 'test_lock', 'test_watchers'];

describeWith("kazoo's own tests", [needsApache, needsCorral, needsKazoo, needsOpenssl], () => {
  const servers: ControlledServer[] = [];
  let onApache: KazooOutcomes;
  let onCorral: KazooOutcomes;
  let overTls: KazooOutcomes;

  const runOn = async (kind: ServerKind, tls?: ClientTls): Promise<KazooOutcomes> => {
    const server = await ControlledServer.start(kind, tls?.serverSettings);
    servers.push(server);
    return runKazooTests([server], { excluded: EXCLUDED, ...(tls && { modules: TLS_MODULES, caFile: tls.caFile }) });
  };

  beforeAll(async () => {
    // The three runs share the machine, because kazoo's tests mostly wait.
    const runs = [runOn('apache'), runOn('corral'), runOn('corral', new ClientTls())] as const;
    [onApache, onCorral, overTls] = await Promise.all(runs);
  }, SUITE_TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.close()));
  });

  it('runs more than 400 tests on Apache ZooKeeper, nearly all of which pass', () => {
    expect(onApache.size).toBeGreaterThan(400);
    expect(failing(onApache).length).toBeLessThan(onApache.size * 0.02);
  });

  it('passes on Corral wherever it passes on Apache ZooKeeper', () => {
    expect(failingOnlyOnCorral([...onApache.keys()], onCorral)).toEqual({});
  });

  it('passes over TLS as well', () => {
    expect(overTls.size).toBeGreaterThan(50);
    expect([...overTls.keys()].filter((test) => !onApache.has(test))).toEqual([]);
    expect(failingOnlyOnCorral([...overTls.keys()], overTls)).toEqual({});
  });

  /** The tests that pass on Apache alone, with what went wrong. */
  function failingOnlyOnCorral(tests: readonly string[], outcomes: KazooOutcomes): Record<string, string> {
    const failed = tests.filter((test) => onApache.get(test)?.passed === true && outcomes.get(test)?.passed !== true);
    return Object.fromEntries(failed.map((test) => [test, outcomes.get(test)?.detail ?? 'did not run']));
  }
});

/** The names of the tests that did not pass. */
function failing(outcomes: KazooOutcomes): string[] {
  return [...outcomes].filter(([, { passed }]) => !passed).map(([test]) => test);
}
