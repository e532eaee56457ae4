import { beforeEach, describe, expect, it } from '@jest/globals';
import { type ProxyAnswer, type ProxyRequest, ProxySession } from './proxy-session.js';
import type { ResourceType } from './resource-type.js';
import type { ResourceSource, VersionedResource } from './subscription.js';

/** Resources that a test changes, the same for those that ask for all and those that ask by name. */
class Resources implements ResourceSource<VersionedResource> {
  readonly #versions = new Map<string, string>();

  set(type: ResourceType, name: string, version: string): void {
    this.#versions.set(`${type} ${name}`, version);
  }

  delete(type: ResourceType, name: string): void {
    this.#versions.delete(`${type} ${name}`);
  }

  all(type: ResourceType): readonly VersionedResource[] {
    const keys = [...this.#versions.keys()].filter((key) => key.startsWith(`${type} `));
    return keys.map((key) => this.get(type, key.slice(type.length + 1))!);
  }

  get(type: ResourceType, name: string): VersionedResource | undefined {
    const version = this.#versions.get(`${type} ${name}`);
    return version === undefined ? undefined : { name, version };
  }

  warming(routes: VersionedResource): VersionedResource {
    return routes;
  }
}

let resources: Resources;

beforeEach(() => {
  resources = new Resources();
  resources.set('cluster', 'tea', '1');
  resources.set('endpoints', 'tea', '1');
  resources.set('listener', 'outbound', '1');
  resources.set('routes', 'all', '1');
});

/** What a proxy reads from an answer. */
const shown = (answer: ProxyAnswer<VersionedResource> | undefined): string | undefined => {
  if (answer === undefined) return undefined;
  const names = [
    ...answer.resources.map(({ name, version }) => `${name}@${version}`),
    ...answer.removed.map((name) => `-${name}`),
  ];
  return [answer.type, ...names].join(' ');
};

/** An Envoy: it asks for all clusters and listeners, then for what those name, and accepts what it gets. */
class Envoy {
  readonly session: ProxySession<VersionedResource>;
  readonly #isIncremental: boolean;
  readonly #names = new Map<ResourceType, string[]>([
    ['cluster', []],
    ['listener', []],
  ]);
  readonly #asked = new Set<ResourceType>();

  constructor(variant: 'state-of-the-world' | 'incremental') {
    this.session = new ProxySession(variant);
    this.#isIncremental = variant === 'incremental';
  }

  /** Asks, or says what it makes of an answer. */
  say(type: ResourceType, nonce = '', error?: string): void {
    const names = this.#names.get(type) ?? [];
    const isFirst = !this.#asked.has(type);
    this.#asked.add(type);
    const request: ProxyRequest = this.#isIncremental
      ? { type, nonce, error, subscribe: isFirst ? names : [], unsubscribe: [] }
      : { type, nonce, error, names };
    this.session.receive(request);
  }

  /** Follows other resources by name. */
  want(type: ResourceType, names: string[]): void {
    const before = this.#names.get(type) ?? [];
    this.#names.set(type, names);
    if (!this.#asked.has(type) || !this.#isIncremental) return this.say(type);
    const subscribe = names.filter((name) => !before.includes(name));
    this.session.receive({ type, nonce: '', subscribe, unsubscribe: before.filter((name) => !names.includes(name)) });
  }

  /** Accepts everything until there is nothing more, and returns what came. */
  accept(): string[] {
    const seen: string[] = [];
    for (;;) {
      const answer = this.session.next(resources);
      if (answer === undefined) return seen;
      seen.push(shown(answer)!);
      this.say(answer.type, answer.nonce);
    }
  }

  /** Has all that there is. */
  start(): this {
    for (const type of ['cluster', 'listener'] as const) this.say(type);
    this.want('endpoints', ['tea']);
    this.want('routes', ['all']);
    this.accept();
    return this;
  }
}

