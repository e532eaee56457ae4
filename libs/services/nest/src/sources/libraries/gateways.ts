/**
 * The messages of `@WebSocketGateway`. The adapter of the sockets decides whether a message is taken. NestJS hides a handler's error from
 * it, so the outcomes are counted at the gateway's own methods.
 */
import { InProgress, type ServerActivity } from '@corral/sdk/internal';
import { type ApplicationConfig, MetadataScanner, type ModulesContainer } from '@nestjs/core';
import { defer, finalize, isObservable } from 'rxjs';
import { countWork, type WorkCounters } from '../count-work.js';
import { requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';

type Method = (...args: unknown[]) => unknown;

interface Client {
  emit?(event: 'exception', body: object): unknown;
}

interface SocketAdapter {
  bindMessageHandlers(client: Client, handlers: { message: unknown; callback: Method }[], ...rest: unknown[]): unknown;
}

/** NestJS connects the gateways before any hook. It first asks for their adapter, which the application may have replaced until then. */
export function gateways(
  modules: ModulesContainer,
  config: ApplicationConfig,
  sources: WorkSources,
  activity: ServerActivity,
  outcomes: WorkCounters['outcomes'],
): void {
  const found = [...modules.values()]
    .flatMap(({ providers }) => [...providers.values()])
    .filter(({ metatype }) => typeof metatype === 'function' && Reflect.hasMetadata('websockets:is_gateway', metatype));
  if (found.length === 0) return;
  activity.countSocketMessages();
  const inProgress = activity.attachMessages(false);
  // A message is in progress from its first guard on, so its method only adds the outcome.
  const counters = { inProgress: new InProgress(), outcomes };
  let isStopped = false;
  const take = (client: Client, pattern: unknown, callback: Method): Method =>
    sources.afterOpen((...args: unknown[]) => {
      if (!isStopped) return untilAnswered(inProgress, () => callback(...args));
      // The connection stays open for the answers and broadcasts of the handlers in progress. NestJS reports errors with this event too.
      client.emit?.('exception', { status: 'error', message: 'the application shuts down', cause: { pattern } });
      return undefined;
    });
  const adapted = new WeakSet<object>();
  const isNew = (object: object): boolean => !adapted.has(object) && Boolean(adapted.add(object));
  const getIoAdapter = config.getIoAdapter.bind(config);
  config.getIoAdapter = () => {
    for (const { instance } of found) if (isNew(instance as object)) countMethods(instance as object, counters);
    const given = getIoAdapter();
    if (given == null || !isNew(given)) return given;
    const adapter = requireMembers<SocketAdapter>('@nestjs/websockets', given, ['bindMessageHandlers']);
    const bind = adapter.bindMessageHandlers.bind(adapter);
    adapter.bindMessageHandlers = (client, handlers, ...rest) => {
      const taking = handlers.map((each) => ({ ...each, callback: take(client, each.message, each.callback) }));
      return bind(client, taking, ...rest);
    };
    return given;
  };
  sources.adopt({ name: 'gateways', kind: 'server', begin: () => undefined, stop: () => (isStopped = true) });
}

/** This wait includes the guards and interceptors of a message. */
async function untilAnswered(inProgress: InProgress, callback: () => unknown): Promise<unknown> {
  const result = await inProgress.during(callback);
  if (!isObservable(result)) return result;
  return defer(() => result.pipe(finalize(inProgress.begin(() => true))));
}

/** NestJS takes the methods from the prototype, so the gateway gets one of its own, and its class stays as it is. */
function countMethods(gateway: object, counters: WorkCounters): void {
  const prototype = Object.getPrototypeOf(gateway) as Record<string, Method>;
  const counting = Object.create(prototype) as Record<string, Method>;
  for (const key of new MetadataScanner().getAllMethodNames(prototype)) {
    const method = prototype[key]!;
    if (!Reflect.hasMetadata('websockets:message_mapping', method)) continue;
    const name = `message ${String(Reflect.getMetadata('message', method))}`;
    const value = new Proxy(method, {
      apply: (target, self, args): unknown =>
        countWork(counters, name, (): unknown => Reflect.apply(target, self, args)),
    });
    for (const each of Reflect.getMetadataKeys(method))
      Reflect.defineMetadata(each, Reflect.getMetadata(each, method), value);
    Object.defineProperty(counting, key, { value, configurable: true, writable: true });
  }
  Object.setPrototypeOf(gateway, counting);
}
