/** Envoy and proxyless gRPC, unmodified, behind a platform with a region. The instances say who got each call. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { corral } from '../../system/e2e/platform/command-in-process.js';
import { Stage } from '../../system/e2e/platform/stage.js';
import { DEFAULT_PORT_RANGE, returnPorts, startCorral, takeFreePorts } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { Caller } from './caller.js';
import { PricingInstance } from './pricing-instance.js';
import { needsMeshTools, tools } from './tools.js';

const [NEAR, FAR] = ['127.0.0.2', '127.0.0.3'];
const SAMPLE = 30;

describeWith('proxies in a region', [needsCorral, needsMeshTools], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-mesh-regions-'));
  const instances: PricingInstance[] = [];
  let callers: Caller[] = [];
  let envoy: Caller | undefined;
  let ports: readonly number[] = [];
  let stage: Stage;
  let client: Client;

  beforeAll(async () => {
    stage = new Stage(await startCorral());
    const { grpcAddress } = await stage.startPlatform({ CORRAL_PLATFORM_REGION: 'eu' });
    client = new Client({ connect: stage.connect, sessionTimeoutMs: 30_000 }).start();
    instances.push(await PricingInstance.start(new Registry(client, { region: 'eu' }), NEAR, 'v1'));
    instances.push(await PricingInstance.start(new Registry(client, { region: 'us' }), FAR, 'v1'));
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const listen = `127.0.0.1:${ports[0]}`;
    const bootstrap = async (name: string, ...flags: string[]): Promise<string> => {
      const { stdout } = await corral(['mesh', 'bootstrap', 'shop', '--id', name, '--platform', grpcAddress, ...flags]);
      writeFileSync(join(directory, name), stdout);
      return join(directory, name);
    };
    const forEnvoy = await bootstrap('envoy.yaml', '--listen', listen);
    const forGrpc = { GRPC_XDS_BOOTSTRAP: await bootstrap('grpc.json', '--for', 'grpc-node') };
    const script = [join(repositoryRoot(), 'test/ecosystem/mesh/call-service.cjs'), tools.nodeModules];
    const paced = { CALL_PAUSE_MS: '20' };
    envoy = new Caller(tools.envoy, ['-c', forEnvoy, '--use-dynamic-base-id', '--concurrency', '1', '-l', 'warn']);
    callers = [
      new Caller(process.execPath, [...script, listen, 'pricing'], paced),
      new Caller(process.execPath, [...script, 'xds:///pricing'], { ...forGrpc, ...paced }),
    ];
  }, 120_000);

  afterAll(async () => {
    await Promise.all([...callers, envoy].map(async (caller) => caller?.stop()));
    for (const instance of instances) instance.stop();
    await client?.close();
    await stage?.stop();
    returnPorts(ports);
    rmSync(directory, { recursive: true, force: true });
  });

  const allHear = (address: string): Promise<unknown> =>
    Promise.all(
      callers.map((caller) =>
        caller.sees(
          `only ${address} answers`,
          (latest) => latest.filter((one) => one === `v1 ${address}`).length === SAMPLE,
        ),
      ),
    );

  it('call their own region, another while that is down, and return without a failed call', async () => {
    await allHear(NEAR);
    // What came before Envoy listened does not count.
    for (const caller of callers) caller.answers.length = 0;
    await instances[0]!.setStatus('DOWN');
    await allHear(FAR);
    await instances[0]!.setStatus('UP');
    await allHear(NEAR);
    expect(callers.flatMap(({ failures }) => failures)).toEqual([]);
  });

  it('call another region when their own instance is dead, but still registered', async () => {
    instances[0]!.stop();
    await allHear(FAR);
  });
});
