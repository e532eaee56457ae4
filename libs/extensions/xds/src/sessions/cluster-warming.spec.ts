import { beforeEach, describe, expect, it } from '@jest/globals';
import { ProxySession } from './proxy-session.js';
import type { ResourceType } from './resource-type.js';
import type { ResourceSource, VersionedResource } from './subscription.js';

/** The routes to a service, of which a test says where they lead. */
class Resources implements ResourceSource<VersionedResource> {
  clusters: readonly string[] = ['tea'];

  all(): readonly VersionedResource[] {
    return [];
  }

  get(type: ResourceType, name: string): VersionedResource {
    return type === 'routes' ? routesTo(this.clusters) : { name, version: '1' };
  }

  warming({ clusters = [], version }: VersionedResource, added: readonly string[]): VersionedResource {
    return { name: 'tea', version: `${version}, warming ${added.join()}`, clusters: [...clusters, ...added] };
  }
}

const routesTo = (clusters: readonly string[]): VersionedResource => ({
  name: 'tea',
  version: `to ${clusters.join()}`,
  clusters,
});

let resources: Resources;
let session: ProxySession<VersionedResource>;
const nonces = new Map<ResourceType, string>();

/** Accepts all answers, and returns the versions of the routes among them. */
function accept(): string[] {
  const seen: string[] = [];
  for (let answer = session.next(resources); answer !== undefined; answer = session.next(resources)) {
    const { type, nonce } = answer;
    nonces.set(type, nonce);
    if (type === 'routes') seen.push(...answer.resources.map(({ version }) => version));
    session.receive({ type, nonce });
  }
  return seen;
}

/** gRPC asks for clusters and endpoints by name, when routes lead to them. */
function ask(type: ResourceType, ...names: string[]): string[] {
  session.receive({ type, nonce: nonces.get(type) ?? '', names });
  return accept();
}

beforeEach(() => {
  resources = new Resources();
  session = new ProxySession('state-of-the-world');
  nonces.clear();
  ask('routes', 'tea');
  ask('cluster', 'tea');
  ask('endpoints', 'tea');
  resources.clusters = ['tea/v1', 'tea/v2'];
  session.touchAll();
});

describe('routes of gRPC to new clusters', () => {
  it('come when the client has the clusters and their endpoints', () => {
    expect(accept()).toEqual(['to tea, warming tea/v1,tea/v2']);
    expect(session.verdict).toBeUndefined();
    expect(ask('cluster', 'tea', 'tea/v1', 'tea/v2')).toEqual([]);
    expect(ask('endpoints', 'tea', 'tea/v1')).toEqual([]);
    expect(ask('endpoints', 'tea', 'tea/v1', 'tea/v2')).toEqual(['to tea/v1,tea/v2']);
    expect([session.isWarming, session.verdict]).toEqual([false, {}]);
  });

  it('come all the same after a while if the client does not ask for the clusters', () => {
    accept();
    expect(session.isWarming).toBe(true);
    session.endWarming();
    expect(accept()).toEqual(['to tea/v1,tea/v2']);
    expect(session.isWarming).toBe(false);
  });

  it('do not come when the old ones are back before', () => {
    accept();
    resources.clusters = ['tea'];
    session.touchAll();
    expect(accept()).toEqual(['to tea']);
    expect(session.verdict).toEqual({});
  });
});
