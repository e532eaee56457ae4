import type { Client, ClientOptions } from '@corral/client';
import { seeded, TestEnsemble, type TestHost, type TestHostOptions } from '@corral/client/testing';
import type { HostClock } from '@corral/timing';
import type { Server } from 'node:net';
import { inspect } from 'node:util';
import { fetchOver } from './memory-fetch.js';
import { endpointOf, MemoryNetwork } from './memory-network.js';
import type { Endpoint, MemorySocket } from './memory-socket.js';
import { TestPlatform, type TestPlatformOptions } from './test-platform.js';
import { VirtualTime } from './virtual-time.js';

/** The default limit of `wait`, in virtual time. It only serves to end a test that would wait forever. */
const WAIT_MS_MAX = 600_000;
const POLL_MS = 100;
const DAY_MS = 86_400_000;

export interface TestClusterOptions {
  /** Decides every random number and id in the cluster. Default: 1. */
  readonly seed?: number;
  /** Overrides options of the members, which by default grant any session timeout. */
  readonly member?: ConstructorParameters<typeof TestEnsemble>[0];
  /** The machines that the three members report. By default they report none. */
  readonly memberHosts?: NonNullable<ConstructorParameters<typeof TestEnsemble>[1]>['memberHosts'];
}

/**
 * Three members, platforms and their callers in one process, without sockets, in virtual time. Time moves only while the test waits in
 * `sleep`, `until`, `wait` or `fetch` and every process is idle. The same seed gives the same run.
 *
 * ```ts
 * const cluster = new TestCluster();
 * const [first, second] = [await cluster.startPlatform(), await cluster.startPlatform()];
 * first.crash();
 * await cluster.sleep(30_000);
 * const response = await cluster.fetch(`${second.url}/v1/registry/services`);
 * await cluster.close();
 * ```
 */
export class TestCluster {
  readonly ensemble: TestEnsemble;
  readonly network: MemoryNetwork;
  readonly platforms: TestPlatform[] = [];
  /** The host of the test itself. */
  readonly caller: TestHost;
  /** Sends a request from the test's host. */
  readonly fetch: typeof fetch;
  readonly #time: VirtualTime;
  readonly #random: () => number;

  constructor({ member, memberHosts, seed = 1 }: TestClusterOptions = {}) {
    this.ensemble = new TestEnsemble(member, { memberHosts, seed });
    this.network = new MemoryNetwork((deliver) => this.ensemble.post(deliver));
    this.#random = seeded(seed);
    this.#time = new VirtualTime(this.ensemble);
    this.caller = this.host();
    this.fetch = fetchOver(
      (url) => this.connect(url),
      (answer) => this.wait(answer),
    );
  }

  /** The clock of the test. */
  get clock(): HostClock {
    return this.caller.clock;
  }

  /** Creates a host. Its monotonic clock has an origin of its own, and its wall clock is correct by default. */
  host({ monotonicOffsetMs = Math.floor(this.#random() * DAY_MS), ...options }: TestHostOptions = {}): TestHost {
    return this.ensemble.host({ ...options, monotonicOffsetMs });
  }

  /** A client of the ensemble, by default on a new host. Modules on it take their time from that host. */
  client(options: Partial<ClientOptions> = {}, host: TestHost = this.host()): Client {
    return this.ensemble.client(options, host);
  }

  async startPlatform(options: TestPlatformOptions = {}): Promise<TestPlatform> {
    const platform = new TestPlatform(this, `127.0.1.${this.platforms.length + 1}`, options);
    this.platforms.push(platform);
    await platform.start();
    return platform;
  }

  /** A connection to the server of a URL. */
  connect(url: URL | string, from: TestHost = this.caller): MemorySocket {
    return this.network.connect(from, endpointOf(new URL(url)));
  }

  /** Makes a server of Node reachable for probes, gates and webhooks. The returned function closes its port. */
  serve(server: Server, endpoint: Endpoint, host: TestHost = this.caller): () => void {
    return this.network.listen(host, endpoint, (socket) => server.emit('connection', socket));
  }

  /** Ends the process of a host, as SIGKILL does. */
  crash(host: TestHost): void {
    this.ensemble.crash(host);
    this.network.release(host);
  }

  /** Cuts a host off until `heal`. Its packets are lost without any connection being closed. */
  cutOff(host: TestHost, from: 'ensemble' | 'everything' = 'everything'): void {
    this.ensemble.silence(host);
    if (from === 'everything') this.network.silence(host);
  }

  /** Ends `cutOff`. Connections to members have lost bytes, so they are reset. Other connections deliver late what was sent meanwhile. */
  heal(host: TestHost): void {
    if (!host.hasCrashed) this.ensemble.drop(host);
    this.network.heal(host);
  }

  /** Lets time pass until the promise settles. */
  wait<T>(promise: Promise<T>, limitMs: number = WAIT_MS_MAX): Promise<T> {
    return this.#time.wait(promise, limitMs);
  }

  /** Keeps time from moving until the promise settles: for work that takes real time, such as loading a module. */
  hold<T>(promise: Promise<T>): Promise<T> {
    return this.#time.hold(promise);
  }

  /** Calls `observe` whenever messages were delivered or timers have run, for invariants that must hold all the time. */
  afterEachStep(observe: () => void): void {
    this.#time.afterEachStep(observe);
  }

  /** Lets time pass. It ends after everything that is due by then has happened, so `sleep(0)` settles the cluster. */
  async sleep(durationMs: number): Promise<void> {
    if (durationMs > 0) await this.wait(this.clock.sleep(durationMs), Infinity);
    await this.#time.idle();
  }

  /** Lets time pass until the probe's result fits, and returns it. A probe that throws is tried again. */
  async until<T>(
    what: string,
    probe: () => Promise<T> | T,
    fits: (seen: T) => boolean = Boolean,
    limitMs = 60_000,
  ): Promise<T> {
    const deadlineMs = this.clock.nowMs() + limitMs;
    for (let last: unknown, pauseMs = 0; ; pauseMs = POLL_MS) {
      await this.sleep(pauseMs);
      try {
        const seen = await this.wait(Promise.resolve(probe()));
        if (fits(seen)) return seen;
        last = seen;
      } catch (error) {
        last = error;
      }
      if (this.clock.nowMs() >= deadlineMs) {
        throw new Error(
          `not within ${limitMs} ms of virtual time: ${what}; last seen: ${inspect(last, { depth: null })}`,
        );
      }
    }
  }

  /** Ends the simulation. Nothing in it runs afterwards. Rejects if a simulated process has thrown. */
  close(): Promise<void> {
    return this.#time.stop();
  }
}
