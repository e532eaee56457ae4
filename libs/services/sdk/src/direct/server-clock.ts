import { type Client, ops } from '@corral/client';
import { jobPathOf, prepareJob, untilAnswered } from '@corral/recipes/internal';

/** If the time of day moves by more than this against the monotonic clock, the host has slept or its clock was set. */
const STEP_MS = 1000;

/** Tells the time by the clock of Corral's servers. A session learns that time only from a write, so it asks once, and after each step. */
export class ServerClock {
  readonly #client: Client;
  /** The differences of the servers' clock and of this host's time of day to the monotonic clock. */
  #offsets: { readonly serverMs: number; readonly ownMs: number } | undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  readonly nowMs = (): number =>
    this.#offsets === undefined ? Date.now() : Math.round(this.#monotonicMs + this.#offsets.serverMs);

  get #monotonicMs(): number {
    return this.#client.lifetime.host.clock.nowMs();
  }

  /** The write is below a job's znode, because the process may write there, and it leaves nothing behind. */
  async update(job: string, signal: AbortSignal): Promise<void> {
    const ownMs = Date.now() - this.#monotonicMs;
    if (this.#offsets !== undefined && Math.abs(ownMs - this.#offsets.ownMs) <= STEP_MS) return;
    const path = `${jobPathOf(job)}/clock-${this.#client.lifetime.host.newId()}`;
    await prepareJob(this.#client, job, signal);
    const changes = [ops.create(path), ops.set(path, ''), ops.delete(path)];
    const [, written] = await untilAnswered(() => this.#client.multi(changes, { signal }));
    if (written?.type === 'set') this.#offsets = { serverMs: written.stat.mtimeMs - this.#monotonicMs, ownMs };
  }
}
