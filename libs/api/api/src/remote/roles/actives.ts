import type { CallOptions } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { type Active, ActiveConnection, type ConnectionOptions, type GroupStatus } from '@corral/failover';
import { linkSignals } from '@corral/timing';
import type { GroupView } from '../../contract/failover/responses.js';
import { unlessMissing } from '../../contract/problem.js';
import { remoteFailover } from '../failover.js';
import { follow, type RoleContext, untilAnswered } from './retries.js';

/** Tells which candidate of a failover group is active, as the library's `Failover` does. */
export class RemoteActives {
  /** This holds the last status of each group that is watched, so that a message costs no request. */
  readonly #watched = new Map<string, GroupStatus>();

  constructor(private readonly context: RoleContext) {}

  async activeOf(group: string, call: CallOptions = {}): Promise<Active | undefined> {
    const known = this.#watched.get(group);
    if (known !== undefined) return known.active;
    const { closed, connection } = this.context;
    return withinTimeout({ timers: connection.clock }, `status of failover group ${group}`, call, async (limit) => {
      const { release, signal } = linkSignals(closed, limit.signal);
      const read = untilAnswered(connection, signal, () => remoteFailover(connection).status({ group }, { signal }));
      const status = await read.catch(unlessMissing).finally(release);
      return (this.#watched.get(group) ?? status)?.active;
    });
  }

  watch(group: string, call: Pick<CallOptions, 'signal'> = {}): AsyncIterable<GroupStatus> {
    return this.#follow(group, call, false);
  }

  /** Works like `watch`, but does not keep the process alive. */
  watchInBackground(group: string, call: Pick<CallOptions, 'signal'> = {}): AsyncIterable<GroupStatus> {
    return this.#follow(group, call, true);
  }

  async *#follow(group: string, call: Pick<CallOptions, 'signal'>, isBackground: boolean): AsyncIterable<GroupStatus> {
    const { release, signal } = linkSignals(this.context.closed, call.signal);
    try {
      for await (const { data, stale } of follow<GroupView>(this.context, {
        kind: 'failover',
        request: { group },
        signal,
        isBackground,
      })) {
        const { revision: _revision, ...status } = { ...data, stale };
        this.#watched.set(group, status);
        yield status;
      }
    } finally {
      this.#watched.delete(group);
      release();
    }
  }

  connection<T>(group: string, options: ConnectionOptions<T>): ActiveConnection<T> {
    const timers = this.context.connection.clock;
    return new ActiveConnection(group, options, { timers }, (signal) => this.watch(group, { signal }));
  }
}
