import { type Client, type ClientOptions, systemTimers } from '@corral/client';
import { TestEnsemble, type TestEnsembleOptions } from '@corral/client/testing';
import {
  ConfigStore,
  type ConfigStoreOptions,
  ConfigSubscription,
  type LocalCopyStore,
  type ReleaseRequest,
  type ReleaseResult,
  type Scope,
  type SubscriptionOptions,
} from '@corral/live-config';
import type { ConfigClient } from '@corral/live-config/internal';
import { silentLogger } from '@corral/primitives';
import { HostClock } from '@corral/timing';

/** Most specs publish to this scope. */
export const SCOPE = { namespace: 'shop', application: 'cart' };

/** A store and subscribers on an ensemble whose time the spec moves. */
export class ConfigStage {
  readonly ensemble: TestEnsemble;
  readonly clock: HostClock;

  constructor(options: TestEnsembleOptions = {}) {
    this.ensemble = new TestEnsemble({}, options);
    this.clock = this.clockAhead(0);
  }

  /** Returns a clock whose time of day is ahead of the ensemble's. */
  clockAhead(aheadMs: number): HostClock {
    return virtualClock(this.ensemble, aheadMs);
  }

  /** Returns a new connected client. */
  client(options: Partial<ClientOptions> = {}): Promise<Client> {
    return this.ensemble.connect({ sessionTimeoutMs: 6000, ...options });
  }

  store(client: ConfigClient, options: ConfigStoreOptions = {}): ConfigStore {
    return new ConfigStore(client, { clock: this.clock, author: 'spec', ...options });
  }

  subscribe(client: ConfigClient, options: SubscriptionOptions = {}, scope: Scope = SCOPE): ConfigSubscription {
    const random = (): number => 0.5;
    return new ConfigSubscription(client, scope, {
      clock: this.clock,
      random,
      logger: silentLogger,
      ...options,
    }).start();
  }

  /** Runs everything that is due, and returns the result of the promise. */
  run<T>(promise: Promise<T>): Promise<T> {
    return this.ensemble.result(promise);
  }

  /** Lets `ms` pass and returns the result of the promise. Use it for a call that waits. */
  async runFor<T>(ms: number, promise: Promise<T>): Promise<T> {
    promise.catch(() => undefined);
    await this.ensemble.pass(ms);
    return promise;
  }

  pass(ms: number): Promise<void> {
    return this.ensemble.pass(ms);
  }

  /** Publishes one YAML document without asking the subscribers, because specs freeze them, or want to see them reject it. */
  publish(store: ConfigStore, content: string, more: Partial<ReleaseRequest> = {}): Promise<ReleaseResult> {
    const changes = [{ name: 'main', format: 'yaml' as const, content }];
    return this.run(store.publish({ scope: SCOPE, changes, force: true, ...more }));
  }
}

/** A member's wall clock is ahead of its virtual time by this much. */
const WALL_CLOCK_OFFSET_MS = 1_600_000_000_000;

function virtualClock({ timers }: TestEnsemble, aheadMs: number): HostClock {
  return new HostClock({
    nowMs: () => timers.nowMs(),
    wallClockMs: () => WALL_CLOCK_OFFSET_MS + aheadMs + timers.nowMs(),
    setTimeout: (run, delayMs) => timers.setTimeout(run, delayMs),
    clearTimeout: (timer) => timers.clearTimeout(timer),
    defer: (run) => systemTimers.defer(run),
    unref: () => undefined,
  });
}

/** A local copy in memory. */
export class MemoryCopy implements LocalCopyStore {
  readonly name = 'memory';
  bytes: Uint8Array | undefined;

  read(): Promise<Uint8Array | undefined> {
    return Promise.resolve(this.bytes);
  }

  write(bytes: Uint8Array): Promise<void> {
    this.bytes = bytes;
    return Promise.resolve();
  }
}

/** Returns a client in which one method is replaced. The replacement receives a function that makes the original call. */
export function intercept(
  client: ConfigClient,
  method: string,
  instead: (call: () => Promise<unknown>) => Promise<unknown>,
): ConfigClient {
  return new Proxy(client, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== 'function') return member;
      const call = (args: unknown[]) => (member as (...args: unknown[]) => Promise<unknown>).apply(target, args);
      return (...args: unknown[]) => (name === method ? instead(() => call(args)) : call(args));
    },
  });
}

/** A client whose writes fail after a given number of them, as if the process had died at that point. */
export class DyingClient {
  writesLeft: number;
  readonly client: ConfigClient;

  constructor(client: Client, writesMax: number) {
    this.writesLeft = writesMax;
    const dieOrCall = (call: () => Promise<unknown>): Promise<unknown> => {
      if (this.writesLeft === 0) return Promise.reject(new Error('died'));
      this.writesLeft -= 1;
      return call();
    };
    const writes = ['create', 'set', 'delete', 'multi'];
    this.client = writes.reduce((under: ConfigClient, write) => intercept(under, write, dieOrCall), client);
  }
}
