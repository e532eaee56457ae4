/** The page "Services on Kubernetes" on a real API server: its commands, its examples, and its tokens at a real platform. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import {
  DEFAULT_PORT_RANGE,
  type RunningServer,
  startCorral,
  takeFreePorts,
  TestProcess,
} from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { apiVariablesOf, ControlPlane, needsKubernetes } from './control-plane.js';
import { blockOf, node } from './fixtures.js';

const WAIT_MS = 150_000;
const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');

const manual = (text: string): string => blockOf('operations/kubernetes.md', text);

describeWith('services on a Kubernetes API server', [needsCorral, needsKubernetes], () => {
  let cluster: ControlPlane;
  let member: RunningServer;
  let url: string;
  const programs: TestProcess[] = [];
  const inFolder = (path: string): string => join(cluster.directory, path);
  const get = async <T>(what: string): Promise<T> => JSON.parse(await cluster.sh(`kubectl get ${what} -o json`)) as T;
  const tokenOf = async (account: string, audience = 'corral'): Promise<string> =>
    (await cluster.sh(`kubectl create token ${account} --namespace shop --audience ${audience}`)).trim();
  const call = (token: string, path: string, body?: object): Promise<Response> =>
    fetch(`${url}/v1${path}`, {
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
  const registrationStatus = async (token: string, service: string): Promise<number> =>
    (await call(token, `/registry/services/${service}/instances`, { address: '127.0.0.1', port: 1 })).status;
  const operatorToken = (): string =>
    /CORRAL_TOKEN='?([^'\s]+)/.exec(readFileSync(inFolder('shop/operator/env'), 'utf8'))![1]!;

  /** Writes the chart's ConfigMap to files as a kubelet does, with the paths of the container moved into the test's folder. */
  async function mountAccounts(): Promise<void> {
    const { data } = await get<{ data: Record<string, string> }>('configmap corral-service-accounts');
    for (const [name, text] of Object.entries(data)) {
      const moved = text
        .replaceAll('/etc/corral-tokens', inFolder('shop/platform'))
        .replaceAll(/\/etc\/corral-(?:accounts|kubernetes)|\/dev\/shm/g, inFolder('mounted'));
      writeFileSync(inFolder(`mounted/${name}`), moved);
    }
  }

  beforeAll(async () => {
    cluster = new ControlPlane();
    await cluster.start();
    for (const folder of ['config', 'mounted']) mkdirSync(inFolder(folder));
    symlinkSync(join(repositoryRoot(), 'config/kubernetes'), inFolder('config/kubernetes'));
    await cluster.apply([node(1), node(2)]);
    // The API server has no cert-manager.
    await cluster.sh(blockOf('reference/chart.md', 'helm install').replace(/ \\\n *--set certificates\.issuer.*/, ''));
    await cluster.sh(blockOf('reference/chart.md', 'corral certificate corral-platform'));
    await cluster.sh(
      'kubectl create namespace shop; kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted',
    );
    writeFileSync(inFolder('accounts.yaml'), manual('# accounts.yaml'));
    for (const text of ['serviceAccounts.issuer=', 'nest-service.yaml', 'corral-run.yaml'])
      await cluster.sh(manual(text));

    member = await startCorral();
    const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    url = `http://127.0.0.1:${port}`;
    const auth = { tokenFile: inFolder('mounted/corral-tokens.yaml') };
    const platform = { connect: `127.0.0.1:${member.clientPort}`, http: { port }, grpc: { enabled: false }, auth };
    writeFileSync(inFolder('platform.yaml'), JSON.stringify({ platform }));
    await mountAccounts();
    writeFileSync(inFolder('mounted/ca.crt'), cluster.access.ca);
    writeFileSync(inFolder('mounted/token'), await cluster.sh('kubectl create token default'));
    programs.push(
      new TestProcess(
        'sh',
        [inFolder('mounted/start.sh'), process.execPath, CORRAL, 'platform', inFolder('platform.yaml')],
        { environment: apiVariablesOf(cluster.access) },
      ),
    );
    await until('the platform is ready', async () => (await fetch(`${url}/health/ready`)).ok, Boolean, WAIT_MS);
  }, 600_000);

  afterAll(async () => {
    for (const program of programs.reverse()) await program.stop();
    await member?.stop();
    await cluster?.stop();
  });

  it("gives a service account its grants and no others, beside the operator's token", async () => {
    const pricing = await tokenOf('pricing');
    const statuses = [
      await registrationStatus(pricing, 'pricing'),
      await registrationStatus(pricing, 'billing'),
      await registrationStatus(await tokenOf('default'), 'pricing'),
      await registrationStatus(await tokenOf('pricing', 'another'), 'pricing'),
      await registrationStatus(operatorToken(), 'any'),
    ];
    expect(statuses).toEqual([201, 403, 403, 401, 201]);
  });

  it('runs the command of the example for any program, which registers on its node and drains', async () => {
    type Deployment = { spec: { template: { spec: { containers: [{ command: string[] }] } } } };
    const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const { command } = (await get<Deployment>('deployment billing --namespace shop')).spec.template.spec.containers[0];
    const local = {
      '/var/run/secrets/corral': cluster.directory,
      '$(POD_NAME)': 'billing-1',
      '$(POD_IP)': '127.0.0.1',
      '8000': `${port}`,
    };
    const words = command
      .slice(1)
      .map((word) =>
        word.replace(/\/var\/run\/secrets\/corral|\$\(\w+\)|8000/, (found) => local[found as keyof typeof local]),
      );
    writeFileSync(inFolder('token'), await tokenOf('billing'));
    const changes = [{ name: 'main', format: 'yaml', content: 'workers: 4' }];
    await call(operatorToken(), '/config/namespaces/shop/applications/billing/releases', { changes });
    const program = `require('http').createServer((_, response) => response.end(process.env.WORKERS)).listen(${port}, '127.0.0.1')`;
    const environment = { CORRAL_URL: url, CORRAL_HOST_NAME: 'node-1' };
    const run = new TestProcess(process.execPath, [CORRAL, ...words, process.execPath, '--eval', program], {
      environment,
    });
    programs.push(run);
    const instances = async () =>
      ((await (await call(operatorToken(), '/registry/services/billing/instances')).json()) as { instances: unknown[] })
        .instances;
    expect(await until('it is registered', instances, ({ length }) => length > 0, WAIT_MS)).toMatchObject([
      { id: 'billing-1', host: 'node-1', status: 'UP' },
    ]);
    expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe('4');
    await run.stop();
    await until('it has left', instances, ({ length }) => length === 0);
    expect(run.output).toMatch(/drain/);
  });

  it('follows a changed grant without a restart', async () => {
    const grants = JSON.stringify({ 'shop/default': [{ role: 'writer', services: 'pricing' }] });
    await cluster.sh(
      `helm upgrade corral config/kubernetes/chart --reuse-values --set-json 'serviceAccounts.grants=${grants}'`,
    );
    await mountAccounts();
    const token = await tokenOf('default');
    expect(
      await until(
        'the grant is in force',
        () => registrationStatus(token, 'pricing'),
        (status) => status !== 403,
      ),
    ).toBe(201);
  });

  it('lets kubectl drain take one replica at a time, without further flags', async () => {
    type Pods = { items: { metadata: { name: string }; spec: { nodeName?: string } }[] };
    const { items } = await until(
      'the pods of both examples have a node',
      () => get<Pods>('pods --namespace shop'),
      (pods) => pods.items.filter(({ spec }) => spec.nodeName).length === 6,
      WAIT_MS,
    );
    // A kubelet would report this.
    const status = JSON.stringify({ status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } });
    const names = items.map(({ metadata }) => metadata.name);
    await cluster.sh(`kubectl patch pods ${names.join(' ')} --namespace shop --subresource status --patch '${status}'`);
    await cluster.sh(
      'kubectl wait pdb --all --namespace shop --for jsonpath={.status.disruptionsAllowed}=1 --timeout 150s',
    );
    expect(await cluster.sh(`${manual('kubectl drain').trim()} --dry-run=client`)).toContain('node/node-1 drained');

    const evict = (name: string) => {
      writeFileSync(
        inFolder('eviction.json'),
        JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } }),
      );
      return cluster.sh(`kubectl create --raw /api/v1/namespaces/shop/pods/${name}/eviction --filename eviction.json`);
    };
    const [first, second] = names.filter((name) => name.startsWith('pricing-'));
    await evict(first!);
    await expect(evict(second!)).rejects.toThrow('disruption budget');
  });

  it('accepts tokens of both keys when the cluster begins to sign with a new one', async () => {
    const before = await tokenOf('pricing');
    await cluster.rotateSigningKey();
    for (const token of [await tokenOf('pricing'), before])
      expect(await registrationStatus(token, 'pricing')).toBe(201);
  });
});