describe.each(['state-of-the-world', 'incremental'] as const)('a stream of the variant %s', (variant) => {
  it('sends what is asked for, clusters and endpoints before listeners and routes', () => {
    const envoy = new Envoy(variant);
    envoy.say('listener');
    envoy.say('cluster');
    envoy.want('routes', ['all']);
    envoy.want('endpoints', ['tea']);
    expect(envoy.accept()).toEqual(['cluster tea@1', 'endpoints tea@1', 'listener outbound@1', 'routes all@1']);
    expect(envoy.session.verdict).toEqual({});
  });

  it('sends a change of one resource alone, and nothing when nothing changed', () => {
    const envoy = new Envoy(variant).start();
    envoy.want('endpoints', ['tea', 'milk']);
    resources.set('endpoints', 'milk', '1');
    envoy.accept();
    resources.set('endpoints', 'milk', '2');
    envoy.session.touch('endpoints', 'milk');
    expect(envoy.accept()).toEqual(['endpoints milk@2']);
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual([]);
  });

  it('answers at once for what does not exist, and sends it when it does', () => {
    const session = new ProxySession<VersionedResource>(variant);
    const names = ['milk'];
    session.receive({ type: 'routes', nonce: '', ...(variant === 'incremental' ? { subscribe: names } : { names }) });
    const empty = session.next(resources)!;
    expect(shown(empty)).toBe(variant === 'incremental' ? 'routes -milk' : 'routes');
    session.receive({ type: 'routes', nonce: empty.nonce, ...(variant === 'incremental' ? {} : { names }) });
    expect(session.next(resources)).toBeUndefined();
    resources.set('routes', 'milk', '1');
    session.touch('routes', 'milk');
    expect(shown(session.next(resources))).toBe('routes milk@1');
  });

  it('sends routes to a new cluster once the proxy has the cluster with its endpoints', () => {
    const envoy = new Envoy(variant).start();
    resources.set('cluster', 'tea/v2', '1');
    resources.set('endpoints', 'tea/v2', '1');
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual([variant === 'incremental' ? 'cluster tea/v2@1' : 'cluster tea@1 tea/v2@1']);
    expect(envoy.session.verdict).toBeUndefined();
    envoy.want('endpoints', ['tea', 'tea/v2']);
    expect(envoy.accept()).toEqual(['endpoints tea/v2@1', 'routes all@2']);
  });

  it('removes a cluster once the proxy has the routes that no longer lead to it', () => {
    resources.set('cluster', 'tea/v2', '1');
    const envoy = new Envoy(variant).start();
    envoy.want('endpoints', ['tea', 'tea/v2']);
    envoy.accept();
    resources.delete('cluster', 'tea/v2');
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    const last = variant === 'incremental' ? 'cluster -tea/v2' : 'cluster tea@1';
    expect(envoy.accept()).toEqual(['routes all@2', last]);
  });

  it('fills a changed cluster with its endpoints again', () => {
    const envoy = new Envoy(variant).start();
    resources.set('cluster', 'tea', '2');
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual(['cluster tea@2', 'endpoints tea@1']);
  });

  it('tells why the proxy rejected an answer, until it accepts a better one', () => {
    const envoy = new Envoy(variant).start();
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    const bad = envoy.session.next(resources)!;
    envoy.say('routes', bad.nonce, 'no such header');
    expect(envoy.session.verdict).toEqual({ error: 'routes: no such header' });
    expect(envoy.accept()).toEqual([]);
    resources.set('routes', 'all', '1');
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual(['routes all@1']);
    expect(envoy.session.verdict).toEqual({});
  });

  it('says nothing of an older answer while the proxy has to take a newer one', () => {
    const envoy = new Envoy(variant).start();
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    envoy.say('routes', envoy.session.next(resources)!.nonce, 'no such header');
    resources.set('cluster', 'tea', '2');
    resources.set('routes', 'all', '3');
    envoy.session.touchAll();
    expect(shown(envoy.session.next(resources))).toBe('cluster tea@2');
    expect(envoy.session.verdict).toBeUndefined();
  });

  it('leaves a proxy the clusters of its old routes while it rejects the new ones', () => {
    const envoy = new Envoy(variant).start();
    resources.delete('cluster', 'tea');
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    const bad = envoy.session.next(resources)!;
    expect(shown(bad)).toBe('routes all@2');
    envoy.say('routes', bad.nonce, 'no such header');
    expect(envoy.accept()).toEqual([]);
    resources.set('routes', 'all', '3');
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual(['routes all@3', variant === 'incremental' ? 'cluster -tea' : 'cluster']);
  });

  it('goes on sending routes while the proxy rejects one cluster, and reports that until it is repaired', () => {
    const envoy = new Envoy(variant).start();
    const rejectVault = (): void => {
      envoy.session.touchAll();
      const answer = envoy.session.next(resources)!;
      expect(shown(answer)).toContain('vault@1');
      envoy.say('cluster', answer.nonce, 'vault: no such file');
    };
    resources.set('cluster', 'vault', '1');
    rejectVault();
    resources.set('cluster', 'milk', '1');
    resources.set('endpoints', 'milk', '1');
    resources.set('routes', 'all', '2');
    rejectVault();
    envoy.want('endpoints', ['tea', 'milk']);
    expect(envoy.accept()).toEqual(['endpoints milk@1', 'routes all@2']);
    expect(envoy.session.verdict).toEqual({ error: 'cluster: vault: no such file' });
    resources.delete('cluster', 'vault');
    envoy.session.touchAll();
    envoy.accept();
    expect(envoy.session.verdict).toEqual({});
  });

  it('stops waiting for a cluster whose endpoints the proxy never asks for', () => {
    const envoy = new Envoy(variant).start();
    resources.set('cluster', 'static', '1');
    resources.set('routes', 'all', '2');
    envoy.session.touchAll();
    expect(envoy.accept()).toEqual([expect.stringContaining('static@1')]);
    expect(envoy.session.isWarming).toBe(true);
    envoy.session.endWarming();
    expect(envoy.accept()).toEqual(['routes all@2']);
    expect(envoy.session.verdict).toEqual({});
  });

  it('has one answer of a kind on its way, so a slow proxy skips what is outdated', () => {
    const envoy = new Envoy(variant).start();
    resources.set('endpoints', 'tea', '2');
    envoy.session.touch('endpoints', 'tea');
    const slow = envoy.session.next(resources)!;
    for (const version of ['3', '4']) {
      resources.set('endpoints', 'tea', version);
      envoy.session.touch('endpoints', 'tea');
      expect(envoy.session.next(resources)).toBeUndefined();
    }
    envoy.say('endpoints', slow.nonce);
    expect(envoy.accept()).toEqual(['endpoints tea@4']);
  });
});

