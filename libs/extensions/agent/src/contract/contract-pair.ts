import type { Position, Standbys, Upstream } from '@corral/failover';
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { capabilitiesOf, checkCapabilities } from '../capabilities.js';
import type { Driver } from '../driver.js';
import { waitFor } from '../tools/processes.js';

/** An empty database server that a case of `driverContract` may use and destroy. */
export interface ContractServer {
  /** Where the other server reaches this one. */
  readonly address: string;
  /** Creates the driver of a newly started agent, with a `synchronousCount` of 1 if it has the capability `confirmation`. */
  newDriver(): Driver;
  /**
   * Stores a number, as an application would. The result is `confirmed` if the database says that a standby has the write, and `answered`
   * if it only took the write. The promise rejects if the write is refused, and stays pending while the database waits.
   */
  write(value: number): Promise<'confirmed' | 'answered'>;
  /** Returns the numbers that the server has, in either role. */
  read(): Promise<readonly number[]>;
  /** Stops the server, and deletes its files. */
  destroy(): Promise<void>;
}

export interface ContractMember {
  readonly id: string;
  readonly server: ContractServer;
  driver: Driver;
}

/** Takes two drivers through their steps in the order in which a group would, without an ensemble. */
export class ContractPair {
  /** The writes that both servers must have. */
  readonly written: number[] = [];
  timeline = 0;
  #lastValue = 0;

  constructor(
    public primary: ContractMember,
    public standby: ContractMember,
    readonly signal: AbortSignal,
    readonly quietMs: number,
  ) {}

  get upstream(): Upstream {
    return { id: this.primary.id, address: this.primary.server.address, timeline: this.timeline, isKnown: true };
  }

  get standbys(): Standbys {
    return {
      synchronousCount: this.primary.driver.setStandbys === undefined ? 0 : 1,
      acknowledging: [this.standby.id],
    };
  }

  async found(): Promise<void> {
    for (const { driver } of [this.primary, this.standby]) {
      checkCapabilities(driver);
      await driver.check();
      await driver.demote({ isGraceful: false }, this.signal);
      await driver.detach?.(this.signal);
    }
    await this.#promote();
  }

  /** Promotes the detached standby, and makes the demoted primary follow it. */
  async swap(): Promise<void> {
    [this.primary, this.standby] = [this.standby, this.primary];
    await this.#promote();
  }

  async #promote(): Promise<void> {
    const { driver } = this.primary;
    const timeline = this.timeline + 1;
    await driver.promote({ timeline, standbys: this.standbys }, this.signal);
    this.timeline = (await driver.inspect?.('primary', this.signal))?.position?.timeline ?? timeline;
    assert.ok(this.timeline >= timeline, 'a promotion must begin the timeline that it is given, or a later one');
    await driver.setStandbys?.(this.standbys, this.signal);
    if (capabilitiesOf(driver).includes('replication')) await this.follow();
  }

  /** Resolves when the standby has all earlier writes and a new one. */
  async follow(): Promise<void> {
    const { driver } = this.standby;
    await driver.demote({ isGraceful: false }, this.signal);
    await driver.rejoin?.(this.upstream, this.signal);
    await driver.follow?.(this.upstream, this.signal);
    await this.until(
      'the standby streams',
      async () => (await driver.inspect?.('standby', this.signal))?.isStreaming !== false,
    );
    await this.replicate();
  }

  async replicate(): Promise<void> {
    const wanted = this.standbys.synchronousCount > 0 ? ['confirmed'] : ['confirmed', 'answered'];
    await this.until(`a write is ${wanted.join(' or ')}`, async () => wanted.includes(await this.tryWrite()));
    this.written.push(this.#lastValue);
    await this.until('the standby has every write', async () => {
      const present = await this.standby.server.read();
      return this.written.every((value) => present.includes(value));
    });
  }

  tryWrite({ server } = this.primary): Promise<'confirmed' | 'answered' | 'refused' | 'waiting'> {
    const outcome = server.write((this.#lastValue += 1)).catch(() => 'refused' as const);
    const settled = new AbortController();
    const waiting = delay(this.quietMs, 'waiting' as const, { signal: settled.signal });
    return Promise.race([outcome, waiting]).finally(() => settled.abort());
  }

  async detach({ driver } = this.standby): Promise<Position> {
    const holdings = await driver.detach?.(this.signal);
    assert.ok(typeof holdings === 'object', 'a detached server with data must know its position');
    return { timeline: holdings.timeline, offset: holdings.offset };
  }

  async until(goal: string, holds: () => Promise<boolean>): Promise<void> {
    let cause: unknown;
    const attempt = (): Promise<boolean> => holds().catch((error: unknown) => ((cause = error), false));
    await waitFor(attempt, this.signal).catch(() =>
      Promise.reject(new Error(`timed out waiting until ${goal}`, { cause })),
    );
  }
}
