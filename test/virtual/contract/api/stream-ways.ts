/** The streams and leases of a service, as it uses them directly, over HTTP with `remoteApi`, and over gRPC from the .proto files. */
import type { Api, EventPage, TimelineEvent } from '@corral/api';
import type { GrpcApi, GrpcMessages } from '../support/grpc-client.js';
import type { Body } from '../support/http-api.js';
import type { ApiStage } from './api-stage.js';

export const STREAM_WAYS = ['direct', 'http', 'grpc'] as const;
export type StreamWay = (typeof STREAM_WAYS)[number];

/** A list that is returned keeps growing with what its stream delivers. */
export interface Streams {
  register(
    service: string,
    id: string,
  ): Promise<{ setZone(zone: string): Promise<unknown>; leave(): Promise<unknown> }>;
  /** Each entry is `+id`, `~id` or `-id`. */
  watchInstances(service: string): string[];
  /** Subscribes, rejects the releases whose `n` is negative, and lists the `n` of the others. */
  subscribe(application: string, instance: string): Promise<{ applied: unknown[]; leave(): Promise<unknown> }>;
  hold(name: string, id: string): Promise<{ token: number; release(): Promise<unknown> }>;
  /** Each entry is the id of the active. */
  watchFailover(group: string): (string | undefined)[];
  watchEvents(query: { service: string; cursor?: number }): TimelineEvent[];
  close(): Promise<void>;
}

export function streamsOf(stage: ApiStage, way: StreamWay): Streams {
  return way === 'grpc' ? overGrpc(stage) : throughApi(stage, stage.api(way === 'http' ? 'remote' : way));
}

type Change = Partial<Record<'added' | 'instances' | 'updated', readonly { id: string }[]>> & {
  removed?: readonly string[];
};

const changesOf = ({ added = [], instances = [], removed = [], updated = [] }: Change): string[] => [
  ...[...instances, ...added].map(({ id }) => `+${id}`),
  ...updated.map(({ id }) => `~${id}`),
  ...removed.map((id) => `-${id}`),
];

function throughApi(stage: ApiStage, api: Api): Streams {
  const ended = new AbortController();
  const options = { signal: ended.signal };
  const collect = <Item, Entry>(items: AsyncIterable<Item>, entriesOf: (item: Item) => readonly Entry[]): Entry[] => {
    const entries: Entry[] = [];
    void (async () => {
      for await (const item of items) entries.push(...entriesOf(item));
    })();
    return entries;
  };
  return {
    async register(service, id) {
      const registration = await stage.wait(api.registry.register({ service, id, address: '127.0.9.1' }));
      return {
        setZone: (zone) => stage.wait(registration.update({ zone })),
        leave: () => stage.wait(registration.leave()),
      };
    },
    watchInstances: (service) => collect(api.registry.watch({ service }, options), changesOf),
    async subscribe(application, instanceId) {
      const validate = ({ values }: Body): void => {
        if (values.n < 0) throw new Error('n is negative');
      };
      const subscription = await stage.wait(
        api.config.subscribe(`shop/${application}`, { instanceId, validate, logger: () => undefined }),
      );
      await stage.wait(subscription.started());
      const applied = collect(subscription.snapshots(options), ({ values }) => [values['n']]);
      return { applied, leave: () => stage.wait(subscription.close()) };
    },
    async hold(name, id) {
      const hold = await api.coordination.acquire({ kind: 'lock', name, id });
      return { token: hold.fence.token, release: () => stage.wait(hold.release()) };
    },
    watchFailover: (group) => collect(api.failover.watch({ group }, options), ({ active }) => [active?.id]),
    watchEvents: (query) => collect(api.events.watch(query, options), ({ events }) => events),
    close: () => {
      ended.abort();
      return stage.wait(api.close());
    },
  };
}

function overGrpc(stage: ApiStage): Streams {
  const closers: (() => void)[] = [];
  const client = (service: string): GrpcApi => stage.grpcService(service, 'team');
  const collect = <Entry>(stream: GrpcMessages, entriesOf: (message: Body) => readonly Entry[]): Entry[] => {
    const entries: Entry[] = [];
    stream.onMessage((message) => entries.push(...entriesOf(message)));
    closers.push(() => stream.cancel());
    return entries;
  };
  return {
    async register(service, id) {
      const [stream, instance] = [client('Registry').duplex('Register'), { service, id, address: '127.0.9.1' }];
      const send = (message: object): Promise<unknown> => {
        stream.write(message);
        return stream.next();
      };
      await send({ instance });
      return { setZone: (zone) => send({ instance: { ...instance, zone } }), leave: async () => stream.end() };
    },
    watchInstances: (service) =>
      collect(client('Registry').open('Watch', { service }), ({ delta, full }) => changesOf((full ?? delta) as Change)),
    async subscribe(application, instance) {
      const stream = client('Config').duplex('Subscribe');
      const applied = collect(stream, ({ revision, valuesJson }) => {
        const { n } = JSON.parse(valuesJson as string) as { n: number };
        stream.write({ applied: { revision, error: n < 0 ? 'n is negative' : '' } });
        return n < 0 ? [] : [n];
      });
      stream.write({ target: { namespace: 'shop', application, instance }, incarnation: 'a1' });
      await stream.next();
      return { applied, leave: async () => stream.end() };
    },
    async hold(name, id) {
      const [locks, lock] = [client('Coordination'), { kind: 'lock', name }];
      const { fence, heartbeatEveryMs, leaseId } = await locks.start('Acquire', {
        ...lock,
        id,
        ttlMs: 20_000,
        waitMs: 600_000,
      });
      const stopRenewing = stage.clock.every(
        heartbeatEveryMs as number,
        () => void locks.start('Renew', { ...lock, leaseId }),
      );
      closers.push(stopRenewing);
      const release = (): Promise<unknown> => {
        stopRenewing();
        return locks.call('Release', { ...lock, leaseId });
      };
      return { token: fence.token, release };
    },
    watchFailover: (group) =>
      collect(client('Failover').open('Watch', { group }), ({ active }: { active?: { id: string } }) => [active?.id]),
    watchEvents: (query) => collect(client('Events').open('Watch', query), ({ events }: EventPage) => events),
    close: async () => closers.forEach((close) => close()),
  };
}
