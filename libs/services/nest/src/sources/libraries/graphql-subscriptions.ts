/**
 * The operations that reach the Apollo driver of `@nestjs/graphql` over `graphql-ws`, which can be mutations as well as subscriptions. Its
 * client repeats the unanswered ones when it has reconnected. So a shutdown begins no further operation, finishes those that it has, and
 * then closes the sockets.
 */
import { outcomeOfStatus, statusOfError } from '@corral/live-config/internal';
import { InProgress, type ServerActivity } from '@corral/sdk/internal';
import type { ModulesContainer } from '@nestjs/core';
import type { WorkCounters } from '../count-work.js';
import { hasMembers, requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';

const GOING_AWAY = 1001;
const OPERATIONS = 'GraphQL over WebSocket';
const EVENTS = 'GraphQL events';

/** `graphql-ws` has one context for each socket. */
interface Context {
  readonly extra: { readonly socket: { close(code: number, reason: string): void } };
}

/** Version 5 passes a message, and version 6 its id. */
type Id = string | { readonly id: string };
type Callback = (context: Context, id: Id, ...rest: unknown[]) => unknown;
type Callbacks = Partial<
  Record<'onClose' | 'onComplete' | 'onError' | 'onNext' | 'onOperation' | 'onSubscribe', Callback>
>;

interface Driver {
  start(options: { subscriptions?: { 'graphql-ws'?: boolean | Callbacks } }): Promise<unknown>;
}

export function graphqlSubscriptions(
  modules: ModulesContainer,
  sources: WorkSources,
  activity: ServerActivity,
  outcomes: WorkCounters['outcomes'],
): void {
  const counters = { inProgress: activity.attachMessages(false), outcomes };
  for (const module of modules.values()) {
    if (!module.hasProvider('GqlModuleOptions')) continue;
    const { graphQlAdapter } = requireMembers<{ graphQlAdapter: unknown }>('@nestjs/graphql', module.instance, [
      'graphQlAdapter',
    ]);
    // Other drivers use these callbacks themselves, or have another protocol.
    if (!hasMembers(graphQlAdapter, ['wrapContextResolver'])) continue;
    const driver = requireMembers<Driver>('@nestjs/apollo', graphQlAdapter, ['start']);
    const start = driver.start.bind(driver);
    driver.start = (options) => {
      const own = options.subscriptions?.['graphql-ws'];
      if (!own) return start(options);
      activity.countSocketMessages();
      options.subscriptions = {
        ...options.subscriptions,
        'graphql-ws': adopt(own === true ? {} : own, sources, counters),
      };
      return start(options);
    };
  }
}

function adopt(own: Callbacks, sources: WorkSources, { inProgress, outcomes }: WorkCounters): Callbacks {
  /** Each socket has the functions that end its operations, by their ids. A subscription ends here when it is established. */
  const sockets = new Map<Context, Map<string, (status?: number) => void>>();
  const operations = new InProgress();
  let state: 'taking' | 'finishing' | 'closed' = 'taking';
  const keyOf = (id: Id): string => (typeof id === 'string' ? id : id.id);
  const close = ({ extra }: Context): void => extra.socket.close(GOING_AWAY, 'the application shuts down');
  const end = (context: Context, id: Id, status: number): void => sockets.get(context)?.get(keyOf(id))?.(status);
  const begin = (context: Context, id: Id): void => {
    const beganAtMs = performance.now();
    const ends = [operations.begin(), inProgress.begin()];
    const open = sockets.get(context)!;
    open.set(keyOf(id), (status) => {
      open.delete(keyOf(id));
      for (const each of ends) each();
      if (status !== undefined)
        outcomes.countRequest(outcomeOfStatus(status), 1, OPERATIONS, performance.now() - beganAtMs);
    });
  };
  sources.adopt({
    name: 'GraphQL subscriptions',
    kind: 'server',
    begin: () => undefined,
    stop: () => (state = 'finishing'),
    idle: async () => {
      await operations.ended();
      // An answer is written a few promises after its operation has ended.
      await new Promise((resolve) => setImmediate(resolve));
      state = 'closed';
      for (const context of sockets.keys()) close(context);
    },
  });
  return {
    ...own,
    onSubscribe: (context, id, ...rest) => {
      if (!sockets.has(context)) sockets.set(context, new Map());
      if (state === 'closed') close(context);
      // An error would be final for the client, so the operation gets no answer.
      if (state !== 'taking') return new Promise(() => {});
      begin(context, id);
      return own.onSubscribe?.(context, id, ...rest);
    },
    onOperation: (context, id, ...rest) => {
      const result = rest.at(-1);
      if (Symbol.asyncIterator in Object(result)) end(context, id, 200);
      return own.onOperation?.(context, id, ...rest);
    },
    onError: (context, id, ...rest) => {
      end(context, id, 400);
      return own.onError?.(context, id, ...rest);
    },
    onNext: (context, id, ...rest) => {
      const status = statusOf(rest.at(-1));
      if (sockets.get(context)?.has(keyOf(id)) === true) end(context, id, status);
      else outcomes.countRequest(outcomeOfStatus(status), 1, EVENTS);
      return own.onNext?.(context, id, ...rest);
    },
    // An operation that its client has cancelled has no result.
    onComplete: (context, id, ...rest) => {
      end(context, id, 200);
      return own.onComplete?.(context, id, ...rest);
    },
    onClose: (context, ...rest) => {
      for (const endOperation of sockets.get(context)?.values() ?? []) endOperation();
      sockets.delete(context);
      return own.onClose?.(context, ...rest);
    },
  };
}

function statusOf(result: unknown): number {
  const [error] = (Object(result) as { errors?: readonly { originalError?: unknown }[] }).errors ?? [];
  return error === undefined ? 200 : statusOfError(error.originalError ?? error);
}
