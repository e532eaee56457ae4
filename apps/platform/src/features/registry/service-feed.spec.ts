import type { DeltaUpdate, FullUpdate, ServiceInstance } from '@corral/registry';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { describe, expect, it } from '@jest/globals';
import { PROTO_FILES, PROTO_OPTIONS } from '../../transport/grpc/proto-files.js';
import { ServiceFeed } from './registry-feeds.js';
import { watchResponseOf } from './registry-messages.js';

const contract = loadSync([...PROTO_FILES], PROTO_OPTIONS)['corral.registry.v1.Registry'] as ServiceDefinition;
const decodeWatchResponse = contract['Watch']!.responseDeserialize;

const base = { service: 'web', preserved: false, stale: false };
const instance = (id: string): ServiceInstance => ({
  service: 'web',
  id,
  address: '10.0.0.1',
  metadata: {},
  weight: 1,
  status: 'UP',
  health: 'unknown',
  registeredAtMs: 0,
  serviceType: 'DYNAMIC',
});
const full = (revision: string, ...ids: string[]): FullUpdate => ({
  ...base,
  kind: 'full',
  revision,
  instances: ids.map(instance),
});
const delta = (revision: string, change: Partial<DeltaUpdate>): DeltaUpdate => ({
  ...base,
  kind: 'delta',
  revision,
  added: [],
  updated: [],
  removed: [],
  ...change,
});

function feedWith(...updates: (FullUpdate | DeltaUpdate)[]): ServiceFeed {
  const feed = new ServiceFeed('web');
  for (const update of updates) feed.accept(update);
  return feed;
}

describe("a service's feed", () => {
  it('knows nothing before the first state', () => {
    expect(feedWith().state).toBeUndefined();
    expect(feedWith().since(undefined)).toEqual([]);
  });

  it('gives the whole state to a new watcher, and only the changes to one that resumes', () => {
    const feed = feedWith(full('1', 'a'), delta('2', { added: [instance('b')] }), delta('3', { removed: ['a'] }));
    const [state] = feed.since(undefined);
    expect(JSON.parse(state?.text ?? '')).toMatchObject({ revision: '3', instances: [{ id: 'b' }] });
    expect(feed.since('2').map(({ kind, revision }) => [kind, revision])).toEqual([['delta', '3']]);
    expect(feed.since('1').map(({ revision }) => revision)).toEqual(['2', '3']);
    expect(feed.since('3')).toEqual([]);
  });

  it('gives the whole state to a watcher with an unknown revision', () => {
    const feed = feedWith(full('1', 'a'), delta('2', { removed: ['a'] }));
    expect(feed.since('0').map(({ kind }) => kind)).toEqual(['full']);
  });

  it('forgets changes before something was missed', () => {
    const feed = feedWith(full('1', 'a'), delta('2', { removed: ['a'] }), full('5', 'c'));
    expect(feed.since('1').map(({ kind }) => kind)).toEqual(['full']);
    expect(feed.since('2').map(({ kind }) => kind)).toEqual(['full']);
  });

  it.each([
    [1, 8],
    [100, 25],
    [2000, 256],
  ])('of %i instances keeps %i changes', (size, kept) => {
    const feed = feedWith(full('0', 'a', ...Array.from({ length: size - 1 }, (_, index) => `other-${index}`)));
    for (let i = 1; i <= 300; i += 1) feed.accept(delta(String(i), { updated: [instance('a')] }));
    expect(feed.since(String(299 - kept))).toHaveLength(1);
    expect(feed.since(String(300 - kept))).toHaveLength(kept);
    expect(feed.since('299')).toHaveLength(1);
  });

  it('tells that the state is preserved now, though the instances are the same', () => {
    const feed = feedWith(full('1', 'a'), delta('1', { preserved: true }));
    expect(feed.state?.preserved).toBe(true);
    expect(feed.since('1')).toHaveLength(1);
  });

  it('says in both protocols that instances are preserved', () => {
    const feed = feedWith(full('1', 'a'), delta('1', { preserved: true }));
    for (const event of [feed.since('1')[0]!, feed.full!]) {
      expect(JSON.parse(event.text)).toMatchObject({ preserved: true });
      expect(decodeWatchResponse(watchResponseOf(event))).toMatchObject({ preserved: true });
    }
  });

  it('wakes no watcher when only the connection is lost', () => {
    const feed = feedWith(full('1', 'a'), delta('1', { stale: true }));
    expect(feed.state?.stale).toBe(true);
    expect(feed.since('1')).toEqual([]);
  });
});
