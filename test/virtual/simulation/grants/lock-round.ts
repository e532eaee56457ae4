import fc from 'fast-check';
import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { type Grant, Mutex } from '@corral/recipes';

const SESSION_TIMEOUT_MS = 1000;
const PROCESS_COUNT = 3;
/** So long a process holds the lock, if nothing comes between. */
const HOLD_MS = 400;

/** Something that goes wrong, or right again, for one process; then time passes. */
export interface Incident {
  readonly kind:
    'cut' | 'silence' | 'heal' | 'suspend' | 'resume' | 'isolate follower' | 'change leader' | 'step clock';
  readonly process: number;
  readonly passMs: number;
}

/** Schedules of incidents. Half of them are repairs, so that the lock goes round. */
export const schedules: fc.Arbitrary<Incident[]> = fc.array(
  fc.record({
    kind: fc.constantFrom<Incident['kind'][]>(
      ...(['cut', 'silence', 'suspend', 'isolate follower', 'change leader', 'step clock'] as const),
      ...(['heal', 'heal', 'heal', 'resume', 'resume', 'resume'] as const),
    ),
    process: fc.nat(PROCESS_COUNT - 1),
    passMs: fc.integer({ min: 10, max: 1500 }),
  }),
  { minLength: 4, maxLength: 12 },
);

/** Some processes that pass one lock round while things go wrong, and a judge who sees all of them. */
export class LockRound {
  /** Where two processes held the lock at once. */
  readonly violations: string[] = [];
  /** How often the lock was granted. */
  grantCount = 0;
  readonly #ensemble = new TestEnsemble();
  readonly #clients: Client[] = [];
  readonly #suspended = new Set<Client>();
  /** Who holds the lock as far as its own events tell. */
  readonly #holders = new Map<Client, Grant>();

  /** `sabotage`: does harm to a client before it is used. */
  static async run(
    incidents: readonly Incident[],
    sabotage: (client: Client) => void = () => undefined,
  ): Promise<LockRound> {
    const round = new LockRound();
    for (let count = 0; count < PROCESS_COUNT; count += 1) {
      const client = await round.#ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
      sabotage(client);
      round.#clients.push(client);
      void round.#takeTurns(client).catch(() => undefined);
    }
    // Members number sessions from the time of their start on: a leader must not change in the millisecond in which sessions began.
    await round.#ensemble.pass(1);
    for (const incident of incidents) {
      round.#bringAbout(incident);
      await round.#ensemble.pass(incident.passMs);
    }
    for (const client of round.#clients) round.#repair(client);
    await round.#ensemble.pass(SESSION_TIMEOUT_MS);
    await round.#ensemble.result(Promise.all(round.#clients.map((client) => client.close())));
    return round;
  }

  async #takeTurns(client: Client): Promise<void> {
    const mutex = new Mutex(client, '/lock');
    for (;;) {
      const grant = await mutex.acquire();
      this.#granted(client, grant);
      await new Promise<void>((resolve) => {
        grant.signal.addEventListener('abort', () => resolve());
        client.lifetime.timers.setTimeout(resolve, HOLD_MS);
      });
      await grant.release();
    }
  }

  #granted(client: Client, grant: Grant): void {
    this.grantCount += 1;
    for (const holder of this.#holders.keys()) {
      // One that is suspended runs no code, and is judged when it goes on.
      if (!this.#suspended.has(holder)) this.#accuse(holder, 'holds the lock while another process gets it');
    }
    this.#holders.set(client, grant);
    grant.signal.addEventListener('abort', () => {
      if (this.#holders.get(client) === grant) this.#holders.delete(client);
    });
  }

  #accuse(client: Client, deed: string): void {
    this.violations.push(`at ${this.#ensemble.timers.nowMs()} ms process ${this.#clients.indexOf(client)} ${deed}`);
  }

  #bringAbout({ kind, process }: Incident): void {
    const ensemble = this.#ensemble;
    const client = this.#clients[process]!;
    switch (kind) {
      case 'cut':
        ensemble.cut(client);
        break;
      case 'silence':
        ensemble.silence(client);
        break;
      case 'heal':
        ensemble.heal(client);
        ensemble.rejoin();
        break;
      case 'suspend':
        ensemble.suspend(client);
        this.#suspended.add(client);
        break;
      case 'resume':
        this.#resume(client);
        break;
      case 'isolate follower':
        ensemble.isolateFollowerOf(client);
        break;
      case 'change leader':
        ensemble.rejoin();
        ensemble.restart();
        break;
      case 'step clock':
        ensemble.timers.wallClockStepMs += process === 0 ? -3_600_000 : 60_000 * process;
        break;
    }
  }

  /** The first code that runs asks whether the lock is still held, as a holder does before each step that matters. */
  #resume(client: Client): void {
    if (!this.#suspended.delete(client)) return;
    const isHeld = this.#holders.get(client)?.isHeld === true;
    if (isHeld && this.#holders.size > 1) this.#accuse(client, 'goes on, and believes that it holds the lock');
    this.#ensemble.resume(client);
  }

  #repair(client: Client): void {
    this.#ensemble.heal(client);
    this.#ensemble.rejoin();
    this.#resume(client);
  }
}