it('ignores a state-of-the-world request for an outdated answer', () => {
  const session = new ProxySession<VersionedResource>('state-of-the-world');
  session.receive({ type: 'endpoints', nonce: '', names: ['tea'] });
  const first = session.next(resources)!;
  session.receive({ type: 'endpoints', nonce: first.nonce, names: ['tea'] });
  resources.set('endpoints', 'tea', '2');
  session.touch('endpoints', 'tea');
  const second = session.next(resources)!;
  session.receive({ type: 'endpoints', nonce: first.nonce, names: [] });
  session.receive({ type: 'endpoints', nonce: second.nonce, names: ['tea'] });
  expect(session.next(resources)).toBeUndefined();
  resources.set('endpoints', 'tea', '3');
  session.touch('endpoints', 'tea');
  expect(shown(session.next(resources))).toBe('endpoints tea@3');
});

it('sends a proxy that comes back only what changed since its last stream', () => {
  resources.set('cluster', 'milk', '2');
  resources.set('endpoints', 'milk', '1');
  const session = new ProxySession<VersionedResource>('incremental');
  session.receive({ type: 'cluster', nonce: '', subscribe: [], brought: { tea: '1', milk: '1', sugar: '1' } });
  const changed = session.next(resources)!;
  expect(shown(changed)).toBe('cluster milk@2');
  session.receive({ type: 'cluster', nonce: changed.nonce, subscribe: [] });
  const brought = { tea: '1', milk: '1' };
  session.receive({ type: 'endpoints', nonce: '', subscribe: ['tea', 'milk'], brought });
  const empty = session.next(resources)!;
  expect(shown(empty)).toBe('endpoints');
  session.receive({ type: 'endpoints', nonce: empty.nonce, subscribe: [] });
  expect(shown(session.next(resources))).toBe('cluster -sugar');
});

it('counts the names of a proxy that follows and drops ever new ones, and reads no answer', () => {
  const session = new ProxySession<VersionedResource>('incremental');
  for (const name of ['a', 'b', 'c']) {
    session.receive({ type: 'endpoints', nonce: '', subscribe: [name] });
    session.receive({ type: 'endpoints', nonce: '', unsubscribe: [name] });
  }
  expect(session.nameCount('endpoints')).toBe(3);
  session.next(resources);
  expect(session.nameCount('endpoints')).toBe(0);
});
