/** The manifest for users without Helm is what the chart makes. */
import { expect, it } from '@jest/globals';
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith } from '../../../harness/requirements.js';
import { readManifest } from './kubernetes-pods.js';

const needsHelm = (): string | undefined =>
  spawnSync('helm', ['version']).status === 0 ? undefined : 'helm is missing (conda-forge: kubernetes-helm)';
const CHART = join(repositoryRoot(), 'config/kubernetes/chart');
const render = (...options: string[]): string =>
  execFileSync('helm', ['template', 'corral', CHART, '--set', 'backup.enabled=true', ...options], {
    encoding: 'utf8',
  });

/** Kubernetes restarts the members when this changes. */
const memberPodOf = (text: string): unknown =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as { readonly kind: string; readonly spec: { readonly template: unknown } })
    .find(({ kind }) => kind === 'StatefulSet')?.spec.template;

const resourceOf = (text: string, kind: string, name: string): unknown =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as { readonly kind: string; readonly metadata: { readonly name: string } })
    .find((resource) => resource.kind === kind && resource.metadata.name === name);
const platformSettingsOf = (text: string): unknown =>
  parse((resourceOf(text, 'ConfigMap', 'corral') as { data: Record<string, string> }).data['platform.yaml']!);
const podWith = (spec: object) => ({ spec: { template: { spec } } });

