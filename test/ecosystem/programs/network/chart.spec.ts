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
const render = (...options: string[]): string =>
  execFileSync('helm', ['template', 'corral', join(repositoryRoot(), 'config/kubernetes/chart'), ...options], {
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
  it('makes config/kubernetes/corral.yaml with the defaults', () => {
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
