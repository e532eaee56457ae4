/** The row of confirmed drains: from `drain()` until the instance has left, beside the fixed wait that it replaces. */
import { Client } from '@corral/client';
import { type DrainOptions, type InstancePool, Registry } from '@corral/registry';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../harness/until.js';
import type { BenchOptions } from './options.js';
import { BENCH_PORT } from './run-load.js';
import { startServers } from './servers.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const CALLERS = 100;
const DRAINS = 9;
const CALL_MS = 10;
const INSTANCE = { service: 'pricing', address: '127.0.0.1', port: 1 };
/** The defaults of Nest's shutdown. */
const FIXED: DrainOptions = { graceMs: 1000 };
const CONFIRMED: DrainOptions = { ...FIXED, confirmWithinMs: 4000 };

/** Callers with a session each, and always one call in flight. */
class Callers {
  /** By instance: when its last call ends. */
  readonly lastCallMs = new Map<string, number>();
  readonly #clients: Client[];
  readonly #loops: Promise<void>[];
  #isStopped = false;

  constructor(connect: string) {
    this.#clients = Array.from({ length: CALLERS }, () => new Client(connect).start());
    this.#loops = this.#clients.map((client) => this.#call(new Registry(client).pool(INSTANCE.service)));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #call(pool: InstancePool): Promise<void> {
    await pool.ready();
    while (!this.#isStopped) {
      const picked = pool.pick();
      await delay(CALL_MS);
      this.lastCallMs.set(picked.instance.id, performance.now());
      picked.done('success');
    }
  }
}

/** With a new client, because a process drains once and has to connect to the members first. */
async function drainMs(connect: string, callers: Callers, options: DrainOptions): Promise<number> {
  await using client = await Client.connect(connect);
  const registration = await new Registry(client).register(INSTANCE);
  await delay(300);
  const startMs = performance.now();
  await registration.drain(options);
  const endMs = performance.now();
  await delay(5 * CALL_MS);
  const lastCallMs = callers.lastCallMs.get(registration.instance.id) ?? Infinity;
  if (lastCallMs > endMs) throw new Error('the instance got no call, or one that ended after its drain');
  return endMs - startMs;
}

export async function measureDrain(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  await using stack = new Cleanup();
  const directory = mkdtempSync(join(options.directory, 'corral-bench-drain-'));
  stack.add(() => rmSync(directory, { recursive: true, force: true }));
  const servers = await startServers({ ...options, kind: 'corral', directory, port: BENCH_PORT }, 3);
  stack.add(() => servers.stop());
  const connect = servers.ports.map((port) => `127.0.0.1:${port}`).join();
  const client = await Client.connect(connect);
  stack.add(() => client.close());
  const registry = new Registry(client);
  await registry.register(INSTANCE);
  const callers = new Callers(connect);
  stack.add(() => callers.stop());
  const present = (): Promise<string[]> => client.children(registry.layout.callersOf(INSTANCE.service));
  await until('all callers are present', present, ({ length }) => length === CALLERS);
  const times: number[] = [];
  while (times.length < DRAINS) times.push(await drainMs(connect, callers, CONFIRMED));
  progress(`drain, confirmed: ${times.map(Math.round).join(', ')} ms`);
  const title = `confirmed drain, ${CALLERS} busy callers on three members; rival: Nest's fixed wait`;
  const rival = await drainMs(connect, callers, FIXED);
  return [
    { title, unit: 'ms', corral: median(times), apache: undefined, rival, goal: { kind: 'ratio-at-most', bound: 0.2 } },
  ];
}

/** Node.js 20 has no `AsyncDisposableStack`. */
class Cleanup {
  readonly #steps: (() => unknown)[] = [];

  add(step: () => unknown): void {
    this.#steps.unshift(step);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const step of this.#steps) await step();
  }
}
