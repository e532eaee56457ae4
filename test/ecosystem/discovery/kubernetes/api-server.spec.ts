/** The chart and the manual's commands, on a real API server with its controllers and scheduler. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { ControlPlane, needsKubernetes } from './control-plane.js';
import { blockOf, node, storageClass, volume } from './fixtures.js';

const IDS = [1, 2, 3, 4, 5];
const WAIT_MS = 150_000;

const manual = (text: string): string => blockOf('reference/chart.md', text);

describeWith('the chart on a Kubernetes API server', [needsCorral, needsKubernetes], () => {
  let cluster: ControlPlane;
  const list = async (what: string, path: string): Promise<string[]> =>
    (await cluster.sh(`sleep 0.5; kubectl get ${what} -o jsonpath='{range .items[*]}${path}{"\\n"}{end}'`))
      .split('\n')
      .slice(0, -1);
  const scheduled = (app: string, count: number, namespace = 'default') =>
    until(
      `${count} pods of ${app} have a node`,
      () => list(`pods -n ${namespace} -l app=${app}`, '{.spec.nodeName}'),
      (nodes) => nodes.filter(Boolean).length === count,
      WAIT_MS,
    );

  beforeAll(async () => {
    cluster = new ControlPlane();
    await cluster.start();
    mkdirSync(join(cluster.directory, 'config'));
    symlinkSync(join(repositoryRoot(), 'config/kubernetes'), join(cluster.directory, 'config/kubernetes'));
    await cluster.apply([node(1), node(2), storageClass, ...IDS.map(volume)]);
    await cluster.sh('kubectl label namespace default pod-security.kubernetes.io/enforce=restricted');
  }, 600_000);
  afterAll(() => cluster?.stop());

  it('accepts the plain manifest without a warning', async () => {
    const apply = 'kubectl apply --dry-run=server --warnings-as-errors -f config/kubernetes/corral.yaml';
    expect(await cluster.sh(apply)).toContain('statefulset.apps/corral created');
  });

  it('installs as the manual says, under the restricted pod security standard, with one member on each node', async () => {
    // The API server has no cert-manager.
    await cluster.sh(manual('helm install').replace(/ \\\n *--set certificates\.issuer.*/, ''));
    await cluster.sh(manual('corral certificate corral-platform'));
    await scheduled('corral-platform', 2);
    await until(
      'the third member waits for a node',
      () => list('pods -l app=corral', '{.status.conditions[0].message}'),
      (messages) => messages.some((message) => message.includes("2 node(s) didn't match pod anti-affinity")),
      WAIT_MS,
    );
    await cluster.apply(IDS.slice(2).map(node));
    expect(new Set(await scheduled('corral', 3)).size).toBe(3);
    const ids = await list('pods -l app=corral', '{.metadata.labels.apps\\.kubernetes\\.io/pod-index}');
    expect(ids).toEqual(['1', '2', '3']);
    const mounted = await list('pods', '{.spec.volumes[*].secret.secretName}');
    expect(await list('secrets', '{.metadata.name}')).toEqual(expect.arrayContaining(mounted.join(' ').split(' ')));
  });

  it('grows the volumes, and then the ensemble, without replacing a pod', async () => {
    const pods = () => list('pods -l app=corral', '{.metadata.uid} {.metadata.labels.controller-revision-hash}');
    const before = await pods();
    await cluster.sh(manual('kubectl patch pvc'));
    // The rest of the block requires running pods.
    await cluster.sh(manual('--set members=5').split('\n')[0]!);
    const claims = await until(
      'five claims exist',
      () => list('pvc --selector app=corral', '{.spec.resources.requests.storage}'),
      ({ length }) => length === 5,
      WAIT_MS,
    );
    expect(claims).toEqual(IDS.map(() => '20Gi'));
    expect((await pods()).slice(0, 3)).toEqual(before);
    const [revision] = await list('statefulsets', '{.status.updateRevision}');
    expect(before.map((pod) => pod.split(' ')[1])).toEqual([revision, revision, revision]);
  });

  it('installs into another namespace with every option', async () => {
    const affinity = {
      nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-5'] }] }],
    };
    const values = {
      memberPerNode: false,
      dns: { enabled: true },
      consul: { enabled: true },
      ingress: { host: 'corral.example.net', className: 'nginx', tlsSecretName: 'web', annotations: { a: 'b' } },
      podAnnotations: { team: 'shop' },
      audit: { enabled: true },
      backup: { enabled: false },
      platformSecrets: ['corral-keys'],
      platformSettings: { config: { keyFile: '/etc/corral-secrets/corral-keys/keys' } },
      tracingEndpoint: 'http://127.0.0.1:4318',
      pods: { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: affinity } } },
    };
    await cluster.sh(`
      kubectl create namespace infra
      kubectl label namespace infra pod-security.kubernetes.io/enforce=restricted
      helm install mesh config/kubernetes/chart --namespace infra --set-json '${JSON.stringify(values)}'`);
    expect(await scheduled('mesh-platform', 2, 'infra')).toEqual(['node-5', 'node-5']);
    expect(await list('services -n infra', '{.metadata.name} {.spec.ports[*].port}')).toContain(
      'mesh-platform 8181 8182 8500 53 53',
    );
  });
});