describeWith('the chart', [needsHelm], () => {
  it('makes config/kubernetes/corral.yaml with the defaults and backups', () => {
    expect(readManifest()).toBe(render());
  });

  it('does not restart members when their number changes, and has new ones follow first', () => {
    const larger = render('--set', 'members=5');
    expect(memberPodOf(larger)).toEqual(memberPodOf(render()));
    expect(larger).toMatch(/server\.3=corral-3\.corral:2888:3888\n *server\.4=corral-4\.corral:2888:3888:observer/);
    expect(render('--set', 'members=5', '--set', 'initialMembers=5')).not.toContain(':observer');
  });

  it('names members and platforms as other namespaces do', () => {
    const text = render('--namespace', 'infra', '--set', 'certificates.issuer.name=internal');
    const names = (host: string) => expect.arrayContaining([host, `${host}.infra`, `${host}.infra.svc.cluster.local`]);
    expect(resourceOf(text, 'Certificate', 'corral')).toMatchObject({ spec: { dnsNames: names('corral-3.corral') } });
    const platform = names('corral-platform');
    expect(resourceOf(text, 'Certificate', 'corral-platform')).toMatchObject({ spec: { dnsNames: platform } });
    expect(platformSettingsOf(text)).toMatchObject({ platform: { http: { hostNames: platform } } });
  });

  it("adds pods.affinity to the chart's own", () => {
    const required = 'requiredDuringSchedulingIgnoredDuringExecution';
    const nodeAffinity = {
      [required]: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'ssd', operator: 'Exists' }] }] },
    };
    const term = { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'kafka' } } };
    const affinity = { nodeAffinity, podAntiAffinity: { [required]: [term] } };
    const text = render('--set-json', `pods=${JSON.stringify({ affinity })}`);
    const both = [term, { topologyKey: 'kubernetes.io/hostname' }];
    expect(resourceOf(text, 'StatefulSet', 'corral')).toMatchObject(
      podWith({ affinity: { nodeAffinity, podAntiAffinity: { [required]: both } } }),
    );
    expect(resourceOf(text, 'Deployment', 'corral-platform')).toMatchObject(podWith({ affinity }));
  });

  it('renders each field of a pod once, with the given value', () => {
    const pods = { securityContext: { runAsUser: 2000, runAsNonRoot: false }, terminationGracePeriodSeconds: 60 };
    const text = render('--set-json', `pods=${JSON.stringify(pods)}`);
    expect(parseAllDocuments(text).flatMap(({ errors }) => errors)).toEqual([]);
    const merged = podWith({ ...pods, securityContext: { ...pods.securityContext, fsGroup: 1000 } });
    expect(resourceOf(text, 'StatefulSet', 'corral')).toMatchObject(merged);
    expect(resourceOf(text, 'Deployment', 'corral-platform')).toMatchObject(merged);
  });

  it('sets variables, and keeps a terminating platform serving', () => {
    const env = [{ name: 'NODE_OPTIONS', value: '--max-old-space-size=1536' }];
    const text = render('--set-json', `platformEnv=${JSON.stringify(env)},memberEnv=${JSON.stringify(env)}`);
    expect(resourceOf(text, 'StatefulSet', 'corral')).toMatchObject(
      podWith({ containers: [{ env: expect.arrayContaining(env) }] }),
    );
    expect(resourceOf(text, 'Deployment', 'corral-platform')).toMatchObject(
      podWith({
        containers: [
          { env: expect.arrayContaining(env), lifecycle: { preStop: { exec: { command: ['sleep', '5'] } } } },
        ],
      }),
    );
    expect(render('--set', 'platformPreStopSeconds=0')).not.toContain('preStop');
  });

  it('accepts a key of its own at the top of a values file, and warns that it has no effect', () => {
    const install = [
      'install',
      'corral',
      CHART,
      '--dry-run=client',
      '--set',
      'backup.enabled=false,member=5,global.team=shop,enabled=true,initialMembers=3',
    ];
    const warnings = execFileSync('helm', install, { encoding: 'utf8' }).match(/^WARNING.*/gm);
    expect(warnings).toEqual([expect.stringContaining('no value "member"')]);
    expect(render('--set', 'member=5')).toBe(render());
  });

  it.each([
    ['storage.class=fast', 'class'],
    ['members=three', 'members'],
    ['serviceAccounts.grants.pricing[0].role=writer', 'pricing'],
    ['serviceAccounts.grants.shop/pricing[0].role=owner', 'role'],
    [
      'serviceAccounts.grants.shop/pricing[0].role=reader,serviceAccounts.grants.shop/pricing[0].locks=a',
      'requires serviceAccounts.issuer',
    ],
  ])('rejects %s', (value, cause) => {
    const { status, stderr } = spawnSync('helm', ['template', CHART, '--set', 'backup.enabled=true', '--set', value], {
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([1, expect.stringContaining(cause)]);
  });

  it('asks whether to take backups', () => {
    expect(spawnSync('helm', ['template', CHART], { encoding: 'utf8' }).stderr).toContain('would have no backups');
    expect(render('--set', 'backup.enabled=false')).not.toContain('CronJob');
  });

  it('renders without the values that an upgrade from an earlier chart lacks', () => {
    const names = ['serviceAccounts', 'consul', 'ingress', 'serviceMonitor', 'podAnnotations'];
    expect(render('--set', names.map((name) => `${name}=null`).join())).toBe(render());
  });

  it('annotates the pods, and tells them their node', () => {
    const text = render('--set-json', 'podAnnotations={"example.net/team":"shop: a"}');
    const annotations = { 'example.net/team': 'shop: a', 'checksum/configuration': expect.any(String) };
    const node = { name: 'CORRAL_HOST_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } };
    const template = { metadata: { annotations }, spec: { containers: [{ env: expect.arrayContaining([node]) }] } };
    expect(resourceOf(text, 'StatefulSet', 'corral')).toMatchObject({ spec: { template } });
    expect(resourceOf(text, 'Deployment', 'corral-platform')).toMatchObject({ spec: { template } });
  });

  it("lets the user's own CORRAL_HOST_NAME replace the node's name", () => {
    const own = JSON.stringify([{ name: 'CORRAL_HOST_NAME', value: 'rack-7' }]);
    const text = render('--set-json', `memberEnv=${own}`, '--set-json', `platformEnv=${own}`);
    expect(text.match(/.*CORRAL_HOST_NAME.*/g)).toEqual(Array(2).fill(expect.stringContaining('rack-7')));
  });

  it("opens Consul's port, and lets browsers use the host of the Ingress", () => {
    const text = render('--set', 'consul.enabled=true,ingress.host=corral.example.net');
    expect(platformSettingsOf(text)).toMatchObject({
      platform: { consul: { enabled: true }, http: { hostNames: expect.arrayContaining(['corral.example.net']) } },
    });
    const ports = expect.arrayContaining([{ name: 'consul', port: 8500 }]);
    expect(resourceOf(text, 'Service', 'corral-platform')).toMatchObject({ spec: { ports } });
    expect(resourceOf(text, 'Ingress', 'corral-platform')).toMatchObject({
      spec: { rules: [{ host: 'corral.example.net' }] },
    });
  });

  it.each([
    ['corral', 'corral', { port: 'admin', tlsConfig: { keySecret: { name: 'corral-monitoring' } } }],
    ['corral-platform', 'corral-platform-pods', { port: 'http', authorization: { credentials: { key: 'token' } } }],
  ])('has Prometheus scrape every pod of %s under the name that the alerts expect', (job, service, endpoint) => {
    const text = render('--set', 'serviceMonitor.enabled=true');
    const { metadata, spec } = resourceOf(text, 'Service', service) as {
      metadata: { labels: object };
      spec: { ports: unknown[] };
    };
    expect(spec.ports).toContainEqual(expect.objectContaining({ name: endpoint.port }));
    const relabelings = [{ targetLabel: 'job', replacement: job }];
    expect(resourceOf(text, 'ServiceMonitor', job)).toMatchObject({
      spec: { selector: { matchLabels: metadata.labels }, endpoints: [{ ...endpoint, scheme: 'https', relabelings }] },
    });
  });

  it('does not restart the platforms when a grant changes', () => {
    const platformsWith = (role: string): unknown => {
      const accounts = { issuer: 'https://cluster.example.net', grants: { 'shop/a': [{ role, services: 'a' }] } };
      return resourceOf(
        render('--set-json', `serviceAccounts=${JSON.stringify(accounts)}`),
        'Deployment',
        'corral-platform',
      );
    };
    expect(platformsWith('reader')).toEqual(platformsWith('writer'));
  });

  it('merges platform settings over its own', () => {
    const oidc = { issuer: 'https://login.example.net', audience: 'corral' };
    const text = render(
      '--set',
      'dns.enabled=true',
      '--set-json',
      `platformSettings=${JSON.stringify({ auth: { oidc } })}`,
    );
    expect(platformSettingsOf(text)).toMatchObject({
      platform: { auth: { oidc, tokenFile: '/etc/corral-tokens/tokens.yaml' }, dns: { enabled: true } },
    });
  });
});
