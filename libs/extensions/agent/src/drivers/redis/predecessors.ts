/**
 * A primary goes on answering writes if its agent and its watchdog have both died, so the other agents stop it. Each standby pauses its
 * writes before it detaches, and remembers it in a file. Whichever of them is promoted, also after a restart or a switchover, demotes it.
 * Only a primary that still has the remembered replication id is touched, and every later promotion changes that id.
 */
import { describeError, type Logger } from '@corral/primitives';
import { type Address, readIfExists, writeDurably } from '@corral/run';
import { HostClock, withDeadline } from '@corral/timing';
import { limitAfterLookup } from '../../tools/after-lookup.js';
import { waitFor } from '../../tools/processes.js';
import { NOWHERE } from './info.js';
import { isDenied, isRefused, type RedisCli } from './redis-cli.js';

/** The old primary's host is usually dead, so a failover waits for it only briefly. The pause ends by itself if nobody is promoted. */
const HOLD = { withinMs: 300, forMs: 5000 };
const ATTEMPT_MS_MAX = 3000;
const PAUSE_MS = 2000;
/** After this time, a primary without replicas has by default taken a new replication id. */
const REMEMBER_MS = 3_600_000;

interface Predecessor {
  readonly address: Address;
  readonly replicationId: string;
  /** This time is on the wall clock, because it outlasts the process. */
  readonly untilMs: number;
}

export class Predecessors {
  #known: readonly Predecessor[] | undefined;
  #demoting: AbortController | undefined;

  constructor(
    private readonly cli: RedisCli,
    private readonly path: string,
    private readonly logger: Logger,
  ) {}

  /** Remembers the primary that this standby is about to leave, and receives its last writes. It never fails the detachment. */
  async leave(address: Address, replicationId: string, signal: AbortSignal): Promise<void> {
    const left = { address, replicationId, untilMs: HostClock.system.wallClockMs() + REMEMBER_MS };
    this.#known = [...this.#read().filter((each) => each.replicationId !== replicationId), left];
    try {
      writeDurably(this.path, JSON.stringify(this.#known));
    } catch (error) {
      this.logger('warn', 'failed to record the old primary', { error: describeError(error) });
    }
    const hold = this.#visit(left, async (old, limit) => {
      await old.run(['CLIENT', 'PAUSE', String(HOLD.forMs), 'WRITE'], limit);
      const { offset } = await old.info(limit);
      await waitFor(async () => (await this.cli.info(signal)).offset >= offset, limit);
    });
    await withDeadline({ timeoutMs: HOLD.withinMs, signal }, hold).catch(() => undefined);
  }

  /** Keeps trying in the background, until `stop`. */
  demoteAll(): void {
    this.stop();
    const { signal } = (this.#demoting = new AbortController());
    for (const each of this.#read()) this.#demote(each, signal).catch(() => undefined);
  }

  stop(): void {
    this.#demoting?.abort();
  }

  async #demote(predecessor: Predecessor, signal: AbortSignal): Promise<void> {
    while (isRecent(predecessor)) {
      try {
        const demote = this.#visit(predecessor, async (old, limit) => {
          await old.run(['REPLICAOF', ...NOWHERE.split(' ')], limit);
          for (const type of ['normal', 'pubsub']) await old.call(['CLIENT', 'KILL', 'TYPE', type], limit);
          await old.run(['CLIENT', 'UNPAUSE'], limit);
          this.logger('warn', 'demoted the old primary', { ...predecessor.address });
        });
        return await limitAfterLookup(predecessor.address, { timeoutMs: ATTEMPT_MS_MAX, signal }, demote);
      } catch (error) {
        if (isRefused(error) || isDenied(error)) return;
        await HostClock.system.sleep(PAUSE_MS, signal);
      }
    }
  }

  #visit(
    { address, replicationId }: Predecessor,
    act: (old: RedisCli, limit: AbortSignal) => Promise<void>,
  ): (limit: AbortSignal) => Promise<void> {
    return (limit) =>
      this.cli.visit(address, async (old) => {
        const info = await old.info(limit);
        if (info.isPrimary && info.replicationId === replicationId) await act(old, limit);
      });
  }

  #read(): Predecessor[] {
    try {
      return (this.#known ??= JSON.parse(readIfExists(this.path) ?? '[]') as Predecessor[]).filter(isRecent);
    } catch (error) {
      this.logger('warn', 'failed to read the old primaries', { path: this.path, error: describeError(error) });
      return [];
    }
  }
}

const isRecent = ({ untilMs }: Predecessor): boolean => HostClock.system.wallClockMs() < untilMs;
